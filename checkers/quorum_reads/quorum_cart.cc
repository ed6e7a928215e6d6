// Checks the quorum reads of carts and sets. "Strict" means that an operation used a strict quorum, not a sloppy one.
// - A strict read must show every addition that was acknowledged before the read began, unless a removal may have
//   deleted that addition.
// - A strict read must not show an addition if a removal listed its tag and was acknowledged before the read began.
//
// A strict removal without a causal context first reads the item's additions, so it is also checked as a read of that
// item. If its reply lists the additions that it found, that list is checked. For sets, the reply has no such list. The
// check is then that later reads do not show the additions that the removal should have found.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <unordered_set>

#include "checkers/collections/cart_history.h"
#include "checkers/collections/member_removals.h"
#include "checkers/collections/merges.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/quorum_reads/quorum_reads.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

class CartReads {
 public:
  CartReads(const CheckerInput& input, const KeyOperations& key, const CartHistory& cart, QuorumTally& tally)
      : input_(input),
        cart_(cart),
        merges_(tally.lag, key),
        removals_(tally.lag, key, cart),
        tally_(tally),
        promised_(!input.promises.store.merges_by_time()),
        removals_promised_(input.promises.returned_items.status == Promise::Status::kPromised),
        last_shown_to_(cart.additions().size()) {
    for (const Addition& addition : cart.additions()) {
      tags_.push_back(place_of(cart.find(addition.tag)));
      if (!addition.operation->ok()) continue;
      by_return_.push_back(&addition);
      if (promised_) overlapping_.add(*addition.operation);
    }
    std::sort(by_return_.begin(), by_return_.end(),
              [](const Addition* a, const Addition* b) { return a->operation->returned < b->operation->returned; });
  }

  void judge();

 private:
  void judge(const Operation& observer);
  size_t place_of(const Addition* addition) const { return static_cast<size_t>(addition - cart_.additions().data()); }
  const Addition* note_shown(const Operation& observer, std::string_view tag);
  void judge_shown(const Operation& read, std::string_view tag, Missed& missed);
  void judge_shown_item(const Operation& read, std::string_view item);
  bool meets(const Operation& read, const Operation& write) const {
    return tally_.overlap(read, write) || (!read.final() && !tally_.lag.behind(write, read));
  }
  bool exempts(const Operation& read, const Operation& write, const Operation* removed);
  void report(const Operation& observer, const Addition& addition, const Missed& missed);

  const CheckerInput& input_;
  const CartHistory& cart_;
  Merges merges_;
  const MemberRemovals removals_;
  QuorumTally& tally_;
  const bool promised_;
  const bool removals_promised_;
  // Per addition, the position of the first addition with the same tag.
  std::vector<size_t> tags_;
  // For each tag, the last read or removal whose reply listed the tag. It is indexed by the positions stored in
  // `tags_`.
  std::vector<const Operation*> last_shown_to_;
  OverlappingWrites overlapping_{tally_.overlap};
  std::vector<const Addition*> by_return_;
  // The additions that the current read may be required to show. Each was acknowledged before the read began, and no
  // removal could have deleted it by that time.
  std::vector<const Addition*> live_;
  // The first write that the current read may have missed.
  std::optional<std::pair<const Operation*, Cause>> exempted_;
};

void CartReads::judge() {
  std::vector<const Operation*> observers = cart_.reads();
  observers.insert(observers.end(), cart_.looking_removals().begin(), cart_.looking_removals().end());
  std::sort(observers.begin(), observers.end(),
            [](const Operation* a, const Operation* b) { return a->invoked < b->invoked; });
  size_t next = 0;
  for (const Operation* observer : observers) {
    for (; next < by_return_.size() && by_return_[next]->operation->returned < observer->invoked; ++next)
      live_.push_back(by_return_[next]);
    live_.erase(std::remove_if(live_.begin(), live_.end(),
                               [&](const Addition* addition) { return addition->hidden_from < observer->invoked; }),
                live_.end());
    judge(*observer);
  }
}

void CartReads::judge(const Operation& observer) {
  const bool is_read = observer.is(Op::kRead);
  std::unordered_set<std::string_view> items;
  Missed missed;
  exempted_.reset();
  tally_.judged += overlapping_.before(observer);
  if (is_read) {
    tally_.note_answered(observer);
    for (const Value& entry : observer.result().list()) {
      const std::string& item = item_of(entry).string();
      for_each_tag(entry, [&](std::string_view tag, int64_t /*quantity*/) { judge_shown(observer, tag, missed); });
      if (cart_.collection() == Collection::kSet || entry["tags"].is_null()) items.insert(item);
      judge_shown_item(observer, item);
    }
  } else {
    for (const Value& tag : observer.result()["removed"].list()) note_shown(observer, tag.string());
  }
  const std::string_view item = item_of(observer.argument()).string();
  const Addition* must_show = nullptr;
  for (const Addition* addition : live_) {
    if (addition->hidden_from <= observer.returned || last_shown_to_[tags_[place_of(addition)]] == &observer) continue;
    if (items.count(addition->item) > 0) continue;
    if (!is_read && addition->item != item) continue;
    const Operation& add = *addition->operation;
    if (input_.lost_disks.excuse(add, observer.end())) {
      ++tally_.excused;
      continue;
    }
    const bool judged = (promised_ && tally_.overlap(observer, add)) ||
                        (is_read && must_show == nullptr && !exempts(observer, add, nullptr));
    missed.add(add, judged);
    if (missed.must_show == &add) must_show = addition;
  }
  if (is_read && missed.versions > 0) tally_.note_stale(observer, missed);
  if (must_show != nullptr) {
    report(observer, *must_show, missed);
  } else if (exempted_) {
    tally_.exemptions.add(Anomaly::kStaleRead, *exempted_->first, observer, exempted_->second);
  }
}

// True if `read` may miss `write`, because its replica can have been behind, or the declared merge can have undone the
// write. For a removal, `removed` is the addition that the read shows. The checkers `cart` and `set` judge final reads.
bool CartReads::exempts(const Operation& read, const Operation& write, const Operation* removed) {
  if (read.final()) return true;
  std::optional<Cause> cause;
  if (!tally_.overlap(read, write)) cause = tally_.lag.behind(write, read);
  if (!cause || cause->kind == Cause::kBusyMachine) {
    const auto merged =
        removed != nullptr ? merges_.why_returned(*removed, write, read) : merges_.why_lost(write, read);
    if (merged) cause = merged;
  }
  if (cause && (!exempted_ || cause->is_doubtful())) exempted_.emplace(&write, *cause);
  return cause.has_value();
}

void CartReads::report(const Operation& observer, const Addition& addition, const Missed& missed) {
  assert(addition.operation->ok() && addition.operation->returned < observer.invoked);
  tally_.findings.add([&] {
    const Operation& add = *addition.operation;
    const std::string more =
        missed.versions > 1
            ? fmt::format(" ({} acknowledged additions and removals are missed in all)", missed.versions)
            : "";
    return prove(Anomaly::kStaleRead, {&add, &observer},
                 Text("{}{A} returned before {B} began, and no removal that could have undone {A} had begun when {B} "
                      "returned.\nSo {B} had to see {A}, because {}.\nYet {B} does not show {A}'s addition{}.{}",
                      observer.is(Op::kRead) ? "" : "A removal first reads what is there.\n",
                      why_read_must_see(observer, add, tally_), more, merges_.no_cause_of_loss()));
  });
}

const Addition* CartReads::note_shown(const Operation& observer, std::string_view tag) {
  const Addition* addition = cart_.find(tag);
  if (addition != nullptr) last_shown_to_[place_of(addition)] = &observer;
  return addition;
}

// Reports a tag that `read` shows although the tag's removal was acknowledged before `read` began.
void CartReads::judge_shown(const Operation& read, std::string_view tag, Missed& missed) {
  const Addition* addition = note_shown(read, tag);
  if (addition == nullptr || addition->removed_by == nullptr) return;
  if (began_after(*addition->operation, read)) return;  // not a stale read; the checker `cart` reports this case
  const Operation& removal = *addition->removed_by;
  if (removal.returned >= read.invoked || input_.lost_disks.excuse(removal, read.end())) return;
  missed.add(removal, false);
  const bool judged = removals_promised_ && tally_.overlap(read, removal);
  if (!judged && exempts(read, removal, addition->operation)) return;
  tally_.findings.add([&] {
    return prove(Anomaly::kStaleRead, {addition->operation, &removal, &read},
                 Text("{B} removed {A}'s addition (tag {}), and returned before {C} began.\nSo {C} had to see the "
                      "removal, because {}.\nYet {C} still shows the tag {}.{}",
                      tag, why_read_must_see(read, removal, tally_), tag, merges_.no_cause_of_return()));
  });
}

// Reports a violation if `read` shows `item` although an earlier removal has surely taken out every addition of it.
void CartReads::judge_shown_item(const Operation& read, std::string_view item) {
  const std::optional<SureRemoval> sure = removals_.last_before(item, read);
  if (!sure) return;
  const Operation& removal = *sure->removal;
  if (!meets(read, removal) || (sure->proof != SureRemoval::Proof::kCheckpoint && cart_.beside_another(removal)))
    return;
  if (tally_.lag.forgotten(*sure->first_write, read) || input_.lost_disks.excuse(removal, read.end())) return;
  if (!removals_promised_ && exempts(read, removal, sure->first_write)) return;
  tally_.findings.add([&] {
    return prove(
        Anomaly::kStaleRead, {sure->last_write, &removal, &read, sure->checkpoint},
        Text("{}\n{B} returned before {C} began, so {C} had to see the removal, because {}.\nYet {C} shows {}.{}",
             sure->why(item), why_read_must_see(read, removal, tally_), item, merges_.no_cause_of_return()));
  });
}

}  // namespace

void judge_cart_reads(const CheckerInput& input, QuorumTally& tally) {
  ProgressMeter progress(input.options, "quorum-reads", input.operations.all().size());
  for (const KeyOperations& key : input.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const CartHistory cart(key, collection_of(input.history.test));
    CartReads(input, key, cart, tally).judge();
  }
}

}  // namespace checkers
