// The phases of a run, which are the same for real and simulated nodes:
//
//   start nodes → main phase (operations and faults) → heal → wait for convergence → dump → final reads → dump →
//   kill all, restart, dump
//
// Everything that happens goes into the recorder. Judging, storing and printing are done elsewhere.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/report/progress.h"
#include "harness/run/clients.h"
#include "harness/run/environment.h"
#include "harness/run/faults.h"
#include "harness/run/members.h"
#include "harness/run/operations.h"
#include "harness/run/probe.h"
#include "harness/run/recorder.h"
#include "harness/run/replicas.h"
#include "harness/run/tables.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"
#include "nemesis/schedule.h"

namespace harness {

class Phases {
 public:
  // Callbacks for showing progress. Each may be empty.
  struct Watcher {
    std::function<void(const Progress::State&)> state;  // called several times a second
    std::function<void(const std::string&)> note;       // a message for the user
    std::function<void(const std::string&)> fault;      // a fault, in words, as it begins
    std::function<bool()> interrupted;                  // polled; true ends the run early
  };
  // The faults come from `schedule`. If `listed` is true, the operations come from `schedule` too; otherwise the
  // workload generates them at random.
  Phases(const RunSettings& settings, const System& system, const Environment& environment, Recorder& recorder,
         nemesis::Schedule schedule, bool listed, Watcher watcher);

  // The functions below run the phases, and are called in the order listed. An error says what the harness or the
  // system under test failed to do.
  using Status = tl::expected<void, std::string>;
  Status start_nodes();
  Status main_phase();
  void heal();
  void look_and_read();
  void power_cycle();

  // Records that a node's process ended. `report` is its crash report, or empty.
  void node_ended(const ProcessEnd& end, std::string report);
  // Marks the start of the shutdown. Node exits after this call are expected.
  void stopping() { stopping_ = true; }

  // True if the run was interrupted or has failed. The remaining phases then do nothing.
  std::string workload_failure() const { return workload_->failure(); }
  bool ended() const;
  // True if --fail-fast stopped the run at a violation. The phases after the heal then do nothing.
  bool stopped_early() const { return stopped_early_; }
  void show(const std::string& phase, std::optional<Millis> left = std::nullopt);

  bool started() const { return started_; }                           // true once the nodes have started and answered
  const std::vector<std::string>& silent() const { return silent_; }  // nodes that did not get ready
  // True if the cluster failed to start because a start-up command timed out, such as the [ready] command of a target
  // file.
  bool command_failed() const { return command_failed_; }
  const Clients& clients() const { return *clients_; }
  Clients& clients() { return *clients_; }
  Replicas& replicas() { return *replicas_; }
  const Faults& faults() const { return *faults_; }
  Faults& faults() { return *faults_; }
  Millis ping_timeout() const;  // how long a node may take to answer a ping
  const Roster& roster() const { return roster_; }
  int spares() const { return settings_.cluster.spares; }  // the number of hosts reserved for joining nodes
  std::chrono::nanoseconds main_length() const { return main_length_; }
  int64_t main_operations() const { return main_operations_; }  // How many operations completed within the main phase.

 private:
  void add_fault_handlers();
  std::vector<std::string> first_command(size_t node);
  Status await_ready();
  Status repeat_until_success(const std::vector<std::string>& argv, const std::string& purpose);
  std::unique_ptr<workloads::Workload> new_workload() const;
  bool may_lag() const;
  void read_early(const std::vector<std::string>& keys);
  void let_settle();
  void settle_for(Millis time);
  bool read_every_key(std::vector<std::string> keys);
  void await_recovery(const std::vector<std::string>& keys);
  bool retry_until_recovery_limit(const std::string& trouble, const std::function<bool()>& attempt);
  void dump_stage(const std::string& stage, SteadyClock::time_point deadline, bool record_polls);
  std::vector<std::string> wait_for(Replicas::Need need);
  void note(const std::string& text) const;
  void report_stalled_changes();
  void look_for_violation();

  const RunSettings& settings_;
  const System& system_;
  const Environment environment_;
  Recorder& recorder_;
  const Watcher watcher_;

  // The order matters: each of these members uses the ones declared above it.
  std::unique_ptr<workloads::Workload> workload_;
  std::unique_ptr<Operations> operations_;
  Roster roster_;
  std::unique_ptr<Members> members_;
  std::unique_ptr<Replicas> replicas_;
  std::unique_ptr<Tables> tables_;  // null unless the run has membership changes
  std::unique_ptr<Faults> faults_;
  std::unique_ptr<Clients> clients_;

  bool started_ = false;
  bool command_failed_ = false;
  bool stopping_ = false;
  bool violation_told_ = false;
  bool stopped_early_ = false;
  bool anything_acknowledged_ = false;
  bool past_recovery_limit_ = false;
  bool failed_ = false;  // the history cannot be written, or a node did not start
  std::string start_failure_;
  std::string shown_phase_;
  std::string detail_;  // shown next to the name of the phase
  std::chrono::nanoseconds main_length_{0};
  SteadyClock::time_point healed_{};  // when the last fault ended; zero until then
  int64_t main_operations_ = 0;
  std::vector<std::string> silent_;
  std::set<std::string> revived_;  // nodes that ended by themselves after the heal, and were started once more
};

}  // namespace harness
