// Executes one simulated run in memory, without writing a run folder or a report. Fuzzing and shrinking do this
// thousands of times.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "harness/dynamo/search/combinations.h"
#include "harness/hosts/guard/file_guard.h"
#include "harness/hosts/injector/file_effect.h"
#include "harness/search/fuzz/failure.h"
#include "harness/session/run_error.h"
#include "harness/settings/settings.h"
#include "harness/simulation/maelstrom/said.h"
#include "harness/systems/system.h"
#include "nemesis/schedule.h"

namespace harness {

namespace maelstrom {
class Cluster;
}
namespace servers {
struct Inspector;
}

// Each class once, in the order of ranked_results(). A checker that names no anomaly gives the class "violation".
std::vector<FailureClass> classes_of(const checkers::Judgement& judgement);

struct Played {
  std::vector<FailureClass> failures;  // each class once; the class that best explains the bug is first
  checkers::Judgement judgement;
  checkers::History history;
  std::vector<nemesis::FaultEvent> faults;  // as executed; executed_schedule() adds the operations
  BackgroundWork background;
  uint64_t trace_hash = 0;
  uint64_t events = 0;                       // how many steps the nodes took
  uint64_t events_before_nodes = 0;          // those of them that started the clients' programs
  uint64_t events_of_start = 0;              // those that then started the nodes
  std::chrono::nanoseconds virtual_time{0};  // how long the whole run took in virtual time
  std::chrono::nanoseconds clock_zero{0};    // the start of the history, on the nodes' clock
  double budget_used = 0;                    // the highest fraction of any work limit that the run used (sim/budget.h)
  std::vector<maelstrom::Said> said;  // the output of the nodes, if they are external programs (maelstrom/cluster.h)
  std::map<std::string, std::string> wrappers;  // as in Testbed::Work
  bool has_threads = false;                     // as in Testbed::Work
  std::vector<ProtectedPath> protected_paths;
  std::filesystem::path saved_files;  // FileGuard::saved_in(), if there are protected paths
};

// The failures of a run, but no outage if a crash may explain it.
std::vector<FailureClass> without_consequences(const Played& played);

struct PlayOptions {
  std::string only = {};                 // run only the checker of this name; empty: run all applicable checkers
  std::filesystem::path directory = {};  // the folder for the history, logs and messages; empty: keep nothing
  // Called after each event with the output so far, if the nodes are external programs. Returning true ends the run.
  std::function<bool(const std::vector<maelstrom::Said>&)> enough = nullptr;
  // Called at the end of the run, if the nodes are external programs. The programs are still running then.
  std::function<void(maelstrom::Cluster&)> at_the_end = nullptr;
  // Called at each crash point that a simulated database passes, with the time of the history once that has begun.
  std::function<void(std::optional<checkers::Nanos>, const std::string& node, const nemesis::CrashPoint&)> on_call =
      nullptr;
  // Called again and again once the history has begun, with its time and with Played::events so far.
  std::function<void(checkers::Nanos, uint64_t events)> on_progress = nullptr;
  std::function<bool(const FileEffect&)> spares = nullptr;  // NodeObserver::spares
  servers::Inspector* inspector = nullptr;                  // watches the nodes of a target file, and may stop one
};

// Executes and checks one simulated run. `settings` must be valid settings for a simulation. A run that exceeds its
// work budget counts as failed, and its history up to that point is checked. Returns an error if the harness failed,
// the run was ended early, or a program cannot run on virtual time (RunError::needs_real_time).
std::expected<Played, RunError> play(const RunSettings& settings, const System& system,
                                     const PlayOptions& options = {});

// Reads the history that a real run has stored, and checks it. Fills in `failures`, `judgement` and `history`.
std::expected<Played, RunError> judge_stored_run(const std::filesystem::path& directory);

}  // namespace harness
