// The checkers `cart` and `set`. Added items must be there at the end, removed items must be gone, and no read may show
// anything that was not added (cart_contents.h).
//
// Each addition has a unique tag. A removal surely deletes the additions whose tags it lists, and may delete others. In
// a set, an addition is not lost as long as its member is in the set, even if that is due to another addition.
//
// This file finds the anomalies and proves them. cart_exemptions.h says which of them the store's declaration allows,
// and cart_tally.h turns the counts into a result.
#include <algorithm>
#include <cassert>
#include <set>

#include "checkers/collections/cart_contents.h"
#include "checkers/collections/cart_exemptions.h"
#include "checkers/collections/cart_tally.h"
#include "checkers/collections/cart_words.h"
#include "checkers/collections/checks.h"
#include "checkers/replicas/replicas.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

// Compares the final reads of one key with its additions and removals.
class FinalCarts {
 public:
  FinalCarts(const CheckerInput& input, const Lag& lag, const KeyOperations& key, const CartHistory& cart,
             CartTally& tally)
      : input_(input), cart_(cart), removals_(lag, key, cart), allowed_(input, lag, key), tally_(tally) {
    for (const Operation* read : cart.reads()) {
      if (read->final()) finals_.emplace_back(*read, cart.collection());
    }
  }

  void check() {
    tally_.final_reads += std::ssize(finals_);
    if (finals_.empty()) return;
    for (const Addition& addition : cart_.additions()) {
      if (addition.operation->ok() && !addition.may_be_hidden()) check_kept(addition);
      if (addition.removed_by != nullptr) check_gone(addition);
    }
    if (cart_.collection() == Collection::kSet && !input_.promises.store.shows_ids) check_removed_members();
    // In a linearizable store, the checker `strong-set` tests every removal.
    if (input_.promises.one_object.status != Promise::Status::kPromised) count_untested_removals();
  }

 private:
  void check_kept(const Addition& addition);
  void check_gone(const Addition& addition);
  void check_removed_members();
  void count_untested_removals();
  Witness prove_loss(const Addition& addition, const std::vector<const Operation*>& missed) const;
  Witness prove_return(const Addition& addition, const Operation& read) const;
  Witness prove_return(const std::string& member, const SureRemoval& sure, const Operation& read) const;

  const CheckerInput& input_;
  const CartHistory& cart_;
  const MemberRemovals removals_;
  CartExemptions allowed_;
  CartTally& tally_;
  std::vector<ShownCart> finals_;
};

// An acknowledged addition that no removal can have deleted must be in every final read.
void FinalCarts::check_kept(const Addition& addition) {
  const Operation& add = *addition.operation;
  std::vector<const Operation*> missed;
  bool judged = false;
  for (const ShownCart& final : finals_) {
    if (allowed_.may_be_wiped(add, final.read())) continue;
    judged = true;
    if (!final.shows(addition)) missed.push_back(&final.read());
  }
  ++(judged ? tally_.judged : tally_.wiped);
  const Operation& read = missed.empty() ? finals_.back().read() : *missed.front();
  tally_.contested += judged && allowed_.has_rival(add, read);
  if (missed.empty()) return;

  const std::optional<Cause> cause = allowed_.why_lost(add, read);
  // A harness that was short of processor time may have read from some nodes before they had caught up.
  if (!cause && missed.size() < finals_.size() && input_.starved()) {
    ++tally_.in_doubt;
    return;
  }
  ++tally_.lost;
  if (tally_.first_lost.size() < kListed) tally_.first_lost.push_back(addition);
  if (cause) return tally_.exemptions.add(Anomaly::kLostAddition, add, read, *cause);
  tally_.violations.add([&] { return prove_loss(addition, missed); });
}

// An addition whose tag an acknowledged removal has listed must be in no final read.
void FinalCarts::check_gone(const Addition& addition) {
  const Operation &add = *addition.operation, &removal = *addition.removed_by;
  assert(removal.ok() && removal.key_number == add.key_number);
  const auto shown = std::ranges::find_if(finals_, [&](const ShownCart& final) {
    return final.has_tag(addition.tag) && !allowed_.may_be_wiped(removal, final.read());
  });
  if (shown == finals_.end()) return;
  ++tally_.returned;
  if (tally_.first_returned.size() < kListed) tally_.first_returned.push_back(addition);
  if (const std::optional<Cause> cause = allowed_.why_returned(add, removal, shown->read()))
    return tally_.exemptions.add(Anomaly::kReturnedItem, removal, shown->read(), *cause);
  tally_.violations.add([&] { return prove_return(addition, shown->read()); });
}

// The same for a store that lists no tags: a member must be gone if a removal has surely found it.
void FinalCarts::check_removed_members() {
  std::set<std::string_view> reported;
  for (const ShownCart& final : finals_) {
    const Operation& read = final.read();
    for (const Value& entry : read.result().list()) {
      const std::string& member = item_of(entry).string();
      const std::optional<SureRemoval> sure = removals_.last_before(member, read);
      if (!sure || allowed_.may_be_wiped(*sure, read) || !reported.insert(member).second) continue;
      ++tally_.returned;
      if (const std::optional<Cause> cause = allowed_.why_returned(*sure->first_write, *sure->removal, read)) {
        tally_.exemptions.add(Anomaly::kReturnedItem, *sure->removal, read, *cause);
      } else {
        tally_.violations.add([&] { return prove_return(member, *sure, read); });
      }
    }
  }
}

// Counts the acknowledged removals that could have been undone without a violation. A removal that had nothing to find
// is left out. If reads may be stale, only final reads are sure to be checked, so no later addition may hide the
// result.
void FinalCarts::count_untested_removals() {
  const Operation& read = finals_.back().read();
  std::set<const Operation*> untested;
  for (const Addition& addition : cart_.additions()) {
    const Operation* removal = addition.removed_by;
    if (removal != nullptr &&
        (allowed_.may_be_wiped(*removal, read) || allowed_.why_returned(*addition.operation, *removal, read)))
      untested.insert(removal);
  }
  for (const Operation* removal : cart_.silent_removals()) {
    if (cart_.first_attempt(item_of(removal->argument()).string()) > removal->returned) continue;
    const std::optional<SureRemoval> sure = removals_.sure(*removal, removal->strict ? removal->returned : kNever);
    const bool is_checked = sure && (!input_.promises.store.shows_ids || sure->proof == SureRemoval::Proof::kFresh);
    if (!is_checked || allowed_.may_be_wiped(*sure, read) || allowed_.why_returned(*sure->first_write, *removal, read))
      untested.insert(removal);
  }
  tally_.untested_removals += std::ssize(untested);
}

Witness FinalCarts::prove_loss(const Addition& addition, const std::vector<const Operation*>& missed) const {
  const Operation &add = *addition.operation, &read = *missed.front();
  std::vector<std::string> nodes;
  nodes.reserve(missed.size());
  for (const Operation* each : missed) nodes.push_back(each->node());
  Text missing = missed.size() == finals_.size()
                     ? "neither {B} nor any other final read shows {A}'s addition"
                     : Text("the final reads through {} do not show {A}'s addition", join(nodes));
  if (has_item(read, addition.item))
    missing += Text(": the {} in {B} has only the tags of other additions", addition.item);
  const Text not_removed = cart_.removals_of(addition.item) == 0
                               ? Text("no client removed {}", addition.item)
                               : Text("no client that removed {} had seen {A}, so {A} must survive", addition.item);
  return prove(Anomaly::kLostAddition, {&add, {&read, describe_read_of(addition.item, read)}},
               Text("{A} returned before {B} began, and {}.\nYet {}.{}{}", not_removed, missing,
                    allowed_.merges().no_cause_of_loss(), where_held(input_.history, add.key(), addition.tag)));
}

Witness FinalCarts::prove_return(const Addition& addition, const Operation& read) const {
  return prove(Anomaly::kReturnedItem,
               {addition.operation, addition.removed_by, {&read, describe_read_of(addition.item, read)}},
               Text("{B} removed {A}'s tag {}, and returned before {C} began.\nYet {C} still shows the tag {}.{}",
                    addition.tag, addition.tag, allowed_.merges().no_cause_of_return()));
}

Witness FinalCarts::prove_return(const std::string& member, const SureRemoval& sure, const Operation& read) const {
  const Operation* checkpoint = sure.checkpoint;
  return prove(Anomaly::kLostRemoval,
               {sure.last_write,
                sure.removal,
                {&read, describe_read_of(member, read)},
                {checkpoint, checkpoint == nullptr ? "" : describe_read_of(member, *checkpoint)}},
               Text("{}\n{} returned before {C} began.\nYet {C} shows {}.{}", sure.why(member),
                    letter(checkpoint == nullptr ? 1 : 3), member, allowed_.merges().no_cause_of_return()));
}

Result check_carts_as(const std::string& checker, const CheckerInput& input) {
  const Lag lag(input);
  const Collection collection = collection_of(input.history.test);
  CartTally tally;
  ProgressMeter progress(input.options, checker, input.operations.all().size());
  for (const KeyOperations& key : input.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const CartHistory cart(key, collection);
    tally.reads += std::ssize(cart.reads());
    tally.any_shown |=
        std::ranges::any_of(cart.reads(), [](const Operation* read) { return !read->result().list().empty(); });
    tally.acknowledged +=
        std::ranges::count_if(cart.additions(), [](const Addition& each) { return each.operation->ok(); });
    tally.removals += cart.acknowledged_removals();
    check_contents_of_reads(cart, tally.wrong_contents);
    FinalCarts(input, lag, key, cart, tally).check();
  }
  return result_of_carts(checker, input, std::move(tally));
}

}  // namespace

Result check_cart(const CheckerInput& input) { return check_carts_as("cart", input); }

Result check_set(const CheckerInput& input) {
  const std::vector<Operation>& all = input.operations.all();
  const bool tagged =
      std::any_of(all.begin(), all.end(), [](const Operation& each) { return !item_of(each.argument()).is_null(); });
  return tagged || !input.history.test.workload.empty() ? check_carts_as("set", input) : check_last_read(input);
}

}  // namespace checkers
