// `harness run`: runs one session (session.h), shows its progress on the terminal, and saves its files in a run folder.
// When `run` returns, no node, namespace or firewall rule is left, whatever happened.
#pragma once

#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/base/loop.h"
#include "harness/report/terminal.h"
#include "harness/session/run_error.h"
#include "harness/settings/settings.h"
#include "harness/simulation/maelstrom/said.h"
#include "harness/systems/system.h"

namespace harness {

struct RunResult {
  checkers::Verdict verdict = checkers::Verdict::kUnknown;
  std::string json;  // what results.json holds
  std::filesystem::path directory = {};
};

// Decides when to abandon a virtual-time run of external programs, so that the caller can repeat the run in real time.
// An abandoned run has no verdict, and returns a RunError with `needs_real_time` set.
struct Fallback {
  // True if the caller can repeat the run in real time. A run that exceeds the simulator's limit on work is then
  // abandoned and not reported as a failure, because real-time runs have no such limit.
  bool possible = false;
  // An optional check before the verdict is shown. Given the programs' output, it returns a reason to discard the
  // verdict, or "".
  std::function<std::string(const std::vector<maelstrom::Said>&, checkers::Verdict)> objection = nullptr;
};

// The calling process must have one thread, and Signals must be installed. `settings` are validated and have a seed.
// `began` is when this process started; the set-up time is measured from it.
std::expected<RunResult, RunError> run(const RunSettings& settings, const System& system, Terminal& terminal,
                                       SteadyClock::time_point began, const Fallback& fallback = {});

}  // namespace harness
