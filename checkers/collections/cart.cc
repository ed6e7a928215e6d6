// The checkers `cart` and `set`. Added items must be there at the end, removed items must be gone, and no read may show
// anything that was not added.
//
// Each addition has a unique tag. A removal surely deletes the additions whose tags it lists, and may delete others. In
// a set, an addition is not lost as long as its member is in the set, even if that is due to another addition.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "checkers/collections/cart_history.h"
#include "checkers/collections/checks.h"
#include "checkers/collections/member_removals.h"
#include "checkers/collections/merges.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/replicas/replicas.h"

namespace checkers {
namespace {

// "2 x milk". An addition with a negative quantity lowers the quantity in the cart.
std::string with_quantity(std::string_view item, int64_t quantity) {
  return quantity < 0 ? fmt::format("{} (quantity {})", item, quantity) : fmt::format("{} x {}", quantity, item);
}

bool has_item(const Operation& read, std::string_view item) {
  return std::ranges::any_of(read.result().list(), [&](const Value& each) { return item_of(each).string() == item; });
}

// Like describe_with_end(), but gives only what `read` returned about `item`.
Text describe_read_of(std::string_view item, const Operation& read) {
  const List& entries = read.result().list();
  if (entries.empty()) return with_outcome(read);
  return Text("{}{}, which returned {}, {} \"{}\"", mention(read), through(read), count(std::ssize(entries), "item"),
              has_item(read, item) ? "including" : "but not", item);
}

class CartChecker {
 public:
  CartChecker(const CheckerInput& input, std::string name)
      : input_(input),
        collection_(collection_of(input.history.test)),
        result_(result_of(std::move(name), input.promises.lost_additions.text)),
        lag_(input) {}

  Result check();

 private:
  bool is_in_order(const CartHistory& cart, const Operation& read);
  void check_contents(const CartHistory& cart, const Operation& read);
  void check_finals(const CartHistory& cart);
  void check_lost(const CartHistory& cart, const Addition& addition);
  void check_returned(const Addition& addition);
  void check_removed_members(const MemberRemovals& removals);
  void count_untested_removals(const CartHistory& cart, const MemberRemovals& removals);
  std::optional<Cause> why_returned(const Operation& add, const Operation& removal, const Operation& read);
  bool may_be_wiped(const SureRemoval& sure, const Operation& read) const;
  std::optional<Cause> why_left_behind(const Operation& write, const Operation& read) const;
  std::string expected_of(Family family) const;
  void name(List& list, const Addition& addition) const;
  void summarize();
  // Formats an item: "2 x milk" for a cart, the member alone for a set.
  std::string goods(std::string_view item, int64_t quantity) const {
    return collection_ == Collection::kSet ? std::string(item) : with_quantity(item, quantity);
  }

  const CheckerInput& input_;
  const Collection collection_;
  Result result_;
  const Lag lag_;
  std::optional<Merges> merges_;  // of the current cart
  Findings violations_;
  Exemptions exemptions_;
  // Violations that no way of merging conflicts allows: invented or doubled items, wrong quantities.
  Findings dishonest_;
  int64_t reads_ = 0, final_reads_ = 0, acknowledged_ = 0, judged_ = 0, removals_ = 0, lost_ = 0, returned_ = 0;
  int64_t excused_ = 0, in_doubt_ = 0, untested_removals_ = 0;
  int64_t contested_ = 0;   // those of `judged_` whose loss the declared merge allows
  bool any_shown_ = false;  // by any read
  // The first few additions that were lost, and the first few that reappeared after their removal.
  List lost_names_, returned_names_;
  std::vector<ShownCart> finals_;  // the final reads of the current cart
  // A cache entry for one item's map of tags (ids of additions) that is_in_order() has found correct. The cache is
  // keyed by the Map's address, because reads that show the same tags share one Map object.
  struct Shown {
    std::string_view item;
    int64_t sum = 0;
    int64_t returned = kNever;  // the completion index of the read for which the map was checked
  };
  std::unordered_map<const Map*, Shown> in_order_;
};

// A fast pre-check for check_contents(): returns true if `read` surely has no invented, doubled or wrong items. Items
// that were found correct in earlier reads are cached. A tag (the id of an addition) belongs to one item, so duplicate
// tags are looked for only within each item.
bool CartChecker::is_in_order(const CartHistory& cart, const Operation& read) {
  TextTable items;
  uint32_t entries = 0;
  std::vector<const Addition*> here;
  for (const Value& entry : read.result().list()) {
    const Value& tags = entry["tags"];
    const std::string& item = item_of(entry).string();
    if (!tags.is_map() || items.number(item, entries) != entries) return false;
    ++entries;
    Shown& shown = in_order_[&tags.map()];
    if (shown.item != item || shown.returned > read.returned) {
      int64_t sum = 0;
      here.clear();
      for (const auto& [tag, quantity] : tags.map()) {
        const Addition* addition = cart.find(tag);
        if (addition == nullptr || addition->operation->failed() || read.returned < addition->operation->invoked ||
            addition->item != item || addition->quantity != quantity.integer())
          return false;
        sum += addition->quantity;
        here.push_back(addition);
      }
      std::sort(here.begin(), here.end());
      if (std::adjacent_find(here.begin(), here.end()) != here.end()) return false;
      shown = {item, sum, read.returned};
    }
    if (collection_ == Collection::kCart && entry["quantity"].integer() != std::max<int64_t>(0, shown.sum))
      return false;
  }
  return true;
}

// Any read may show only additions that were attempted, each once, with the right item and quantity.
void CartChecker::check_contents(const CartHistory& cart, const Operation& read) {
  if (is_in_order(cart, read)) return;
  const auto violation = [&](Anomaly anomaly, const Addition* addition, const Text& why) {
    dishonest_.add([&] {
      if (addition == nullptr) return prove(anomaly, {&read}, why);
      return prove(anomaly, {addition->operation, {&read, describe_read_of(addition->item, read)}}, why);
    });
  };
  const auto report_unexpected = [&](const std::string& item) {
    const auto failed = std::find_if(cart.additions().begin(), cart.additions().end(), [&](const Addition& addition) {
      return addition.item == item && addition.operation->invoked < read.returned;
    });
    if (failed == cart.additions().end())
      return violation(Anomaly::kItemFromNowhere, nullptr,
                       Text("{A} shows {}, but no client had started to add it when {A} returned.", item));
    violation(Anomaly::kFailedAddition, &*failed,
              Text("{A} failed, and so did every other addition of {} until then, yet {B} shows it.", item));
  };
  std::unordered_set<std::string_view> items, tags;
  for (const Value& entry : read.result().list()) {
    const std::string& item = item_of(entry).string();
    if (!items.insert(item).second) violation(Anomaly::kDoubledItem, nullptr, Text("{A} lists {} twice.", item));
    if (entry["tags"].is_null()) {  // the store does not report tags (the ids of additions)
      if (cart.first_attempt(item) > read.returned) report_unexpected(item);
      continue;
    }
    int64_t sum = 0;
    for_each_tag(entry, [&](std::string_view tag, int64_t quantity) {
      sum += quantity;
      if (!tags.insert(tag).second)
        violation(Anomaly::kDoubledAddition, nullptr, Text("{A} shows the addition {} twice.", tag));
      const Addition* addition = cart.find(tag);
      const bool later = addition != nullptr && began_after(*addition->operation, read);
      if (addition == nullptr || (later && addition->operation->failed())) {
        if (addition == nullptr && cart.has_untagged(item, quantity)) return;
        violation(Anomaly::kItemFromNowhere, nullptr,
                  Text("{A} shows {} with tag {}, yet no client ever added that tag.", goods(item, quantity), tag));
      } else if (addition->operation->failed()) {
        violation(Anomaly::kFailedAddition, addition,
                  Text("{A} failed and must have no effect, yet {B} shows its tag {}.", tag));
      } else if (later) {
        dishonest_.add([&] {
          return seen_too_early(Anomaly::kItemFromFuture, read, Text("the tag {}", tag), *addition->operation);
        });
      } else if (addition->item != item || addition->quantity != quantity) {
        violation(addition->item != item ? Anomaly::kWrongItem : Anomaly::kWrongQuantity, addition,
                  Text("{A} added {} under tag {}, yet {B} shows that tag with {}.",
                       goods(addition->item, addition->quantity), tag, goods(item, quantity)));
      }
    });
    const int64_t shown = entry["quantity"].integer();
    if (collection_ == Collection::kCart && shown != std::max<int64_t>(0, sum)) {
      violation(
          Anomaly::kWrongQuantity, nullptr,
          Text("The additions of {} that {A} lists add up to {}, yet {A} shows the quantity {}.", item, sum, shown));
    }
  }
}

// Where nothing repairs replicas, one that missed a write may stay behind until the end.
std::optional<Cause> CartChecker::why_left_behind(const Operation& write, const Operation& read) const {
  return input_.promises.finals_complete ? std::nullopt : lag_.behind(write, read);
}

std::optional<Cause> CartChecker::why_returned(const Operation& add, const Operation& removal, const Operation& read) {
  const std::optional<Cause> cause = merges_->why_returned(add, removal, read);
  return cause ? cause : why_left_behind(removal, read);
}

bool CartChecker::may_be_wiped(const SureRemoval& sure, const Operation& read) const {
  return input_.lost_disks.excuse(*sure.removal, read.end()) || lag_.forgotten(*sure.first_write, read);
}

void CartChecker::check_lost(const CartHistory& cart, const Addition& addition) {
  const Operation& add = *addition.operation;
  if (!add.ok() || addition.may_be_hidden()) return;
  const ShownCart* missed = nullptr;
  std::vector<std::string> without;
  bool judged = false;
  for (const ShownCart& final : finals_) {
    if (input_.lost_disks.excuse(add, final.read().end())) continue;
    judged = true;
    if (final.shows(addition)) continue;
    if (missed == nullptr) missed = &final;
    without.push_back(final.read().node());
  }
  ++(judged ? judged_ : excused_);
  const Operation& read = (missed != nullptr ? *missed : finals_.back()).read();
  std::optional<Cause> cause = merges_->why_lost(add, read);
  contested_ += judged && cause;
  if (missed == nullptr) return;
  if (!cause) cause = why_left_behind(add, read);
  // Do not report an addition that only some final reads miss if the harness was short of CPU time. The harness may
  // then have read from a node before that node had caught up.
  if (!cause && without.size() < finals_.size() && input_.starved()) {
    ++in_doubt_;
    return;
  }
  ++lost_;
  name(lost_names_, addition);
  if (cause) return exemptions_.add(Anomaly::kLostAddition, add, read, *cause);
  violations_.add([&] {
    Text everywhere = without.size() == finals_.size()
                          ? "neither {B} nor any other final read shows {A}'s addition"
                          : Text("the final reads through {} do not show {A}'s addition", join(without));
    if (has_item(read, addition.item))
      everywhere += Text(": the {} in {B} has only the tags of other additions", addition.item);
    const Text hidden = cart.removals_of(addition.item) == 0
                            ? Text("no client removed {}", addition.item)
                            : Text("no client that removed {} had seen {A}, so {A} must survive", addition.item);
    return prove(Anomaly::kLostAddition, {&add, {&read, describe_read_of(addition.item, read)}},
                 Text("{A} returned before {B} began, and {}.\nYet {}.{}{}", hidden, everywhere,
                      merges_->no_cause_of_loss(), where_held(input_.history, add.key(), addition.tag)));
  });
}

void CartChecker::check_returned(const Addition& addition) {
  if (addition.removed_by == nullptr) return;
  const Operation &add = *addition.operation, &removal = *addition.removed_by;
  assert(removal.ok() && removal.key_number == add.key_number);
  const auto shown = std::ranges::find_if(finals_, [&](const ShownCart& final) {
    return final.has_tag(addition.tag) && !input_.lost_disks.excuse(removal, final.read().end());
  });
  if (shown == finals_.end()) return;
  const Operation& read = shown->read();
  ++returned_;
  name(returned_names_, addition);
  if (const std::optional<Cause> cause = why_returned(add, removal, read))
    return exemptions_.add(Anomaly::kReturnedItem, removal, read, *cause);
  violations_.add([&] {
    return prove(Anomaly::kReturnedItem, {&add, &removal, {&read, describe_read_of(addition.item, read)}},
                 Text("{B} removed {A}'s tag {}, and returned before {C} began.\nYet {C} still shows the tag {}.{}",
                      addition.tag, addition.tag, merges_->no_cause_of_return()));
  });
}

// Checks that removed members stay removed, for a store that does not report which additions a removal deleted.
void CartChecker::check_removed_members(const MemberRemovals& removals) {
  std::set<std::string_view> reported;
  for (const ShownCart& final : finals_) {
    const Operation& read = final.read();
    for (const Value& entry : read.result().list()) {
      const std::string& member = item_of(entry).string();
      const std::optional<SureRemoval> sure = removals.last_before(member, read);
      if (!sure || may_be_wiped(*sure, read) || !reported.insert(member).second) continue;
      ++returned_;
      if (const std::optional<Cause> cause = why_returned(*sure->first_write, *sure->removal, read)) {
        exemptions_.add(Anomaly::kReturnedItem, *sure->removal, read, *cause);
        continue;
      }
      violations_.add([&] {
        const Operation* checkpoint = sure->checkpoint;
        return prove(Anomaly::kLostRemoval,
                     {sure->last_write,
                      sure->removal,
                      {&read, describe_read_of(member, read)},
                      {checkpoint, checkpoint == nullptr ? "" : describe_read_of(member, *checkpoint)}},
                     Text("{}\n{} returned before {C} began.\nYet {C} shows {}.{}", sure->why(member),
                          letter(checkpoint == nullptr ? 1 : 3), member, merges_->no_cause_of_return()));
      });
    }
  }
}

// Counts the acknowledged removals that could have been undone without a violation. A removal that had nothing to find
// is left out. If reads may be stale, only final reads are sure to be checked, so no later addition may hide the
// result.
void CartChecker::count_untested_removals(const CartHistory& cart, const MemberRemovals& removals) {
  if (finals_.empty() || input_.promises.one_object.status == Promise::Status::kPromised) return;
  const Operation& read = finals_.back().read();
  std::set<const Operation*> untested;
  for (const Addition& addition : cart.additions()) {
    const Operation* removal = addition.removed_by;
    if (removal != nullptr &&
        (input_.lost_disks.excuse(*removal, read.end()) || why_returned(*addition.operation, *removal, read)))
      untested.insert(removal);
  }
  for (const Operation* removal : cart.silent_removals()) {
    if (cart.first_attempt(item_of(removal->argument()).string()) > removal->returned) continue;
    const std::optional<SureRemoval> sure = removals.sure(*removal, removal->strict ? removal->returned : kNever);
    const bool is_checked = sure && (!input_.promises.store.shows_ids || sure->proof == SureRemoval::Proof::kFresh);
    if (!is_checked || may_be_wiped(*sure, read) || why_returned(*sure->first_write, *removal, read))
      untested.insert(removal);
  }
  untested_removals_ += std::ssize(untested);
}

void CartChecker::check_finals(const CartHistory& cart) {
  finals_.clear();
  for (const Operation* read : cart.reads()) {
    if (read->final()) finals_.emplace_back(*read, collection_);
  }
  final_reads_ += static_cast<int64_t>(finals_.size());
  for (const Addition& addition : cart.additions()) {
    acknowledged_ += addition.operation->ok();
    if (finals_.empty()) continue;
    check_lost(cart, addition);
    check_returned(addition);
  }
}

Result CartChecker::check() {
  ProgressMeter progress(input_.options, result_.checker, input_.operations.all().size());
  for (const KeyOperations& key : input_.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const CartHistory cart(key, collection_);
    in_order_.clear();
    for (const Operation* read : cart.reads()) {
      check_contents(cart, *read);
      any_shown_ = any_shown_ || !read->result().list().empty();
    }
    reads_ += static_cast<int64_t>(cart.reads().size());
    removals_ += cart.acknowledged_removals();
    merges_.emplace(lag_, key);
    check_finals(cart);
    const MemberRemovals removals(lag_, key, cart);
    if (collection_ == Collection::kSet && !input_.promises.store.shows_ids) check_removed_members(removals);
    count_untested_removals(cart, removals);
  }
  summarize();
  return std::move(result_);
}

// Names the reason why an anomaly is expected in this run: either the way the store merges conflicting versions, or
// replicas that are never repaired.
std::string CartChecker::expected_of(Family family) const {
  const StoreModel& store = input_.promises.store;
  return store.merges_by_time() || (store.merges_by_union() && family == Family::kRevival)
             ? input_.promises.merge
             : "replicas that stay behind";
}

void CartChecker::name(List& list, const Addition& addition) const {
  if (list.size() >= kListed) return;
  Value named;
  named.set("key", addition.operation->key());
  named.set(collection_ == Collection::kSet ? "member" : "item", addition.item);
  if (collection_ == Collection::kCart) named.set("quantity", addition.quantity);
  named.set("tag", addition.tag);
  named.set("event", addition.operation->invoked);
  list.push_back(std::move(named));
}

// Returns a phrase such as ", for example 2 x milk in …", for the summary. Anomalies that the run's settings allow get
// only this example, not a full explanation.
std::string example(const List& named) {
  if (named.empty()) return "";
  const Value& first = named.front();
  const std::string& member = first["member"].string();
  return fmt::format(", for example {} in \"{}\" (added at event {})",
                     member.empty() ? with_quantity(first["item"].string(), first["quantity"].integer()) : member,
                     first["key"].string(), first["event"].integer());
}

void CartChecker::summarize() {
  assert(lost_ <= judged_ && contested_ <= judged_);
  result_.evidence = {{"acknowledged additions", acknowledged_},
                      {"additions that must be there at the end", judged_},
                      {"acknowledged removals", removals_},
                      {"final reads", final_reads_},
                      {"reads looked at", reads_}};
  result_.details.set("lost additions", lost_);
  result_.details.set("returned items", returned_);
  result_.details.set("lost", lost_names_);
  result_.details.set("returned", returned_names_);
  result_.frequencies = {{Family::kLoss, {lost_, judged_}}, {Family::kRevival, {returned_, removals_}}};
  const bool lost_judged = input_.promises.lost_additions.status == Promise::Status::kPromised;
  const bool returned_judged = input_.promises.returned_items.status == Promise::Status::kPromised;
  dishonest_.move_into(result_);  // report invented and wrong items first, because they may cause other violations
  violations_.move_into(result_);
  result_.conclude({"additions that had to be there at the end", judged_ - contested_}, lost_judged);
  // If every addition had a rival, the evidence has to come from the checker `quiet-writes`.
  if (result_.verdict == Verdict::kUnknown && contested_ > 0) result_.verdict = Verdict::kReported;
  result_.leave_out(Gap::kContestedAdditions, contested_);
  result_.leave_out(Gap::kUnsureRemovals, untested_removals_);
  result_.leave_out(Gap::kWipedWrites, excused_);
  result_.leave_out(Gap::kBehindWhileStarved, in_doubt_);
  if (in_doubt_ > 0) result_.doubt();
  if (final_reads_ == 0) {
    result_.summary = "no final read succeeded";
  } else if (judged_ + result_.violations == 0) {
    result_.summary =
        "nothing was checked: no addition had to survive (each was unacknowledged, possibly removed, or on a wiped "
        "node)";
  } else {
    result_.summary = lost_of(lost_, lost_ > 0 ? judged_ : judged_ - contested_, "addition");
    if (!lost_judged && lost_ > 0 && violations_.count() == 0) {
      result_.summary += fmt::format(" ({}, expected with {}){}", percent(lost_, judged_), expected_of(Family::kLoss),
                                     example(lost_names_));
    }
  }
  if (result_.verdict == Verdict::kReported && lost_ > 0 && !any_shown_) {
    result_.doubt();
    result_.summary += "; every read was empty, so the store may not be storing anything";
  }
  if (returned_ > 0 || (!returned_judged && violations_.count() == 0)) {
    add_clause(result_.summary,
               fmt::format(
                   "{} came back{}", count(returned_, "removed item"),
                   returned_judged || violations_.count() > 0
                       ? ""
                       : fmt::format(" (expected with {}){}", expected_of(Family::kRevival), example(returned_names_))),
               lost_ == 0 && violations_.count() > 0);
  }
  if (!returned_judged && violations_.count() > 0)
    result_.summary += fmt::format("; the merge rule ({1}) cannot explain {0} of these anomalies", violations_.count(),
                                   expected_of(Family::kRevival));
  if (lost_ == 0 && returned_ > 0 && violations_.count() > 0) result_.promise = input_.promises.returned_items.text;
  exemptions_.move_into(result_);
  if (dishonest_.count() > 0)
    add_clause(result_.summary,
               fmt::format("reads showed {} wrong {} (never added, duplicated, or with a wrong quantity)",
                           dishonest_.count(), dishonest_.count() == 1 ? "entry" : "entries"),
               lost_ == 0);
}

}  // namespace

Result check_cart(const CheckerInput& input) { return CartChecker(input, "cart").check(); }
Result check_set(const CheckerInput& input) {
  const std::vector<Operation>& all = input.operations.all();
  const bool tagged =
      std::any_of(all.begin(), all.end(), [](const Operation& each) { return !item_of(each.argument()).is_null(); });
  return tagged || !input.history.test.workload.empty() ? CartChecker(input, "set").check() : check_last_read(input);
}

}  // namespace checkers
