// Carries out the buttons of `harness up` that inject and undo faults, and add and remove nodes. It refuses a request
// that could not take effect, so that the page never shows a fault that is not there.
#pragma once

#include <expected>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/browser/dashboard/lineup.h"
#include "harness/run/phases/phases.h"
#include "nemesis/action.h"

namespace harness {

class Controls {
 public:
  using Done = std::expected<void, std::string>;  // the error is the refusal, for the user
  using Link = std::pair<std::string, std::string>;
  struct Cluster {
    const System& system;
    HostsWorker& worker;
    const std::vector<Host>& hosts;
    Phases& phases;
    Lineup& lineup;
    std::string why_whole;  // why this cluster cannot be partitioned; empty if it can
    int replicas = 0;
  };
  explicit Controls(Cluster cluster);

  // Prepares the hosts for an action that needs it. Call it before the nodes start.
  void offer(Hosts& hosts, nemesis::FaultEvent::Action action);
  // For each action that was offered: why these hosts cannot do it, or "".
  const std::map<std::string, std::string>& why_not() const { return why_not_; }

  // `action` is one of these:
  // - an action of a schedule that takes only nodes as operands, or no operands;
  // - skew-clock, which sets the clocks of the nodes ahead by a fixed time;
  // - cut-off and reconnect, which move nodes to the second side of a partition and back. The page sends these instead
  //   of a whole partition, because its view of the current one may be out of date;
  // - cut-link and restore-link, slow-down and speed-up, undo-all, and join without a node.
  Done act(const std::string& action, const std::vector<std::string>& nodes);
  // Ends the faults of nodes that have left, and puts new nodes on a side. Call it after Lineup::update().
  void follow_lineup();

  bool is_slow(const std::string& node) const { return slow_.contains(node); }
  const std::set<Link>& cut_links() const { return cut_links_; }
  // Why a fault or a change of members has failed since the latest request, or "".
  std::string failure() const;

 private:
  Faults& faults() const { return cluster_.phases.faults(); }
  bool is_undone_by(const std::string& node, nemesis::FaultEvent::Action undo) const;
  std::expected<nemesis::FaultEvent, std::string> fault_of(const std::string& name,
                                                           const std::vector<std::string>& nodes) const;
  Done begin(const nemesis::FaultEvent& fault);
  Done add_node();
  Done remove_node(const nemesis::FaultEvent& fault);
  Done switch_side(const std::vector<std::string>& nodes, bool off);
  Done switch_link(const std::vector<std::string>& ends, bool off);
  Done switch_slow_links(const std::vector<std::string>& nodes, bool slow);
  void apply_partition();
  void apply_slow_links();
  void end_faults_of(const std::string& node);

  const Cluster cluster_;
  std::map<std::string, std::string> why_not_;
  std::vector<std::string> known_nodes_;  // Lineup::nodes() at the latest follow_lineup()
  size_t known_failures_ = 0;             // how many of Faults::failures() came before the latest request
  std::set<std::string> cut_off_;         // the second side of the partition
  std::set<Link> cut_links_;              // cut one by one, beside the partition
  std::set<std::string> slow_;            // the nodes whose links are slow
};

}  // namespace harness
