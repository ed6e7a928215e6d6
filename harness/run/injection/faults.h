// Carries out a schedule of faults. Applies and records each fault when it is due, and undoes all active faults at the
// end.
//
// A fault is recorded twice: just before it is applied, and after it has taken effect. So the interval in the history
// always covers the real duration of the fault. The second record includes measurements of the effect, such as the
// number of killed processes (checkers/cluster/fault_effects.h).
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/base/hosts_worker.h"
#include "harness/run/base/recorder.h"
#include "nemesis/schedule.h"

namespace harness {

// Carries out faults that depend on the state of the run, such as killing the nodes that acknowledge the next write
// (nemesis::Action::by_runner).
class FaultHandler {
 public:
  virtual ~FaultHandler() = default;
  // Called for every fault event before it is applied to the hosts. Returns true if this handler deals with the event
  // itself.
  virtual bool take(const nemesis::FaultEvent& fault) = 0;
  virtual void applied(const nemesis::FaultEvent& /*fault*/) {}  // the hosts have carried it out
  // Called when `nodes` have just acknowledged a write. `event` is the index of the acknowledgement in the history.
  virtual void acknowledged(const checkers::List& /*nodes*/, int64_t /*event*/) {}
  // A handler may watch the nodes from the start of the main phase until stop_watching(), which may be called twice.
  virtual void start_watching() {}
  virtual void stop_watching() {}
  // Called when the run's main phase is over. The handler must begin no new fault after that.
  virtual void stop() = 0;
  virtual bool idle() const { return true; }
  virtual bool changing(const std::string& /*node*/) const { return false; }  // true while the node joins or leaves
  virtual bool may_exit(const std::string& /*node*/) const { return false; }  // true once it was told to leave
  virtual std::string current() const { return ""; }                          // describes the handler's active faults
  virtual std::vector<std::string> stalled() const { return {}; }             // the nodes whose join or leave timed out
};

class Faults {
 public:
  // The rank of their timers: faults come before everything else that is due at the same moment.
  static constexpr uint16_t kRank = 0;

  // `note` is called with a description of each fault as it begins.
  Faults(Loop& loop, HostsWorker& hosts, Recorder& recorder, nemesis::Schedule schedule,
         std::function<void(const std::string&)> note);
  void add(std::unique_ptr<FaultHandler> handler) { handlers_.push_back(std::move(handler)); }

  void start();  // starts the schedule; its times count from now
  // Begins the lines up to this time that are still waiting, and no later ones. In real time, the end of the main phase
  // may overtake their timer.
  void catch_up(std::chrono::milliseconds until);
  void begin(const nemesis::FaultEvent& fault);   // begins a fault now, outside the schedule
  void append(const nemesis::FaultEvent& fault);  // begins it now, as a further line of a schedule that has run out
  void undo_all();                                // undoes every fault that is in force
  void heal();                                    // ends the schedule, and undoes everything
  void stop_watching();                           // the handlers send the nodes no more requests
  // True if no fault is being applied, and all messages that slow links delayed have arrived.
  bool idle() const;

  void acknowledged(const checkers::List& nodes, int64_t event);  // passes an acknowledged write on to the handlers
  // Notes that a node has exited unexpectedly. heal() restarts the node, so that the rest of the run can be judged.
  void ended_by_itself(const std::string& node);

  // Describes the active faults, as in "partition halves, n2 down". Returns "" if there are none.
  std::string current() const;
  // Returns the names of the actions that would undo the active faults on this node, such as "restart" or "resume".
  std::vector<std::string> undone_by(const std::string& node) const;
  bool changing(const std::string& node) const;  // true while the node joins, leaves or is being removed
  bool may_exit(const std::string& node) const;  // true if it is no crash when the node ends by itself
  std::vector<std::string> stalled() const;      // the nodes whose join or leave timed out
  // True if a fault may have ended the node's process between `time` and now.
  bool killed_since(const std::string& node, SteadyClock::time_point time) const;
  // Returns the groups into which the current partition splits the nodes. Empty if there is no partition, or if it does
  // not split the nodes into groups.
  std::vector<std::vector<std::string>> sides() const;
  const std::vector<nemesis::FaultEvent>& scheduled() const { return schedule_.faults; }
  // Returns the scheduled faults that have been started so far.
  std::vector<nemesis::FaultEvent> executed() const {
    return {schedule_.faults.begin(), schedule_.faults.begin() + static_cast<std::ptrdiff_t>(next_)};
  }
  // For an action that takes its time on the loop. Calls `action` when the hosts have done all earlier ones. Later ones
  // wait until end_turn(), except that the hosts' faults overtake a turn that is kInterruptible. With kNone, the action
  // is ordered like one of those faults, and has no turn to end.
  enum class Turn { kNone, kInterruptible, kExclusive };
  void take_turn(Loop::Call action, Turn turn);
  void end_turn();
  // For a fault of the hosts that takes its time. It interrupts a turn as they do, and all later actions wait until it
  // releases them.
  void hold_others(Loop::Call action);
  void release_others();

  // Faults that could not be carried out, and why.
  const std::vector<std::string>& failures() const { return failures_; }

  // ---- The functions below are for FaultHandlers. `more` holds extra fields to write into the history record.
  // Makes the hosts carry out the fault, and records when the fault begins and when it takes effect.
  void apply(const nemesis::FaultEvent& fault, const checkers::Value& more = {});
  void announce(const nemesis::FaultEvent& fault) const;
  void record_begin(const nemesis::FaultEvent& fault, const checkers::Value& more);
  void record_end(const nemesis::FaultEvent& fault, const checkers::Value& more, const std::string& error);
  // Adds to failures() and the history. Without a fault that `is_required`, the run cannot be valid.
  void report_failure(const nemesis::FaultEvent& fault, const std::string& why, bool is_required = false);
  void remember(const nemesis::FaultEvent& fault);  // updates the set of active faults
  bool is_away(const std::string& node) const;      // dead, paused, or without its storage

 private:
  void next();
  void call_waiting();
  void in_turn(Turn wanted, Loop::Call action);
  void count_kills(const nemesis::FaultEvent& fault, int change);
  void record_late_measurements();

  Loop& loop_;
  HostsWorker& hosts_;
  Recorder& recorder_;
  nemesis::Schedule schedule_;
  std::function<void(const std::string&)> note_;
  std::vector<std::unique_ptr<FaultHandler>> handlers_;
  Timer timer_;
  size_t next_ = 0;
  SteadyClock::time_point start_;
  Turn turn_ = Turn::kNone;
  bool is_held_ = false;
  std::deque<std::pair<Turn, Loop::Call>> waiting_;  // for their turn
  int open_ = 0;                                     // calls to the hosts that have not returned
  struct InForce {
    std::string_view words;
    std::string shape;  // how a partition splits the nodes, such as "halves"; unused for other faults
    std::vector<std::vector<std::string>> sides;
    std::set<std::string> nodes;
  };
  // The faults in force, keyed by the action that undoes them.
  std::map<nemesis::FaultEvent::Action, InForce> in_force_;
  std::chrono::milliseconds longest_delay_{0};  // the longest delay of any link so far
  SteadyClock::time_point links_drained_{};
  struct Kills {
    int under_way = 0;
    SteadyClock::time_point last_done;
  };
  std::map<std::string, Kills> kills_;  // by node
  std::vector<std::string> failures_;
};

// A fault in words: "partition halves: n1 n2 | n3 n4 n5", "kill n2 n4".
std::string to_text(const nemesis::FaultEvent& fault);

// Adds each measurement as a field to `value`, the payload of a history record.
void add_measurements(checkers::Value& value, const nemesis::Measurements& measurements);

}  // namespace harness
