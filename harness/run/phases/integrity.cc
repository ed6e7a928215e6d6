#include "harness/run/phases/integrity.h"

#include <ranges>
#include <set>

#include "checkers/cluster/assertions.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "harness/run/base/repeated_command.h"
#include "harness/run/injection/terminations.h"

namespace harness {
namespace {

constexpr char kIntegrityPasses[] = "the integrity check passes";

void shut_all_down(RunContext& run) {
  std::vector<std::string> nodes;
  for (const Host& host : run.environment.hosts.hosts()) nodes.push_back(host.name);
  bool done = false;
  Shutdown shutdown(run.environment, nodes, run.system.traits().stops_within,
                    [&done](const nemesis::Applied&) { done = true; });
  run.loop.run_until([&done] { return done; });
}

// Each line counts, because any of them may name the invariant that is broken.
std::string message_of_check(const std::string& output) {
  std::vector<std::string> lines;
  std::set<std::string> seen = {""};
  for (const auto line : std::views::split(output, '\n')) {
    std::string words = checkers::stable_words(std::string(std::from_range, line));
    if (seen.insert(words).second) lines.push_back(std::move(words));
  }
  return checkers::join(lines, "; ");
}

checkers::Assertion integrity_of(RunContext& run, const std::string& node, const std::vector<std::string>& argv) {
  using enum checkers::Assertion::State;
  constexpr int kNotExecutable = 126, kNotFound = 127;
  constexpr size_t kMaxOutput = 2'000;
  std::optional<Hosts::Status> result;
  RepeatedCommand command(*run.environment.io, argv, run.loop.now() + run.system.traits().starts_within,
                          [&result](const Hosts::Status& status) { result = status; });
  command.do_not_repeat();
  run.loop.run_until([&result] { return result.has_value(); });
  if (*result) return {kIntegrityPasses, kReached, node};
  const auto& end = command.last_end();
  const bool has_failed = end && end->code != kNotExecutable && end->code != kNotFound;
  return {.name = kIntegrityPasses,
          .state = has_failed ? kFailed : kUndecided,
          .process = node,
          .details = result->error().substr(0, kMaxOutput),
          .message = has_failed ? message_of_check(command.last_output()) : ""};
}

}  // namespace

void check_integrity(RunContext& run) {
  const Traits::Integrity when = run.system.traits().integrity;
  if (when == Traits::Integrity::kNone) return;
  if (when == Traits::Integrity::kStopped && (run.settings.keep_running || !run.settings.ssh.hosts.empty())) {
    const checkers::Assertion skipped{kIntegrityPasses, checkers::Assertion::State::kUndecided, "",
                                      R"(with --hosts or --keep-running it needs node = "running")"};
    run.recorder.add(nemesis_record(checkers::kAssertionRecord, skipped.to_value()));
    return;
  }
  run.display.show("integrity check");
  if (when == Traits::Integrity::kStopped) shut_all_down(run);
  const std::vector<Host>& hosts = run.environment.hosts.hosts();
  for (size_t i = 0; i < hosts.size() && !run.ended(); ++i) {
    if (!run.roster.has(hosts[i].name)) continue;
    const auto outcome = integrity_of(run, hosts[i].name, run.system.launch(run.settings.cluster, hosts, i).integrity);
    run.recorder.add(nemesis_record(checkers::kAssertionRecord, outcome.to_value()));
  }
}

}  // namespace harness
