#include "harness/session/trial_tour.h"

#include <algorithm>
#include <utility>

#include "checkers/common/looks.h"
#include "harness/base/scratch.h"
#include "harness/session/parallel/children.h"
#include "harness/session/session.h"

namespace harness {
namespace {

RunSettings trial_settings(RunSettings s) {
  s.calibrates_tour = true;
  s.schedule.reset();
  s.nemeses = {"none"};
  s.cluster.spares = 0;
  s.given_tour = node_names(s.nodes);
  s.no_load = true;
  s.concurrency = 1;
  s.time_limit = Millis(1);
  s.trace.clear();
  s.dashboard.reset();
  s.live = s.fail_fast = false;
  return s;
}

// The result is the list of nodes.
std::expected<checkers::Value, RunError> run_trial_tour(const RunSettings& settings, const System& system,
                                                        const RunWatcher& watcher) {
  const Scratch scratch("tour");
  const auto session =
      Session::create(settings, system,
                      {.schedule = {.header = "", .faults = {}, .operations = {}, .tour = settings.given_tour},
                       .nodes = scratch.path(),
                       .watcher = watcher});
  if (!session) return std::unexpected(session.error());
  const Session::Status done = (*session)->start_nodes().and_then([&session] { return (*session)->run_phases(); });
  if (!done) return std::unexpected(done.error());
  checkers::List nodes;
  for (const checkers::Event& event : (*session)->recorder().settled().events) {
    if (event.f == checkers::kTourStopRecord && event.value["accepted_by"].is_string())
      nodes.push_back(event.value["node"]);
  }
  return checkers::Value(std::move(nodes));
}

}  // namespace

std::expected<std::vector<std::string>, RunError> dispensable_nodes(RunSettings settings, const System& system,
                                                                    const RunWatcher& watcher) {
  settings = trial_settings(std::move(settings));
  const auto work = [&](const Report& report) {
    const auto nodes = run_trial_tour(settings, system, watcher);
    report(nodes ? *nodes : checkers::Value(nodes.error().message));
    return nodes ? 0 : nodes.error().exit_code;
  };
  const ChildResult child = run_in_child(work, {.interrupted_once = true});
  if (child.end == ChildResult::End::kInterrupted)
    return std::unexpected(RunError{checkers::exit_code(checkers::Verdict::kUnknown), "interrupted"});
  if (child.results.is_string()) return std::unexpected(RunError{child.exit_code, child.results.string()});
  if (!child.results.is_list()) return std::unexpected(RunError{kHarnessFailed, "its process ended without a result"});
  std::vector<std::string> nodes = settings.given_tour;
  std::erase_if(nodes, [&child](const std::string& node) {
    return std::ranges::count(child.results.list(), checkers::Value(node)) == 0;
  });
  return nodes;
}

}  // namespace harness
