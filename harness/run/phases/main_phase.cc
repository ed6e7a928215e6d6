#include "harness/run/phases/main_phase.h"

#include <fmt/format.h>

#include <optional>

namespace harness {

std::expected<void, std::string> MainPhase::run() {
  run_.environment.worker.run_and_wait([](Hosts& hosts) { hosts.before_faults(); });
  run_.recorder.start_clock();
  run_.recorder.phase("main");
  const auto start = run_.loop.now();
  const auto deadline = start + time_limit_;
  run_.clients.start();
  run_.faults.start();
  if (run_.watcher.state || run_.settings.live) run_.loop.on_tick([this] { tick(); });
  run_.display.show("main", time_limit_);
  run_.loop.run_until(
      [this] { return run_.ended() || run_.stopped_early || load_ended_ || !run_.workload->failure().empty(); },
      deadline);
  if (run_.loop.now() > deadline && !run_.ended()) run_.faults.catch_up(time_limit_);
  length_ = run_.loop.now() - start;
  operations_ = run_.clients.counts().done();
  run_.clients.stop();
  if (run_.failed) return std::unexpected(run_.recorder.error());
  return {};
}

void MainPhase::tick() {
  look_for_violation();
  if (!run_.recorder.error().empty()) run_.failed = true;
  const auto left = std::chrono::duration_cast<Millis>(time_limit_ - run_.recorder.now());
  const std::string& phase = run_.display.phase();
  if (phase == "main" && run_.watcher.load_must_end && run_.watcher.load_must_end()) end_early();
  run_.display.show(phase, phase == "main" ? std::optional(left) : std::nullopt);
}

// Reports the first violation that is found during the run.
void MainPhase::look_for_violation() {
  if (!run_.settings.live || violation_reported_) return;
  const LiveCheck::State live = run_.recorder.live();
  if (!live.violation) return;
  violation_reported_ = true;
  run_.stopped_early = run_.settings.fail_fast;
  run_.display.note(fmt::format("live: {}, {}{}", live.failed_checker, live.violation->title(),
                                run_.stopped_early ? "; stopping because of --fail-fast" : ""));
}

}  // namespace harness
