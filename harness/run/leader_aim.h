// Handles faults that name `leader` (nemesis::kLeader): finds the leader, and passes each fault on with that node's
// name.
//
// While such a fault is in force, `leader` keeps meaning the same node. So `resume leader` wakes the node that `pause
// leader` stopped, although another node leads by then.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/faults.h"

namespace harness {

// LeaderAim must be the first handler. It holds all events back while it searches for the leader, so that the events
// stay in order.
class LeaderAim : public FaultHandler {
 public:
  // By node: a command that succeeds if that node is the leader.
  using Commands = std::map<std::string, std::vector<std::string>>;
  // If no node leads within this time, the fault is skipped.
  static constexpr std::chrono::seconds kSearchLimit{5};

  LeaderAim(Faults& faults, HostsWorker& worker, Commands commands)
      : faults_(faults), worker_(worker), commands_(std::move(commands)) {}

  bool take(const nemesis::FaultEvent& fault) override;
  void stop() override;
  bool idle() const override { return !searching_; }

 private:
  void search();
  void pass_on(nemesis::FaultEvent fault);

  Faults& faults_;
  HostsWorker& worker_;
  const Commands commands_;
  std::string leader_;                          // the leader's name; empty if the last search found no leader
  std::set<nemesis::FaultEvent::Action> owed_;  // the actions that will end the faults on `leader_`
  bool searching_ = false;
  bool stopped_ = false;
  std::deque<nemesis::FaultEvent> held_;  // events held back until the search for the leader ends
};

}  // namespace harness
