// Puts a run together: a testbed (real or simulated nodes), the history recorder, the phases, and a dashboard if one is
// wanted. The commands `run`, `fuzz`, `up` and `target check` all use a session. They differ in what they print and in
// which of these steps they take:
//
//   create → start_nodes → run_phases → stop_nodes → finish → judge
#pragma once

#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/run/phases/phases.h"
#include "harness/session/protection.h"
#include "harness/session/run_error.h"
#include "harness/session/testbeds/testbed.h"

namespace harness {

class Dashboard;
class EventLoop;
class LogTimes;
class Monitors;
class StoreAssertions;

class Session {
 public:
  struct Options {
    nemesis::Schedule schedule = {};
    std::filesystem::path history = {};  // the file to write; if empty, the history is only kept in memory
    std::filesystem::path nodes = {};    // the folder for the nodes' data and logs; may be empty for simulated nodes
    Phases::Watcher watcher = {};
    std::string title = {};   // the dashboard's title, if the settings ask for a dashboard
    bool playground = false;  // the dashboard lets the user read and write
    // For a session without `history`: creates a folder for the store's files, if they have to be saved.
    std::function<std::filesystem::path()> run_folder = nullptr;
  };
  using Status = std::expected<void, RunError>;

  // `settings` must be valid. For real nodes the calling process must have one thread. Destroying the session leaves
  // no node, namespace or firewall rule behind.
  static std::expected<std::unique_ptr<Session>, RunError> create(RunSettings settings, const System& system,
                                                                  Options options);
  Session(RunSettings settings, const System& system);
  ~Session();

  Status start_nodes();
  // Runs the operations and faults, heals the faults, makes the final reads, and finally kills and restarts all nodes.
  // An interrupted run is not an error.
  Status run_phases();
  void stop_nodes();
  // Closes and returns the history, which records whether the run was complete. Node exits after this call are reported
  // to the watcher, but not recorded.
  std::expected<checkers::History, RunError> finish();
  // Checks the history as `harness check` does, until the time budget is used up or ctrl-C is pressed. If `threads` is
  // 0, one thread per processor is used.
  checkers::Judgement judge(const checkers::History& history, size_t threads, checkers::CheckOptions how = {}) const;

  // The settings of the run. They may list fewer nemeses than were asked for, because leave_out_impossible() removes
  // those whose faults the hosts cannot carry out.
  const RunSettings& settings() const { return settings_; }
  const Environment& environment() const { return *environment_; }
  Testbed& testbed() const { return *testbed_; }
  Phases& phases() const { return *phases_; }
  Recorder& recorder() const { return *recorder_; }
  Dashboard* dashboard() const { return dashboard_.get(); }            // null if there is none
  bool is_complete() const { return complete_; }                       // every phase ran to its end
  const std::string& first_crashed() const { return first_crashed_; }  // the first node that exited by itself, or empty
  // A message for each host or helper process that was lost. Such a loss ends the run with the verdict "unknown".
  const std::vector<std::string>& lost() const { return lost_; }
  const FailedMoves& failed_moves() const { return failed_moves_; }

 private:
  Status set_up(Options options);
  Status make_testbed(const Options& options);
  void record_log_times(const std::filesystem::path& folder);
  Phases::Watcher extend(Phases::Watcher watcher);
  RunError failure(std::string message) const;
  void node_ended(const ProcessEnd& end);
  LastWords last_words_of(const ProcessEnd& end);
  void record_late_crash_reports();

  RunSettings settings_;
  const System& system_;
  std::function<void(const std::string&)> note_;

  // The order matters: each of these members uses the ones declared above it.
  std::unique_ptr<Testbed> testbed_;
  EventLoop* real_loop_ = nullptr;  // that of a RealTestbed, which is the only one that can have a dashboard
  std::optional<Environment> environment_;
  std::unique_ptr<LogTimes> log_times_;  // null unless the run is stored
  std::unique_ptr<Recorder> recorder_;
  std::unique_ptr<StoreAssertions> assertions_;  // null unless the store has a target file
  std::unique_ptr<Phases> phases_;
  std::unique_ptr<Monitors> monitors_;  // null unless the run has invariants or a scenario
  std::unique_ptr<Dashboard> dashboard_;

  bool complete_ = false;
  bool finished_ = false;
  std::string first_crashed_;
  std::vector<std::string> lost_;
  FailedMoves failed_moves_;
  std::map<std::string, std::streamoff> log_read_;  // by process: the size of its log when it last ended
};

}  // namespace harness
