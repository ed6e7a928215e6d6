// What follows from a store's settings: its quorums, the guarantees that hold in a run, and the faults that it can
// bear. A store supplies these rules with its default settings (ClusterSettings::rules).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/checks.h"
#include "harness/systems/cluster_settings.h"

namespace harness {

// What the rules need to know about a run, besides its ClusterSettings.
struct RunConditions {
  int nodes = 1;
  DataType data = {};
  bool by_majorities = false;  // the mode or the workload needs R and W to be majorities
  bool wrong_clocks = false;
  bool power_cuts = false;
};

// Which of N, R and W the user has chosen.
struct ChosenQuorums {
  bool replicas = false;
  bool read = false;
  bool write = false;
};

// The defaults suit a store that declares its guarantees, and holds every key on every node.
class StoreRules {
 public:
  using Cluster = ClusterSettings;
  virtual ~StoreRules() = default;

  // The rules for a workload for which the store promises this order.
  virtual const StoreRules& promising(Order order) const;
  // Sets those of N, R and W that the user has not chosen.
  virtual void derive_quorums(Cluster& cluster, const RunConditions& run, ChosenQuorums chosen) const;
  // Adjusts N, R and W after the number of nodes has changed.
  virtual void follow_nodes(Cluster& cluster, const RunConditions& run) const { derive_quorums(cluster, run, {}); }
  // How many nodes run on the hosts of --hosts, if the store usually has `usual` nodes.
  virtual int nodes_on(int hosts, int usual) const { return hosts < usual ? hosts : usual; }
  // The quorums for a target file's placeholders, and for the start of System::describe.
  virtual std::vector<std::pair<std::string_view, std::string>> placeholders(const Cluster& /*cluster*/) const {
    return {};
  }
  virtual std::string describe(const Cluster& /*cluster*/) const { return ""; }

  // The declared guarantees that hold in this run. Empty if the checkers derive them from the settings.
  virtual std::optional<checkers::Guarantees> guarantees(const Cluster& cluster, const RunConditions& run) const;

  // Limits the disks and the members that nemeses may take away. All other fields of `out` are already set.
  virtual void limit_faults(const Cluster& cluster, const RunConditions& run, nemesis::Settings& out) const;
  // Fails if the nemesis `name`, which loses no more disks than the store can spare, has none to lose.
  virtual Checked check_lost_disks(const Cluster& cluster, int nodes, std::string_view name,
                                   std::string_view store) const;
  // True if the disks that the nemesis loses would excuse the loss of every write before it.
  virtual bool loses_too_much(const Cluster& cluster, const RunConditions& run, const nemesis::Nemesis& nemesis) const;
  // True if the store, provided that its members can change, has a way to carry out this change.
  virtual bool can_change_members(const nemesis::FaultEvent& change) const;

  // Completes "the target is NAME, which …" if the flag does nothing for the store. Otherwise returns "". `passed` says
  // that the flag is one of Traits::passed_flags.
  virtual std::string_view why_idle(std::string_view flag, bool passed, const Cluster& cluster,
                                    const RunConditions& run) const;

 protected:
  // The number of lost disks that the quorums, or else the declaration, say an acknowledged write outlives.
  virtual std::optional<int> spare_disks(const Cluster& cluster, const RunConditions& run) const;
  // The same as why_idle(), for --replicas, --read-quorum and --write-quorum.
  virtual std::string_view why_idle_quorum(std::string_view flag, const Cluster& cluster,
                                           const RunConditions& run) const;
};

const StoreRules& default_rules();
// For a target file that names N, R and W.
const StoreRules& rules_of_named_quorums();

}  // namespace harness
