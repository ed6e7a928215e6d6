#include "harness/run/leader_aim.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace harness {
namespace {

using nemesis::FaultEvent;

bool only_ends_a_fault(FaultEvent::Action action) {
  const auto is_undone_by_it = [action](const nemesis::Action& other) {
    return !other.in_force.empty() && other.undo == action;
  };
  return std::any_of(nemesis::all_actions().begin(), nemesis::all_actions().end(), is_undone_by_it);
}

}  // namespace

LeaderSearch::LeaderSearch(Io& io, const Commands& commands, const std::function<void(const std::string&)>& found) {
  for (const auto& [node, argv] : commands) {
    asked_.emplace_back(io, argv, io.loop().now() + kLimit, [this, name = node, found](const Hosts::Status& leads) {
      asked_.clear();
      found(leads ? name : "");
    });
  }
}

bool LeaderAim::take(const FaultEvent& fault) {
  if (stopped_) return false;
  if (searching_) {
    held_.push_back(fault);
    return true;
  }
  if (!nemesis::aims_at_leader(fault)) {
    // An action that names no nodes, such as `heal`, applies to all nodes. So it also undoes the fault on the leader.
    if (fault.nodes.empty()) owed_.erase(fault.action);
    return false;
  }
  if (owed_.empty() && !only_ends_a_fault(fault.action)) {
    held_.push_back(fault);
    search();
  } else {
    pass_on(fault);
  }
  return true;
}

void LeaderAim::search() {
  searching_ = true;
  if (!by_command()) {
    const auto busiest = std::make_shared<std::string>();
    return environment_.worker.run([busiest](Hosts& hosts) { *busiest = hosts.busiest(); },
                                   [this, busiest] { found(*busiest); });
  }
  faults_.take_turn([this] {
    search_.emplace(*environment_.io, commands_, [this](const std::string& leader) {
      faults_.end_turn();
      found(leader);
    });
  });
}

void LeaderAim::found(const std::string& leader) {
  searching_ = false;
  leader_ = leader;
  std::deque<FaultEvent> held = std::exchange(held_, {});
  if (held.empty()) return;
  pass_on(held.front());
  held.pop_front();
  for (const FaultEvent& fault : held) faults_.begin(fault);
}

void LeaderAim::pass_on(FaultEvent fault) {
  const nemesis::Action& action = nemesis::info(fault.action);
  if (action.in_force.empty()) {
    owed_.erase(action.id);
  } else {
    owed_.insert(action.undo);
  }
  if (leader_.empty()) {
    if (!only_ends_a_fault(action.id))
      faults_.report_failure(fault, by_command() ? "the [leader] command did not identify any node as the leader"
                                                 : "no node has sent any traffic recently");
    return;
  }
  std::vector<std::string> nodes;
  for (const auto& [node, command] : commands_) nodes.push_back(node);
  nemesis::take_aim(fault, nemesis::kLeader, leader_, std::move(nodes));
  faults_.begin(fault);
}

void LeaderAim::stop() {
  stopped_ = true;
  for (const FaultEvent& fault : std::exchange(held_, {})) {
    if (!only_ends_a_fault(fault.action))
      faults_.report_failure(fault,
                             "the [leader] command did not identify any node as the leader before the run ended");
  }
}

}  // namespace harness
