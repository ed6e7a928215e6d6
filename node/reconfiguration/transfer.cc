#include "node/reconfiguration/transfer.h"

#include <algorithm>
#include <utility>

#include "node/base/contains.h"

namespace node {

void Transfer::begin_epoch(Turn& turn) {
  gaining_.clear();
  moving_.clear();
  lost_.clear();
  fetcher.sources.clear();
  for (const Placement& placement : replica_.layout().placements()) plan(placement);
  if (try_to_end_recovery(turn)) replica_.guard.complete = true;  // it is alone, or owns no slots yet
  if (is_recovering()) merkle_sync_.pause_until(replica_.former_life_over);
  set_timer(turn.now);
}

void Transfer::plan(const Placement& placement) {
  const RoutingTable& table = replica_.table();
  const std::vector<NodeIndex>&before = placement.owners.front(), &after = placement.owners.back();
  const auto gains = [&](NodeIndex node) { return table.changes_quorums() || !contains(before, node); };
  std::ranges::copy_if(after, std::inserter(gaining_, gaining_.end()), gains);
  const bool owned = contains(before, replica_.self());
  const bool moves = contains(after, replica_.self()) && gains(replica_.self()), is_lost = owned && is_recovering();
  if (!moves && !is_lost) return;
  Range range{placement.begin, placement.end, before, 0, !owned};
  replica_.hooks.serve_before_fetching(range.is_new);
  std::erase_if(range.sources, [this](NodeIndex owner) { return owner == replica_.self() || replica_.lost(owner); });
  for (const NodeIndex owner : range.sources) {
    std::vector<Slot>& slots = fetcher.sources[owner].slots;
    for (unsigned slot = range.begin; slot < range.end; ++slot) slots.push_back(static_cast<Slot>(slot));
  }
  const size_t n = before.size();
  const size_t r = std::min(static_cast<size_t>(table.read_quorum), n);
  const size_t w = std::min(static_cast<size_t>(table.write_quorum), n);
  if (moves) moving_.emplace_back(range).needed = std::max({n - w, n - r, n / 2}) + 1 - owned;
  // MODE lin writes to only a majority, even if W is larger.
  if (is_lost) lost_.emplace_back(std::move(range)).needed = n - std::min(w, n / 2 + 1) + 1;
}

size_t Transfer::fetched_from(const Range& range, bool only_complete) const {
  return static_cast<size_t>(std::ranges::count_if(range.sources, [&](NodeIndex node) {
    const Fetcher::Source& source = fetcher.sources.at(node);
    return source.fetched > 0 && source.slots[source.fetched - 1] + 1u >= range.end &&
           (source.complete || !only_complete);
  }));
}

bool Transfer::has_enough(const Range& range) const {
  return fetched_from(range, true) >= std::min(range.needed, range.sources.size());
}

bool Transfer::lacks(Slot slot) const {
  const auto range = std::ranges::upper_bound(moving_, slot, {}, &Range::end);
  return range != moving_.end() && range->begin <= slot && range->is_new && !has_enough(*range);
}

size_t Transfer::slots_left() const {
  size_t slots = 0;
  for (const Range& range : moving_) slots += has_enough(range) ? 0 : range.end - range.begin;
  return slots;
}

bool Transfer::is_cut_short_by(const RoutingTable& table) const {
  if (slots_left() == 0) return false;
  Directory nodes = replica_.nodes();
  const Layout layout(table, nodes);
  for (Slot slot = 0; slot < kSlots; ++slot) {
    if (lacks(slot) && contains(layout.at(slot).owners.front(), replica_.self())) return true;
  }
  return false;
}

void Transfer::set_timer(Instant at) {
  const auto has_more = [](const auto& each) { return each.second.has_more(); };
  if (is_timer_set_ || std::ranges::none_of(fetcher.sources, has_more)) return;
  is_timer_set_ = true;
  replica_.timers.add(std::max(at, replica_.former_life_over), {Timer::Kind::kTransfer});
}

void Transfer::on_due(Turn& turn) {
  constexpr Duration kInterval = std::chrono::milliseconds(10);
  try_to_end_recovery(turn);
  is_timer_set_ = false;
  set_timer(turn.now + kInterval);
  for (auto& [node, source] : fetcher.sources) {
    // Anti-entropy would send the same records again.
    const bool is_filling = is_recovering() && !source.finished() && source.complete;
    if (is_filling && replica_.can_store(node, turn.now)) merkle_sync_.pause_until(turn.now + 2 * kInterval);
    // A source that was recovering may be complete by now.
    const bool is_due = turn.now - source.asked > replica_.options().request_timeout / 2;
    if (source.finished() && !source.complete && is_due && replica_.up(node, turn.now)) source = {source.slots};
  }
  fetcher.pump(turn);
}

bool Transfer::try_to_end_recovery(Turn& turn) {
  const auto is_done = [this](const Range& r) { return has_enough(r) || fetched_from(r, false) == r.sources.size(); };
  if (!is_recovering() || replica_.table().epoch == 0 || !std::ranges::all_of(lost_, is_done)) return false;
  before_recovered(turn,
                   std::ranges::all_of(lost_, [this](const Range& r) { return fetched_from(r, true) >= r.needed; }));
  if (moving_.empty()) fetcher.sources.clear();
  marked_by_ = replica_.journal.write(turn, replica_.timers, Table::kState, kCompleteKey, "");
  return true;
}

void Transfer::mark_incomplete(Turn& turn) {
  replica_.journal.write(turn, replica_.timers, Table::kState, kCompleteKey, std::nullopt);
}

void Transfer::recover(Turn& turn) {
  replica_.guard.complete = false;
  marked_by_ = 0;
  mark_incomplete(turn);
  replica_.former_life_over = turn.now + replica_.options().request_timeout;
  begin_epoch(turn);
}

void Transfer::settle() {
  if (marked_by_ > 0 && replica_.journal.visible_through() >= marked_by_) replica_.guard.complete = true;
}

}  // namespace node
