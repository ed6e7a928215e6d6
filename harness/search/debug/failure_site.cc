#include "harness/search/debug/failure_site.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <memory>
#include <tuple>
#include <utility>

#include "checkers/cluster/signatures.h"
#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/session/assertion_sources.h"

namespace harness {
namespace {

using MomentKind = NodeMoment::Kind;

bool is_write(const NodeMoment& moment) {
  return moment.kind == MomentKind::kLog || moment.kind == MomentKind::kAssertions;
}

// Joins writes to lines, and reads those as StoreAssertions does.
class WrittenAssertions {
 public:
  explicit WrittenAssertions(const Traits& traits) : patterns_(traits) {}

  std::vector<std::string> failed_by(const NodeMoment& write) {
    const bool is_log = write.kind == MomentKind::kLog;
    if (is_log && patterns_.empty()) return {};
    Stream& stream = streams_[{write.process, write.start, write.kind}];
    std::vector<std::string> names;
    for (const char byte : write.text) {
      if (byte != '\n') {
        stream.line += byte;
        continue;
      }
      const std::string line = without_padding(std::exchange(stream.line, ""));
      for (const checkers::Assertion& each : is_log ? patterns_.read("", line) : stream.sdk.read(line)) {
        if (each.state == checkers::Assertion::State::kFailed) names.push_back(each.name);
      }
    }
    return names;
  }

 private:
  struct Stream {
    std::string line;
    SdkOutput sdk{""};
  };
  const LogPatterns patterns_;
  std::map<std::tuple<std::string, uint64_t, MomentKind>, Stream> streams_;
};

// A node may be a server below a script, or have several processes. Their ends are ranked by how likely each is to be
// the cause of the node's crash, and not its consequence. Other moments get 0.
int rank_as_cause(const NodeMoment& moment) {
  if (moment.kind == MomentKind::kEndlessLoop) return 5;
  if (moment.kind != MomentKind::kExit && moment.kind != MomentKind::kSignal) return 0;
  constexpr int kSignalsOfBugs[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};
  if (moment.kind == MomentKind::kSignal && std::ranges::count(kSignalsOfBugs, moment.number) > 0) return 4;
  constexpr std::string_view kShells[] = {"bash", "dash", "busybox"};
  if (std::ranges::count(kShells, moment.text) > 0) return 1;
  return moment.number != 0 ? 3 : 2;
}

std::optional<NodeMoment> moment_of_crash(const InspectedRun& run, const checkers::NodeExit& exit) {
  const NodeMoment* crash = nullptr;
  for (const NodeMoment& each : run.moments) {  // a crash before the main phase has the time 0
    if (each.kind == MomentKind::kCrash && each.process == exit.node && each.time <= run.clock_zero + exit.time)
      crash = &each;
  }
  if (crash == nullptr) return std::nullopt;
  const NodeMoment* cause = crash;
  for (const NodeMoment& each : run.moments) {
    if (each.process == crash->process && each.start == crash->start &&
        rank_as_cause(each) >= std::max(1, rank_as_cause(*cause)))
      cause = &each;
  }
  return *cause;
}

}  // namespace

servers::Inspector inspector_of(const Traits& traits, std::function<bool(const NodeMoment&)> stops_at) {
  return {[written = std::make_shared<WrittenAssertions>(traits),
           stops_at = std::move(stops_at)](const NodeMoment& moment) {
    if (!is_write(moment)) return stops_at(moment);
    return std::ranges::any_of(written->failed_by(moment), [&](const std::string& name) {
      NodeMoment failure = moment;
      failure.text = name;
      return stops_at(failure);
    });
  }};
}

servers::Inspector recorder_of_moments(const Traits& traits, std::vector<NodeMoment>& moments) {
  return inspector_of(traits, [&moments](const NodeMoment& moment) {
    moments.push_back(moment);
    return false;
  });
}

std::optional<NodeMoment> moment_of_failure(const InspectedRun& run, const checkers::Witness& witness) {
  if (witness.replicas.empty()) return std::nullopt;
  const std::string& process = witness.replicas.front();
  if (witness.kind() == checkers::Anomaly::kFailedAssertion) {
    const auto found = std::ranges::find_if(run.moments, [&](const NodeMoment& each) {
      return is_write(each) && each.process == process && each.text == witness.signature;
    });
    return found == run.moments.end() ? std::nullopt : std::optional(*found);
  }
  const auto exit = std::ranges::find_if(run.history.exits, [&](const checkers::NodeExit& each) {
    return !each.expected && each.node == process && checkers::is_witness_of(witness, each);
  });
  return exit == run.history.exits.end() ? std::nullopt : moment_of_crash(run, *exit);
}

std::string describe_time(const NodeMoment& moment, std::chrono::nanoseconds clock_zero) {
  if (moment.time < clock_zero) return "before the main phase";
  return fmt::format("at {:.3f} s", std::chrono::duration<double>(moment.time - clock_zero).count());
}

std::string describe_failure(const NodeMoment& moment, std::chrono::nanoseconds clock_zero) {
  const std::string text = on_one_line(moment.text);
  const std::string what =
      is_write(moment)                          ? fmt::format("it reports that the assertion \"{}\" has failed", text)
      : moment.kind == MomentKind::kExit        ? fmt::format("{} exits with code {}", text, moment.number)
      : moment.kind == MomentKind::kSignal      ? fmt::format("{} dies of {}", text, signal_name(moment.number))
      : moment.kind == MomentKind::kEndlessLoop ? "it computes and never waits"
                                                : "it has been killed";
  return fmt::format("{} {}, in its start {}: {}", moment.process, describe_time(moment, clock_zero), moment.start + 1,
                     what);
}

}  // namespace harness
