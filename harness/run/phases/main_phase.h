// The main phase: clients send operations and faults are injected, until the time limit.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <string>

#include "harness/run/context.h"
#include "harness/settings/calm_start.h"

namespace harness {

class MainPhase {
 public:
  explicit MainPhase(RunContext& run) : run_(run) {}

  // Fails if the history cannot be written. The progress display and the reports of --live go on after the call.
  std::expected<void, std::string> run();
  void end_early() { load_ended_ = true; }

  std::chrono::nanoseconds length() const { return length_; }
  int64_t operations() const { return operations_; }  // how many were completed within the phase

 private:
  void tick();
  void look_for_violation();

  RunContext& run_;
  const Millis time_limit_ = main_phase_length(run_.settings);
  std::chrono::nanoseconds length_{0};
  int64_t operations_ = 0;
  bool violation_reported_ = false;
  bool load_ended_ = false;
};

}  // namespace harness
