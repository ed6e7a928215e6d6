#include "node/antientropy/reaper.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace node {

bool is_tombstone(std::string_view bytes) {
  // A quick test before decoding: an encoded tombstone ends in three zero bytes. An encoded set can end that way too.
  if (!bytes.ends_with(std::string_view("\0\0\0", 3))) return false;
  Record record;
  return Record::decode(bytes, record) && record.siblings.empty() && record.tallies.empty() && record.linear.empty();
}

void Reaper::tick(Turn& turn) {
  constexpr size_t kMaxRipe = 65'536;
  if (replica_.hooks.takes_over_reaping()) return;
  if (turn.now >= round_.ends) round_ = Round{};
  unsigned slots = kSlots / 16;
  bool all_up = everybody_is_up(turn.now);
  Duration min_age = replica_.options().reap_after;
  replica_.hooks.reap_early(slots, all_up, min_age);
  const Tree& tree = replica_.records.tree();
  for (unsigned i = tree.next_filled(next_slot_); i < next_slot_ + slots; i = tree.next_filled(i + 1)) {
    const auto slot = static_cast<Slot>(i);
    if (first_home(slot) && scans_[slot].digest != tree.digest(slot)) scan(slot, turn.now, Instant::min());
  }
  next_slot_ = (next_slot_ + slots) % kSlots;
  if (!all_up) return ripe_.clear();
  if (ripe_.empty() && round_.tombstones.empty()) {
    const Instant due = turn.now - min_age;
    for (const auto& [slot, latest] : scans_) {
      if (latest.oldest <= due && ripe_.size() < kMaxRipe && first_home(slot)) scan(slot, turn.now, due);
    }
  }
  begin_round(turn);
}

bool Reaper::first_home(Slot slot) const {
  const Placement& placement = replica_.layout().at(slot);
  return !placement.changes_hands() && !placement.preference_list.empty() &&
         placement.preference_list[0] == replica_.self();
}

void Reaper::scan(Slot slot, Instant now, Instant due) {
  const Tree& tree = replica_.records.tree();
  Scan& latest = scans_[slot];
  const auto before = std::exchange(latest, {tree.digest(slot), {}}).found;
  tree.each({slot, 0, 0}, [&](const Tree::Item& item) {
    if (!is_tombstone(item.bytes)) return true;
    const auto known = std::ranges::lower_bound(before, std::pair(item.digest, Instant::min()));
    const Instant since = known != before.end() && known->first == item.digest ? known->second : now;
    latest.found.emplace_back(item.digest, since);
    latest.oldest = std::min(latest.oldest, since);
    if (since <= due) ripe_.emplace_back(item.key, item.digest);
    return true;
  });
  std::ranges::sort(latest.found);
}

void Reaper::begin_round(Turn& turn) {
  if (!round_.tombstones.empty() || replica_.table().in_transition()) return;
  for (; !ripe_.empty() && round_.tombstones.size() < replica_.options().limits.reaped_at_once; ripe_.pop_back()) {
    if (agrees(ripe_.back().first, ripe_.back().second)) round_.tombstones.push_back(std::move(ripe_.back()));
  }
  if (round_.tombstones.empty()) return;
  note(turn);
  round_.id = replica_.new_request();
  round_.ends = turn.now + replica_.options().request_timeout;
  std::vector<NodeIndex> voters = replica_.others();
  replica_.hooks.ask_nobody(voters);
  round_.missing = {voters.begin(), voters.end()};
  replica_.send(turn, voters, round_.id, ReapAsk{round_.tombstones});
  if (voters.empty()) finish_round(turn);
}

// Advances Replica::forgotten_ms, the time before which tombstones may no longer exist. Call this before erasing
// tombstones. The new value includes a margin, which allows for clock skew and avoids a disk write on every call.
void Reaper::note(Turn& turn) {
  const auto after = std::chrono::duration_cast<std::chrono::milliseconds>(replica_.options().reap_after).count();
  const int64_t made = std::max<int64_t>(turn.wall_ms() - after + after / 16, 0);
  if (static_cast<uint64_t>(made) <= replica_.forgotten_ms) return;
  replica_.forget_until(turn, static_cast<uint64_t>(made + after / 16));
}

void Reaper::on_ask(Turn& turn, NodeIndex from, const RequestId& id, const ReapAsk& message) {
  ReapAgree agree;
  for (const auto& [key, digest] : message.tombstones) {
    if (agrees(key, digest)) agree.tombstones.emplace_back(key, digest);
  }
  if (!agree.tombstones.empty()) note(turn);
  replica_.send(turn, from, id, std::move(agree));
}

void Reaper::on_agree(Turn& turn, NodeIndex from, const RequestId& id, const ReapAgree& message) {
  if (!(id == round_.id) || round_.missing.erase(from) == 0) return;
  const std::set agreed(message.tombstones.begin(), message.tombstones.end());
  std::erase_if(round_.tombstones, [&](const auto& tombstone) { return !agreed.contains(tombstone); });
  if (round_.missing.empty()) finish_round(turn);
}

void Reaper::finish_round(Turn& turn) {
  assert(round_.missing.empty() && "a tombstone is erased only after every asked member has answered");
  std::map<NodeIndex, Reap> by_home;
  for (const auto& tomb : round_.tombstones) {
    const Placement& placement = replica_.layout().at(slot_of_storage_key(tomb.first));
    for (size_t i = 0; i < placement.homes; ++i) by_home[placement.preference_list[i]].tombstones.push_back(tomb);
  }
  for (const auto& [home, reap] : by_home) {
    if (home == replica_.self()) {
      on_reap(turn, reap);
    } else {
      replica_.send(turn, home, round_.id, reap);
    }
  }
  round_ = Round{};
  // Rounds follow each other at once while there is more to erase, or one client could delete faster.
  if (!ripe_.empty()) replica_.timers.add(turn.now + std::chrono::milliseconds(1), {Timer::Kind::kReapMore});
}

void Reaper::on_reap(Turn& turn, const Reap& message) {
  for (const auto& [key, digest] : message.tombstones) {
    if (key.size() > 2 && replica_.records.unchanged_since(key, digest)) replica_.reap(turn, key);
  }
}

bool Reaper::agrees(const std::string& key, uint64_t digest) const {
  if (key.size() <= 2 || slot_of_storage_key(key) >= kSlots || replica_.keeps_hint_of(key)) return false;
  if (replica_.is_home(slot_of_storage_key(key), replica_.self())) {
    return replica_.guard.complete && replica_.records.unchanged_since(key, digest);
  }
  return replica_.records.latest(key).empty();
}

bool Reaper::everybody_is_up(Instant now) const {
  return !replica_.table().in_transition() &&
         std::ranges::all_of(replica_.others(), [&](NodeIndex node) { return replica_.up(node, now); });
}

}  // namespace node
