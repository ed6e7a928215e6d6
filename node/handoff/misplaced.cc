#include "node/handoff/misplaced.h"

#include <algorithm>
#include <cassert>

namespace node {

void MisplacedRecords::tick(Turn& turn) {
  constexpr size_t kMaxSlots = 256, kErasedPerTick = 4096;
  if (replica_.table().epoch == 0) return;
  if (!replica_.member()) return replica_.forget(turn, kErasedPerTick);
  if (replica_.hooks.keeps_misplaced()) return;
  if (!asked_.empty() && turn.now - asked_at_ <= replica_.options().request_timeout) return;
  // Overdue answers may be long, and still on their way over a slow link. So the next question is a short one.
  const size_t max_slots = asked_.empty() ? kMaxSlots : 1;
  asked_.clear();
  asked_at_ = turn.now;
  std::map<NodeIndex, MisplacedHeld> questions;
  for (const Slot slot : replica_.misplaced_slots()) {
    const std::vector<NodeIndex> homes = replica_.remaining_homes(slot);
    if (homes.empty() || !std::ranges::all_of(homes, [&](NodeIndex home) { return replica_.up(home, turn.now); }))
      continue;
    asked_[slot] = {tree().digest(slot), homes};
    for (const NodeIndex home : homes) questions[home].slots.emplace_back(slot, tree().digest(slot));
    if (asked_.size() == max_slots) break;
  }
  if (replica_.hooks.drops_early(asked_, [&](Slot slot) { drop(turn, slot); })) return;
  for (auto& [home, question] : questions) replica_.send(turn, home, {}, std::move(question));
}

void MisplacedRecords::on_held(Turn& turn, NodeIndex from, const MisplacedHeld& message) {
  MisplacedKnown answer;
  for (const auto& [slot, digest] : message.slots) {
    if (tree().digest(slot) == digest) {
      answer.same.push_back(slot);
    } else {
      answer.others.push_back({{slot, 0, 0}, tree().digests_of_keys({slot, 0, 0})});
    }
  }
  replica_.send(turn, from, {}, std::move(answer));
}

void MisplacedRecords::on_known(Turn& turn, NodeIndex from, const MisplacedKnown& message) {
  for (const Slot slot : message.same) on_answer(turn, from, slot, nullptr);
  for (const SyncLeaves::Leaf& leaf : message.others) on_answer(turn, from, leaf.region.slot, &leaf);
}

void MisplacedRecords::on_answer(Turn& turn, NodeIndex home, Slot slot, const SyncLeaves::Leaf* theirs) {
  const auto question = asked_.find(slot);
  if (question == asked_.end() || std::erase(question->second.waiting, home) == 0) return;
  tree().each({slot, 0, 0}, [&](const Tree::Item& item) {
    const bool lacks =
        theirs != nullptr && !std::ranges::binary_search(theirs->items, std::pair(item.hash, item.digest));
    if (lacks) replica_.pass_on(turn, home, std::string(item.key), item.bytes);
    return true;
  });
  if (!question->second.waiting.empty()) return;
  // The answers do not cover writes that came after the question. A slot that has any is asked about again.
  if (tree().digest(slot) == question->second.digest) drop(turn, slot);
  asked_.erase(slot);
}

void MisplacedRecords::drop(Turn& turn, Slot slot) {
  assert(!replica_.is_home(slot, replica_.self()) && "a home never drops its slot");
  // A routing table that is being written to disk may make this node an owner of the slot again. The node would then
  // serve records that are about to be erased.
  if (replica_.awaits_table()) return;
  tree().each({slot, 0, 0}, [&](const Tree::Item& item) {
    const std::string key(item.key);
    if (replica_.records.unchanged_since(key, item.digest)) replica_.drop(turn, key);  // not if a write is pending
    return true;
  });
}

}  // namespace node
