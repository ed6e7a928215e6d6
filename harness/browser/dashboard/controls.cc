#include "harness/browser/dashboard/controls.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>

#include "harness/hosts/kind.h"

namespace harness {

using nemesis::FaultEvent;

namespace {

// What the buttons for clocks and links do. The skew is long enough to write by hand meanwhile.
constexpr std::chrono::milliseconds kButtonSkew{60'000}, kButtonDelay{200};

void switch_nodes(std::set<std::string>& chosen, const std::vector<std::string>& nodes, bool on) {
  for (const std::string& node : nodes) {
    chosen.erase(node);
    if (on) chosen.insert(node);
  }
}

}  // namespace

Controls::Controls(Cluster cluster) : cluster_(std::move(cluster)), known_nodes_(cluster_.lineup.nodes()) {}

void Controls::offer(Hosts& hosts, FaultEvent::Action action) {
  const auto prepared = hosts.prepare(action);
  why_not_[std::string(to_string(action))] = prepared ? "" : prepared.error();
}

Controls::Done Controls::act(const std::string& action, const std::vector<std::string>& nodes) {
  known_failures_ = faults().failures().size();
  for (const std::string& node : nodes) {
    if (!cluster_.lineup.has(node)) return std::unexpected(fmt::format("there is no node \"{}\"", node));
  }
  if (action == "join") return add_node();
  if (action == "cut-off" || action == "reconnect") return switch_side(nodes, action == "cut-off");
  if (action == "cut-link" || action == "restore-link") return switch_link(nodes, action == "cut-link");
  if (action == "slow-down" || action == "speed-up") return switch_slow_links(nodes, action == "slow-down");
  if (action != "undo-all") return fault_of(action, nodes).and_then(std::bind_front(&Controls::begin, this));
  slow_.clear();
  cut_off_.clear();
  cut_links_.clear();
  faults().undo_all();
  return {};
}

std::string Controls::failure() const {
  const std::vector<std::string>& failures = faults().failures();
  return failures.size() > known_failures_ ? failures.back() : "";
}

bool Controls::is_undone_by(const std::string& node, FaultEvent::Action undo) const {
  return std::ranges::contains(faults().undone_by(node), to_string(undo));
}

std::expected<FaultEvent, std::string> Controls::fault_of(const std::string& name,
                                                          const std::vector<std::string>& nodes) const {
  using Operands = nemesis::Action::Operands;
  const nemesis::Action* action = nemesis::find_action(name);
  if (action == nullptr) return std::unexpected(fmt::format("there is no action \"{}\"", name));
  FaultEvent fault = nemesis::event_of({}, action->id, nodes);
  const auto offered = why_not_.find(name);
  if (offered != why_not_.end() && !offered->second.empty()) return std::unexpected(offered->second);
  const bool skews = action->id == FaultEvent::Action::kSkewClock && offered != why_not_.end();
  if (skews) fault.clock_skew = kButtonSkew;
  const bool takes_nodes = action->operands == Operands::kNodes || nemesis::changes_members(action->id) || skews;
  const bool whole = action->operands == Operands::kNone && !action->by_runner;
  if (!kRealHosts.why_not(action->id).empty() || !(takes_nodes || whole))
    return std::unexpected(fmt::format("{} is not available from the dashboard", name));
  if (takes_nodes == nodes.empty())
    return std::unexpected(fmt::format("{} {}", name, takes_nodes ? "needs nodes" : "does not take any nodes"));
  return fault;
}

Controls::Done Controls::begin(const FaultEvent& fault) {
  using enum FaultEvent::Action;
  if (nemesis::changes_members(fault.action)) return remove_node(fault);
  for (const std::string& node : fault.nodes) {
    if (fault.action == kPause && is_undone_by(node, kRestart))
      return std::unexpected(fmt::format("{} is not running, so it cannot be paused", node));
  }
  if (fault.action == kFastLinks) slow_.clear();
  if (fault.action == kHeal) {
    cut_off_.clear();
    cut_links_.clear();
  }
  faults().begin(fault);
  for (const std::string& node : fault.nodes) {  // a killed node is no longer paused
    if (is_undone_by(node, kRestart) && is_undone_by(node, kResume)) faults().begin(nemesis::ending(kResume, {node}));
  }
  return {};
}

// Starts a new node on a spare host. Wipes the host's disk first, because it may still hold the data of a former node.
Controls::Done Controls::add_node() {
  const int spares = cluster_.phases.spares();
  const auto free = std::find_if(cluster_.hosts.end() - spares, cluster_.hosts.end(),
                                 [this](const Host& host) { return !cluster_.lineup.has(host.name); });
  if (free == cluster_.hosts.end()) {
    return std::unexpected(fmt::format(
        "no node can be added, because all {} spare hosts are in use; restart with a larger --nodes", spares));
  }
  cluster_.lineup.expect(free->name, Lineup::Standing::kReserved);
  cluster_.worker.run(
      [node = free->name](Hosts& hosts) { (void)hosts.apply_to(FaultEvent::Action::kLoseDisk, {node}); },
      [this, node = free->name] {
        cluster_.lineup.expect(node, Lineup::Standing::kJoining);
        faults().begin(nemesis::event_of({}, FaultEvent::Action::kJoin, {node}));
      });
  return {};
}

// The cluster would refuse to shrink below N too, but only after the harness has given up a killed node for good.
Controls::Done Controls::remove_node(const FaultEvent& fault) {
  if (cluster_.system.traits().membership == nullptr)
    return std::unexpected(fmt::format("nodes of {} cannot join or leave", cluster_.system.name()));
  if (fault.nodes.size() != 1) return std::unexpected("nodes are removed one at a time");
  const std::string& node = fault.nodes.front();
  Lineup& lineup = cluster_.lineup;
  if (lineup.standing_of(node) != Lineup::Standing::kMember)
    return std::unexpected(fmt::format("{} is still {}", node, lineup.membership_of(node)));
  const auto stays = [&](const std::string& other) { return other != node && lineup.membership_of(other) == "member"; };
  if (std::ranges::count_if(lineup.nodes(), stays) < cluster_.replicas) {
    return std::unexpected(fmt::format("{} cannot be removed, because N={} members must remain; let a node join first",
                                       node, cluster_.replicas));
  }
  lineup.expect(node, Lineup::Standing::kLeaving);
  faults().begin(fault);
  return {};
}

Controls::Done Controls::switch_side(const std::vector<std::string>& nodes, bool off) {
  if (!cluster_.why_whole.empty()) return std::unexpected(cluster_.why_whole);
  switch_nodes(cut_off_, nodes, off);
  apply_partition();
  return {};
}

Controls::Done Controls::switch_link(const std::vector<std::string>& ends, bool off) {
  if (ends.size() != 2 || ends[0] == ends[1]) return std::unexpected("a link needs two different nodes");
  if (!cluster_.why_whole.empty()) return std::unexpected(cluster_.why_whole);
  const Link link = std::minmax(ends[0], ends[1]);
  cut_links_.erase(link);
  if (off) cut_links_.insert(link);
  apply_partition();
  return {};
}

Controls::Done Controls::switch_slow_links(const std::vector<std::string>& nodes, bool slow) {
  if (const auto why = why_not_.find("slow-links"); why != why_not_.end() && !why->second.empty())
    return std::unexpected(why->second);
  switch_nodes(slow_, nodes, slow);
  apply_slow_links();
  return {};
}

// The cuts cover the spare hosts too, so a new node is on the first side from its start.
void Controls::apply_partition() {
  const std::vector<std::string> nodes = cluster_.lineup.nodes();
  const auto is_cut_off = [this](const std::string& node) { return cut_off_.contains(node); };
  if (std::ranges::all_of(nodes, is_cut_off)) cut_off_.clear();  // they all reach each other
  if (cut_off_.empty() && cut_links_.empty()) return faults().begin(nemesis::ending(FaultEvent::Action::kHeal, {}));
  FaultEvent fault = nemesis::event_of({}, FaultEvent::Action::kPartition);
  fault.shape = "by hand";
  if (!cut_off_.empty()) {
    fault.sides.resize(2);
    for (const std::string& node : nodes) fault.sides[is_cut_off(node) ? 1 : 0].push_back(node);
  }
  for (const Host& from : cluster_.hosts) {
    for (const Host& to : cluster_.hosts) {
      if (is_cut_off(from.name) != is_cut_off(to.name) || cut_links_.contains(std::minmax(from.name, to.name)))
        fault.cuts.push_back({from.name, to.name});
    }
  }
  faults().begin(fault);
}

void Controls::apply_slow_links() {
  if (slow_.empty()) return faults().begin(nemesis::ending(FaultEvent::Action::kFastLinks, {}));
  FaultEvent fault = nemesis::event_of({}, FaultEvent::Action::kSlowLinks);
  fault.delay = kButtonDelay;
  for (const Host& from : cluster_.hosts) {
    for (const Host& to : cluster_.hosts) {
      if (from.name != to.name && (is_slow(from.name) || is_slow(to.name))) fault.cuts.push_back({from.name, to.name});
    }
  }
  faults().begin(fault);
}

void Controls::follow_lineup() {
  const std::vector<std::string> before = std::exchange(known_nodes_, cluster_.lineup.nodes());
  if (before == known_nodes_) return;
  const bool was_partitioned = !cut_off_.empty() || !cut_links_.empty();
  for (const std::string& node : before) {
    if (!cluster_.lineup.has(node)) end_faults_of(node);
  }
  if (was_partitioned) apply_partition();
}

void Controls::end_faults_of(const std::string& node) {
  cut_off_.erase(node);
  std::erase_if(cut_links_, [&node](const Link& link) { return link.first == node || link.second == node; });
  if (slow_.erase(node) > 0) apply_slow_links();
  for (const std::string& name : faults().undone_by(node)) {
    const FaultEvent undo = nemesis::ending(nemesis::find_action(name)->id, {node});
    faults().begin(undo);
    faults().remember(undo);  // begin() ignores the restart of a node that has left
  }
}

}  // namespace harness
