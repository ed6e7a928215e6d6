#include "node/antientropy/merkle_sync.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <numeric>
#include <utility>

#include "node/base/contains.h"

namespace node {

namespace {

constexpr size_t kGroups = 128;
constexpr size_t kSlotsPerGroup = kSlots / kGroups;
// Anti-entropy skips slots (ranges of keys) that changed within the last kQuiet, because a write in flight looks like a
// difference. Each round still compares one in kTurns of those slots, so that constantly written slots are not skipped
// forever.
constexpr Duration kQuiet = std::chrono::seconds(1);
constexpr Slot kTurns = 64;
constexpr Duration kPause = std::chrono::milliseconds(100);
// An exchange takes no further group of slots once it covers this many keys. Their digests would not fit into it.
constexpr size_t kKeysPerExchange = 12'000;
// For a region with more keys, the digests of its sixteen parts are shorter than the list of its keys.
constexpr size_t kMaxListedKeys = 16;
// A node counts as far behind while it receives this much news in this time.
constexpr size_t kSupplyBytes = 32u << 10;
constexpr Duration kSupplyTime = std::chrono::milliseconds(500);

uint64_t digest_of_all(const std::vector<uint64_t>& digests) {
  return std::accumulate(digests.begin(), digests.end(), uint64_t{0}, std::bit_xor<>());
}

}  // namespace

void MerkleSync::begin_epoch() {
  shared_.assign(replica_.nodes().size(), {});
  follow_up_due_.assign(replica_.nodes().size(), false);
  resume_.assign(replica_.nodes().size(), 0);
  next_group_.assign(replica_.nodes().size(), 0);
  groups_.assign(replica_.nodes().size(), std::vector<uint64_t>(kGroups, 0));
  counted_.assign(kSlots, 0);
  for (const Placement& placement : replica_.layout().placements()) {
    unsigned end = placement.end;
    replica_.hooks.shorten_range(end);
    if (placement.begin >= end || !contains(placement.owners.front(), replica_.self())) continue;
    for (NodeIndex owner : placement.owners.front()) {
      if (owner == replica_.self()) continue;
      std::vector<Slot>& slots = shared_[owner];
      const size_t before = slots.size();
      slots.resize(before + end - placement.begin);
      std::iota(slots.begin() + static_cast<std::ptrdiff_t>(before), slots.end(), static_cast<Slot>(placement.begin));
    }
  }
  const Tree& tree = replica_.records.tree();
  for (unsigned slot = tree.next_filled(0); slot < kSlots; slot = tree.next_filled(slot + 1)) {
    count(static_cast<Slot>(slot));
  }
}

// Whether this node includes the slot in anti-entropy. While a slot moves to new owners, only its old owners do; the
// new owners fetch the slot instead (reconfiguration/transfer.h).
bool MerkleSync::compared(Slot slot) const {
  if (replica_.hooks.skips_slot(slot)) return false;
  return contains(replica_.layout().at(slot).owners.front(), replica_.self());
}

bool MerkleSync::shares(NodeIndex peer, Slot slot) const {
  return compared(slot) && contains(replica_.layout().at(slot).owners.front(), peer);
}

const std::vector<Slot>& MerkleSync::shared(NodeIndex peer) const {
  static const std::vector<Slot> kNone;
  return peer < shared_.size() ? shared_[peer] : kNone;
}

bool MerkleSync::busy(Slot slot, Instant now) const {
  const Instant changed = replica_.records.tree().changed(slot);
  return changed > Instant{0} && now - changed <= kQuiet;
}

// Updates the combined digests in groups_ after this slot's digest has changed.
void MerkleSync::count(Slot slot) {
  const uint64_t change = replica_.records.tree().digest(slot) ^ counted_[slot];
  if (change == 0 || !compared(slot)) return;
  counted_[slot] ^= change;
  for (NodeIndex owner : replica_.layout().at(slot).owners.front()) groups_[owner][slot / kSlotsPerGroup] ^= change;
}

void MerkleSync::catch_up(Instant now) {
  std::vector<Slot> changed = replica_.records.take_changed();
  if (!changed.empty()) {
    for (Slot slot : changed) count(slot);
    std::vector<Slot> both;
    both.reserve(busy_.size() + changed.size());
    std::set_union(busy_.begin(), busy_.end(), changed.begin(), changed.end(), std::back_inserter(both));
    busy_ = std::move(both);
  }
  std::erase_if(busy_, [&](Slot slot) { return !busy(slot, now); });
}

std::vector<uint64_t> MerkleSync::group_digests(NodeIndex peer, bool all, Instant now) {
  catch_up(now);
  if (peer >= groups_.size()) return std::vector<uint64_t>(kGroups, 0);
  std::vector<uint64_t> digests = groups_[peer];
  if (all) return digests;
  const Placement* placement = nullptr;  // neighbouring slots mostly have the same one
  bool is_shared = false;
  for (Slot slot : busy_) {
    if (placement == nullptr || slot >= placement->end) {
      placement = &replica_.layout().at(slot);
      is_shared = contains(placement->owners.front(), peer);
    }
    if (is_shared) digests[slot / kSlotsPerGroup] ^= counted_[slot];  // that is 0 unless this node compares the slot
  }
  return digests;
}

void MerkleSync::on_supplied(NodeIndex from, size_t bytes, Instant now) {
  if (now - supply_.counted_since > kSupplyTime) supply_ = {supply_.from, supply_.until, 0, now};
  supply_.bytes += bytes;
  if (supply_.bytes >= kSupplyBytes) supply_ = {from, now + kSupplyTime, 0, now};
}

bool MerkleSync::compares_with(NodeIndex peer, Instant now) const {
  return !replica_.is_storage_overdue() && (now >= supply_.until || peer == supply_.from);
}

void MerkleSync::begin(Turn& turn) {
  const size_t nodes = shared_.size();
  for (size_t step = 1; step <= nodes; ++step) {
    auto peer = static_cast<NodeIndex>((last_ + step) % nodes);
    if (peer == replica_.self() || shared(peer).empty() || !replica_.up(peer, turn.now)) continue;
    if (!compares_with(peer, turn.now) || handoff_.is_busy(peer)) continue;
    last_ = peer;
    begin_round(turn, peer, false);
    return;
  }
}

void MerkleSync::begin_with(Turn& turn, NodeIndex peer) {
  if (shared(peer).empty()) return;
  const bool goes_on = follow_up_due_[peer];
  follow_up_due_[peer] = false;
  if (handoff_.is_busy(peer) && replica_.up(peer, turn.now)) return schedule_follow_up(turn, peer);
  if (compares_with(peer, turn.now)) begin_round(turn, peer, !goes_on);
}

void MerkleSync::begin_round(Turn& turn, NodeIndex peer, bool all) {
  ++replica_.counters.exchanges;
  SyncGroups groups{all, group_digests(peer, all, turn.now), {}};
  if (!all) groups.digests = {digest_of_all(groups.digests)};
  const auto turn_of = static_cast<Slot>(++round_ % kTurns);
  for (Slot slot : busy_) {
    if (all || slot % kTurns != turn_of || !shares(peer, slot)) continue;
    groups.busy.emplace_back(slot, replica_.records.tree().digest(slot));
  }
  replica_.send(turn, peer, {}, std::move(groups));
}

void MerkleSync::on_groups(Turn& turn, NodeIndex from, const SyncGroups& message) {
  if (handoff_.is_busy(from)) return;
  std::vector<uint64_t> ours = group_digests(from, message.all, turn.now);
  if (message.digests.size() == 1) {
    const bool same = message.digests.front() == digest_of_all(ours);
    if (!same) replica_.send(turn, from, {}, SyncGroups{message.all, std::move(ours), {}});
    return compare(turn, from, message.busy);
  }
  if (message.digests.size() != kGroups || from >= next_group_.size()) return;
  const std::vector<Slot>& slots = shared(from);
  SyncSlots answer;
  const size_t first = std::exchange(next_group_[from], 0);
  for (size_t step = 0, keys = 0; step < kGroups; ++step) {
    const size_t group = (first + step) % kGroups;
    if (ours[group] == message.digests[group]) continue;
    if (keys >= kKeysPerExchange) {
      next_group_[from] = group;
      schedule_follow_up(turn, from);
      break;
    }
    auto slot = std::lower_bound(slots.begin(), slots.end(), group * kSlotsPerGroup);
    for (; slot != slots.end() && *slot / kSlotsPerGroup == group; ++slot) {
      if (!message.all && busy(*slot, turn.now)) continue;
      answer.digests.emplace_back(*slot, replica_.records.tree().digest(*slot));
      keys += replica_.records.tree().count({*slot, 0, 0});
    }
  }
  if (!answer.digests.empty()) {
    replica_.send(turn, from, {}, std::move(answer));
    handoff_.flush(turn, from);
  }
  compare(turn, from, message.busy);
}

struct MerkleSync::Answer {
  const Limits& limits;
  SyncBranches branches;
  SyncLeaves leaves;
  size_t items = 0;
  bool cut_short = false;
  bool full() const { return items >= limits.sync_items || branches.branches.size() >= limits.sync_branches; }
};

// Descends into a region of the Merkle tree on which the two nodes differ. Adds the digests of the region's children to
// `answer`, or the digests of its keys if there are few.
void MerkleSync::look_into(const Region& region, Answer& answer) const {
  const Tree& tree = replica_.records.tree();
  if (answer.full()) {
    answer.cut_short = true;
    return;
  }
  if (tree.count(region) > std::min(limits_.leaf_items, kMaxListedKeys) && region.depth < Region::kDeepest) {
    SyncBranches::Branch branch{region, {}};
    for (unsigned nibble = 0; nibble < 16; ++nibble) branch.digests[nibble] = tree.digest(region.child(nibble));
    answer.branches.branches.push_back(branch);
    return;
  }
  answer.leaves.leaves.push_back({region, tree.digests_of_keys(region)});
  answer.items += 1 + answer.leaves.leaves.back().items.size();
}

void MerkleSync::send(Turn& turn, NodeIndex to, Answer answer) {
  if (answer.branches.branches.empty() && answer.leaves.leaves.empty()) return;
  if (!answer.branches.branches.empty()) replica_.send(turn, to, {}, std::move(answer.branches));
  if (!answer.leaves.leaves.empty()) replica_.send(turn, to, {}, std::move(answer.leaves));
  handoff_.flush(turn, to);
  if (answer.cut_short) schedule_follow_up(turn, to);
}

// Schedules a follow-up exchange soon, for the differences that did not fit into the current exchange.
void MerkleSync::schedule_follow_up(Turn& turn, NodeIndex peer) {
  if (peer >= follow_up_due_.size() || follow_up_due_[peer]) return;
  follow_up_due_[peer] = true;
  replica_.timers.add(turn.now + kPause, {Timer::Kind::kReconcile, peer});
}

void MerkleSync::on_slots(Turn& turn, NodeIndex from, const SyncSlots& message) {
  compare(turn, from, message.digests);
}

void MerkleSync::compare(Turn& turn, NodeIndex from, const std::vector<std::pair<Slot, uint64_t>>& digests) {
  if (from >= resume_.size() || digests.empty()) return;
  // Resume where the last exchange was cut short, so that every slot gets its turn.
  const auto start = static_cast<size_t>(
      std::find_if(digests.begin(), digests.end(), [&](const auto& slot) { return slot.first >= resume_[from]; }) -
      digests.begin());
  Answer answer{limits_, {}, {}};
  for (size_t i = 0; i < digests.size(); ++i) {
    const auto& [slot, digest] = digests[(start + i) % digests.size()];
    if (replica_.records.tree().digest(slot) == digest) continue;
    if (answer.full()) resume_[from] = slot;
    look_into({slot, 0, 0}, answer);
    if (answer.cut_short) break;
  }
  if (!answer.cut_short) resume_[from] = 0;
  send(turn, from, std::move(answer));
}

void MerkleSync::on_branches(Turn& turn, NodeIndex from, const SyncBranches& message) {
  Answer answer{limits_, {}, {}};
  for (const SyncBranches::Branch& branch : message.branches) {
    if (branch.region.depth >= Region::kDeepest) continue;
    for (unsigned nibble = 0; nibble < 16; ++nibble) {
      const Region child = branch.region.child(nibble);
      if (replica_.records.tree().digest(child) != branch.digests[nibble]) look_into(child, answer);
    }
  }
  send(turn, from, std::move(answer));
}

void MerkleSync::on_leaves(Turn& turn, NodeIndex from, const SyncLeaves& message) {
  SyncWant want;
  size_t sent = 0;
  for (const SyncLeaves::Leaf& leaf : message.leaves) {
    replica_.records.tree().each(leaf.region, [&](const Tree::Item& item) {
      if (!std::ranges::binary_search(leaf.items, std::pair(item.hash, item.digest)))
        send_record(turn, from, item, sent);
      return true;
    });
    const auto ours = replica_.records.tree().digests_of_keys(leaf.region);
    for (const auto& their : leaf.items) {
      if (!std::binary_search(ours.begin(), ours.end(), their)) want.hashes.emplace_back(leaf.region.slot, their.first);
    }
  }
  if (!want.hashes.empty()) replica_.send(turn, from, {}, std::move(want));
  handoff_.flush(turn, from);
  if (sent >= limits_.sync_bytes) schedule_follow_up(turn, from);
}

void MerkleSync::on_want(Turn& turn, NodeIndex from, const SyncWant& message) {
  size_t sent = 0;
  for (const auto& wanted : message.hashes) {
    replica_.records.tree().each({wanted.first, Region::kDeepest, wanted.second}, [&](const Tree::Item& item) {
      send_record(turn, from, item, sent);
      return true;
    });
  }
  handoff_.flush(turn, from);
  if (sent >= limits_.sync_bytes) schedule_follow_up(turn, from);
}

void MerkleSync::send_record(Turn& turn, NodeIndex to, const Tree::Item& item, size_t& sent) {
  if (turn.now < supply_.until || sent >= limits_.sync_bytes) return;
  sent += item.bytes.size();
  handoff_.queue(to, item.key);
}

}  // namespace node
