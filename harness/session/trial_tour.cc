#include "harness/session/trial_tour.h"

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

// The result is the list of its stops, as the history has them.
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
  checkers::List stops;
  for (const checkers::Event& event : (*session)->recorder().settled().events) {
    if (event.f == checkers::kTourStopRecord) stops.push_back(event.value);
  }
  return checkers::Value(std::move(stops));
}

std::expected<checkers::List, RunError> stops_of_new_cluster(const RunSettings& settings, const System& system,
                                                             const RunWatcher& watcher) {
  const auto work = [&](const Report& report) {
    const auto stops = run_trial_tour(settings, system, watcher);
    report(stops ? *stops : checkers::Value(stops.error().message));
    return stops ? 0 : stops.error().exit_code;
  };
  const ChildResult child = run_in_child(work, {.interrupted_once = true});
  if (child.end == ChildResult::End::kInterrupted)
    return std::unexpected(RunError{checkers::exit_code(checkers::Verdict::kUnknown), "interrupted"});
  if (child.results.is_string()) return std::unexpected(RunError{child.exit_code, child.results.string()});
  if (!child.results.is_list()) return std::unexpected(RunError{kHarnessFailed, "its process ended without a result"});
  return child.results.list();
}

}  // namespace

// The stops before may have damaged the cluster, which is what a tour is there to find. So a node counts as needed only
// if it was the first to be cut off.
std::expected<std::vector<std::string>, RunError> dispensable_nodes(RunSettings settings, const System& system,
                                                                    const RunWatcher& watcher) {
  settings = trial_settings(std::move(settings));
  std::vector<std::string> nodes = settings.given_tour, &undecided = settings.given_tour;
  while (!undecided.empty()) {
    const auto stops = stops_of_new_cluster(settings, system, watcher);
    if (!stops) return std::unexpected(stops.error());
    if (stops->empty()) return std::vector<std::string>();  // it accepts no write even with all nodes
    for (const checkers::Value& stop : *stops) {
      const bool is_dispensable = stop["accepted_by"].is_string();
      if (!is_dispensable && stops->size() > 1) break;
      std::erase(undecided, stop["node"].string());
      if (!is_dispensable) std::erase(nodes, stop["node"].string());
    }
  }
  return nodes;
}

}  // namespace harness
