// Handles faults whose target is `leader` (nemesis::kLeader). Finds the current leader, and replaces `leader` by that
// node's name.
//
// While such a fault is active, `leader` keeps meaning the same node. So `resume leader` wakes the node that `pause
// leader` stopped, even if another node has become leader since.
#pragma once

#include <chrono>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/environment.h"
#include "harness/run/faults.h"
#include "harness/run/repeated_command.h"

namespace harness {

// Asks all nodes at once, since a paused node never answers. A node that says it is not the leader is asked again.
class LeaderSearch {
 public:
  // For each node, a command that succeeds if that node is the leader.
  using Commands = std::map<std::string, std::vector<std::string>>;
  static constexpr std::chrono::seconds kLimit{5};

  // Calls `found` once: with the leader, or with "" after kLimit.
  LeaderSearch(Io& io, const Commands& commands, const std::function<void(const std::string&)>& found);

 private:
  std::list<RepeatedCommand> asked_;
};

// LeaderAim must come before the handlers that carry out faults. It holds back all fault events while it searches for
// the leader, so that they stay in order.
class LeaderAim : public FaultHandler {
 public:
  // If they are empty, the node that sends most is taken for the leader.
  using Commands = LeaderSearch::Commands;

  LeaderAim(Faults& faults, const Environment& environment, Commands commands)
      : faults_(faults), environment_(environment), commands_(std::move(commands)) {}

  bool take(const nemesis::FaultEvent& fault) override;
  void stop() override;
  bool idle() const override { return !searching_; }

 private:
  bool by_command() const { return !commands_.begin()->second.empty(); }
  void search();
  void found(const std::string& leader);
  void pass_on(nemesis::FaultEvent fault);

  Faults& faults_;
  const Environment& environment_;
  const Commands commands_;
  std::string leader_;                          // the leader's name; empty if the last search found no leader
  std::set<nemesis::FaultEvent::Action> owed_;  // the actions still needed to undo the faults on `leader_`
  std::optional<LeaderSearch> search_;
  bool searching_ = false;
  bool stopped_ = false;
  std::deque<nemesis::FaultEvent> held_;  // events held back until the search for the leader ends
};

}  // namespace harness
