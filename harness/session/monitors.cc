#include "harness/session/monitors.h"

#include <utility>

namespace harness {

Monitors::Monitors(const Session& session, const System& system, maelstrom::Cluster& cluster)
    : session_(session), system_(system), cluster_(cluster) {
  cluster_.after_step = [this](const maelstrom::Step& step) { early_.push_back(step); };
}

void Monitors::before_main_phase() {
  const RunSettings& settings = session_.settings();
  if (!settings.programs.invariants.empty()) invariants_.emplace(settings, cluster_, session_.recorder());
  if (!settings.programs.scenario.empty()) scenario_.emplace(session_, system_, cluster_);
  session_.recorder().start_clock();  // virtual time stands still until the main phase does the same
  for (const maelstrom::Step& step : std::exchange(early_, {})) show(step);
  cluster_.after_step = [this](const maelstrom::Step& step) { show(step); };
}

void Monitors::show(const maelstrom::Step& step) {
  // A node with a fast ticker would spend a third of its run on these exchanges, and its own timers are not shown
  // either.
  const std::string state = step.state();
  std::string& shown = last_states_[step.node];
  if (step.is_tick && (state == "null" || state == shown)) return;
  shown = state;
  std::string as_json = step.to_json(session_.recorder().now());
  if (invariants_) invariants_->check(step, as_json);
  if (!scenario_) return;
  if (invariants_ && invariants_->is_violated()) return scenario_->stop();
  scenario_->show(std::move(as_json));
}

void Monitors::after_main_phase() {
  if (scenario_) scenario_->time_is_up();
}

void Monitors::finish() {
  cluster_.after_step = nullptr;
  if (invariants_) invariants_->finish();
}

}  // namespace harness
