#include "harness/systems/store_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace harness {
namespace {

using checkers::Guarantees;

constexpr std::string_view kNoPlaceholder = "has no placeholder for it in its target file",
                           kOwnQuorums = "chooses its own quorums";

// Sets R and W to majorities if the run needs those, and else to at most `limit`.
void derive_read_and_write(ClusterSettings& c, const RunConditions& run, ChosenQuorums chosen, int limit) {
  const auto derived = [&](int usual) { return run.by_majorities ? majority(c.replicas) : std::min(usual, limit); };
  if (!chosen.read) c.read_quorum = derived(c.read_quorum);
  if (!chosen.write) c.write_quorum = derived(c.write_quorum);
}

// A store that promises read-after-write without naming its quorums is taken to use majorities in every mode.
class MajorityRules : public StoreRules {
  static RunConditions with_majorities(RunConditions run) {
    run.by_majorities = true;
    return run;
  }
  void derive_quorums(Cluster& c, const RunConditions& run, ChosenQuorums chosen) const override {
    StoreRules::derive_quorums(c, with_majorities(run), chosen);
  }
  std::optional<int> spare_disks(const Cluster& c, const RunConditions& run) const override {
    return StoreRules::spare_disks(c, with_majorities(run));
  }
  std::string_view why_idle_quorum(std::string_view, const Cluster&, const RunConditions&) const override {
    return kNoPlaceholder;
  }
};

class NamedQuorumRules : public StoreRules {
  const StoreRules& promising(Order /*order*/) const override { return *this; }
  void derive_quorums(Cluster& c, const RunConditions& run, ChosenQuorums chosen) const override {
    derive_read_and_write(c, run, chosen, c.replicas);
  }
  std::vector<std::pair<std::string_view, std::string>> placeholders(const Cluster& c) const override {
    return {{"replicas", std::to_string(c.replicas)},
            {"read_quorum", std::to_string(c.read_quorum)},
            {"write_quorum", std::to_string(c.write_quorum)}};
  }
  std::string describe(const Cluster& c) const override {
    return fmt::format("N={} R={} W={}, ", c.replicas, c.read_quorum, c.write_quorum);
  }
  std::optional<Guarantees> guarantees(const Cluster& c, const RunConditions& run) const override {
    Guarantees held = StoreRules::guarantees(c, run).value();
    held.copies = c.replicas;
    return held;
  }
  std::optional<int> spare_disks(const Cluster& c, const RunConditions& /*run*/) const override {
    const std::optional<int> survived = c.declared.survives_lost_disks;
    return survived ? std::optional(std::min(*survived, c.write_quorum - 1)) : std::nullopt;
  }
  std::string_view why_idle_quorum(std::string_view, const Cluster&, const RunConditions&) const override {
    return kNoPlaceholder;
  }
};

// The user chooses N, R and W, and every flag has an effect.
class BuiltInRules : public StoreRules {
  void derive_quorums(Cluster& c, const RunConditions& run, ChosenQuorums chosen) const override {
    // A quorum that exceeds N stays, so that it is refused.
    derive_read_and_write(c, run, chosen, std::max(c.read_quorum, c.write_quorum));
  }
  void follow_nodes(Cluster&, const RunConditions&) const override {}
  int nodes_on(int hosts, int /*usual*/) const override { return hosts; }
  std::optional<Guarantees> guarantees(const Cluster&, const RunConditions&) const override { return std::nullopt; }
  void limit_faults(const Cluster& c, const RunConditions& /*run*/, nemesis::Settings& out) const override {
    // Membership changes need a majority with intact disks, even in a cluster of only N nodes.
    if (!c.survives_kill() && nemesis::any_of(out.nemeses, &nemesis::Nemesis::changes_members))
      out.max_lost_disks = std::max(1, std::min(out.spare_copies, (c.replicas - 1) / 2));
  }
  Checked check_lost_disks(const Cluster&, int, std::string_view, std::string_view) const override { return {}; }
  bool loses_too_much(const Cluster&, const RunConditions&, const nemesis::Nemesis& nemesis) const override {
    return nemesis.loses_too_many;
  }
  bool can_change_members(const nemesis::FaultEvent& /*change*/) const override { return true; }
  std::string_view why_idle(std::string_view, bool, const Cluster&, const RunConditions&) const override { return ""; }
};

const StoreRules kDefaultRules;
const MajorityRules kMajorityRules;
const NamedQuorumRules kNamedQuorumRules;
const BuiltInRules kBuiltInRules;

}  // namespace

const StoreRules& default_rules() { return kDefaultRules; }
const StoreRules& rules_of_named_quorums() { return kNamedQuorumRules; }
const StoreRules& built_in_rules() { return kBuiltInRules; }

const StoreRules& StoreRules::promising(Order order) const {
  return order == Order::kReadAfterWrite ? kMajorityRules : *this;
}

void StoreRules::derive_quorums(Cluster& c, const RunConditions& run, ChosenQuorums chosen) const {
  if (!chosen.replicas) c.replicas = run.nodes;
  derive_read_and_write(c, run, chosen, c.replicas);
}

// A write that was acknowledged by W nodes outlives W - 1 of their disks.
std::optional<int> StoreRules::spare_disks(const Cluster& c, const RunConditions& run) const {
  const bool user_chose_quorum = c.write_quorum != (run.by_majorities ? majority(c.replicas) : 1);
  if (user_chose_quorum) return c.write_quorum - 1;
  const std::optional<int> survived = c.declared.survives_lost_disks;
  return survived ? std::optional(std::min(*survived, run.nodes - 1)) : std::nullopt;
}

std::optional<Guarantees> StoreRules::guarantees(const Cluster& c, const RunConditions& run) const {
  Guarantees held = c.declared;
  held.order = order_of(c);
  held.survives_kill = c.survives_kill();
  held.survives_lost_disks = spare_disks(c, run);
  if (!held.survives_kill || held.may_lose_at_kill || (run.power_cuts && !held.survives_power_loss))
    held.survives_lost_disks = held.survives_lost_disks.value_or(0);
  held.last_write_wins = held.last_write_wins && !held.linearizable();
  held.logical_clocks = held.logical_clocks && held.last_write_wins;
  if (c.declares_merge && has_items(run.data) && !held.linearizable()) held.merge = to_string(c.merge);
  return held;
}

void StoreRules::limit_faults(const Cluster& c, const RunConditions& run, nemesis::Settings& out) const {
  out.least_members = std::max<size_t>(out.least_members, 2);  // it takes two nodes to compare their answers
  out.removes_members = false;
  if (!c.survives_kill() && !c.declared.survives_lost_disks) return;
  // The store loses the disks that it can spare, or one if it can spare none.
  const int spare = guarantees(c, run).value().spare_disks(run.nodes);
  out.spare_copies = std::max(1, spare);
  if (!c.survives_kill() && out.kill_targets.empty()) out.max_lost_disks = spare;
  out.same_disks = spare > 0;
}

Checked StoreRules::check_lost_disks(const Cluster& c, int nodes, std::string_view name, std::string_view store) const {
  if (nodes < 2) return std::unexpected(fmt::format("nemesis {} needs at least 2 nodes, but there is only 1", name));
  if (c.survives_kill() || c.write_quorum >= 2) return {};
  return std::unexpected(fmt::format("nemesis {} would have no effect: nodes of {} keep nothing on disk", name, store));
}

bool StoreRules::loses_too_much(const Cluster& c, const RunConditions& run, const nemesis::Nemesis& nemesis) const {
  if (guarantees(c, run).value().survives_lost_disks.value_or(0) > 0) return nemesis.loses_too_many;
  return nemesis.loses_disks || (nemesis.kills && !c.survives_kill());
}

// Commands can let a node join or leave. They cannot remove a dead one, or begin at an acknowledgement.
bool StoreRules::can_change_members(const nemesis::FaultEvent& change) const {
  return !change.at_ack && change.action != nemesis::FaultEvent::Action::kRemove;
}

std::string_view StoreRules::why_idle(std::string_view flag, bool passed, const Cluster& c,
                                      const RunConditions& run) const {
  const auto is = [flag](auto... names) { return ((flag == names) || ...); };
  if (is("merge") && !has_items(run.data)) return "has no carts or sets in this workload";
  if (passed) return "";
  if (is("merge")) return kNoPlaceholder;
  if (is("replicas", "read-quorum", "write-quorum")) return why_idle_quorum(flag, c, run);
  if (is("no-hints", "no-anti-entropy", "background-repair", "rare-paths", "cart-layout", "unidentified"))
    return "is not the built-in store";
  if (is("storage")) return "chooses its own storage";
  if (is("keys", "keys-a-slot", "key-life", "items") && rules_of(run.data).opaque)
    return "generates its own operations";
  if (is("plain") && !rules_of(run.data).siblings) return "has no registers in this workload";
  const bool idle_mode =
      (is("strict") && order_of(c) == Order::kEventual) || (is("sloppy") && c.mode() != Mode::kSloppy);
  return idle_mode ? kOwnQuorums : "";
}

std::string_view StoreRules::why_idle_quorum(std::string_view flag, const Cluster& c, const RunConditions& run) const {
  if (flag != "write-quorum") return order_of(c) == Order::kReadAfterWrite ? "" : kOwnQuorums;
  return guarantees(c, run).value().spare_disks(run.nodes) == c.write_quorum - 1 ? ""
                                                                                 : "has its own survives_lost_disks";
}

}  // namespace harness
