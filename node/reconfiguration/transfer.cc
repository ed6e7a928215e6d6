#include "node/reconfiguration/transfer.h"

#include <algorithm>
#include <utility>

namespace node {

namespace {

constexpr Duration kPumpInterval = std::chrono::milliseconds(10);

bool owned_by(const std::vector<NodeIndex>& owners, NodeIndex node) {
  return std::find(owners.begin(), owners.end(), node) != owners.end();
}

// Returns the number of old owners from which a slot must be fetched. transfer.h explains the formula.
size_t enough(const RoutingTable& table, size_t owners) {
  const size_t read = std::min(static_cast<size_t>(table.read_quorum), owners);
  const size_t write = std::min(static_cast<size_t>(table.write_quorum), owners);
  return std::max({owners - write, owners - read, owners / 2}) + 1;
}

}  // namespace

Transfer::Transfer(Replica& replica) : fetcher(replica, Cause::Kind::kTransfer), replica_(replica) {
  fetcher.on_slot = [this](Slot slot) { needy_ -= needed_[slot] > 0 && --needed_[slot] == 0; };
}

void Transfer::begin_epoch(Turn& turn) {
  const RoutingTable& table = replica_.table();
  gaining_.clear();
  fetcher.sources.clear();
  needed_.assign(kSlots, 0);
  gained_.assign(kSlots, false);
  needy_ = 0;
  const std::vector<Placement>& placements = replica_.layout().placements();
  const bool all_fetch = table.changes_quorums();
  if (!all_fetch &&
      std::none_of(placements.begin(), placements.end(), [](const Placement& p) { return p.changes_hands(); }))
    return;
  for (const Placement& placement : placements) {
    if (!placement.changes_hands() && !all_fetch) continue;
    const std::vector<NodeIndex>& before = placement.owners.front();
    const std::vector<NodeIndex>& after = placement.owners.back();
    for (NodeIndex node : after) {
      if (all_fetch || !owned_by(before, node)) gaining_.insert(node);
    }
    const bool owned = owned_by(before, replica_.self());
    if ((owned && !all_fetch) || !owned_by(after, replica_.self())) continue;
    size_t asked = 0;
    for (NodeIndex owner : before) {
      if (replica_.lost(owner) || owner == replica_.self()) continue;
      auto& slots = fetcher.sources[owner].slots;
      for (unsigned slot = placement.begin; slot < placement.end; ++slot) slots.push_back(static_cast<Slot>(slot));
      ++asked;
    }
    // Do not wait for members that an operator has declared dead.
    const auto needed = static_cast<uint16_t>(std::min(enough(table, before.size()) - owned, asked));
    std::fill(needed_.begin() + placement.begin, needed_.begin() + placement.end, needed);
    bool gained = !owned;
    replica_.hooks.serve_before_fetching(gained);
    std::fill(gained_.begin() + placement.begin, gained_.begin() + placement.end, gained);
    if (needed > 0) needy_ += placement.end - placement.begin;
  }
  if (!fetcher.sources.empty() && !std::exchange(due_set_, true))
    replica_.timers.add(turn.now, {Timer::Kind::kTransfer});
}

bool Transfer::is_cut_short_by(const RoutingTable& table) const {
  if (needy_ == 0) return false;
  Directory nodes = replica_.nodes();
  const Layout layout(table, nodes);
  for (Slot slot = 0; slot < kSlots; ++slot) {
    if (lacks(slot) && owned_by(layout.at(slot).owners.front(), replica_.self())) return true;
  }
  return false;
}

void Transfer::on_due(Turn& turn) {
  due_set_ = std::ranges::any_of(fetcher.sources, [](const auto& each) { return !each.second.finished(); });
  if (!due_set_) return;
  replica_.timers.add(turn.now + kPumpInterval, {Timer::Kind::kTransfer});
  fetcher.pump(turn);
}

}  // namespace node
