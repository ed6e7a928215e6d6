// The checkers `set-full` and `strong-set`, for grow-only sets of unique elements that are read as a whole. `set-full`,
// as in Jepsen, demands that an element stays in the set once it was acknowledged or read. `strong-set` demands that
// reads are linearizable; in the harness's own runs it also takes removals (removed_members.h).
#include <fmt/format.h>

#include <algorithm>

#include "checkers/collections/checks.h"
#include "checkers/collections/growing_set.h"
#include "checkers/collections/removed_members.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/value_ids.h"
#include "checkers/input.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

bool is_among(const List& list, const Value& value) { return std::find(list.begin(), list.end(), value) != list.end(); }

class GrowingSets {
 public:
  GrowingSets(const CheckerInput& input, std::string name, bool strong)
      : input_(input),
        strong_(strong),
        members_(collection_of(input.history.test) == Collection::kSet),
        result_(result_of(std::move(name), "")) {
    result_.promise =
        strong ? "sets are linearizable: each read returns the contents of the set at some moment during that read"
               : "an element that was acknowledged or read appears in all later reads, and no read returns an element "
                 "that nobody added";
  }

  Result check();

 private:
  struct Element {
    const Value* value = nullptr;
    const Operation* add = nullptr;  // the first addition that may have taken effect, else the first that failed
    int64_t acknowledged = kNever;
  };

  // True if the operation adds an element. Jepsen calls that "add", and Maelstrom "broadcast". "write" counts too,
  // because some tests write rows to a table and read the table as a set.
  static bool adds(const Operation& operation) { return operation.is(Op::kAdd, Op::kBroadcast, Op::kWrite); }
  const Value& element_in(const Value& value) const { return members_ ? value["member"] : value; }
  bool may_be_undone(const Value& value) const {
    return input_.promises.guarantees.may_lose && undone_.find(element_in(value)) != kNoNumber;
  }
  std::vector<const Operation*> kept_part(const KeyOperations& key);
  std::vector<const Operation*> judged_part(const KeyOperations& key);
  bool fits(const KeyOperations& key);
  void load(const KeyOperations& key);
  void load_read(const Operation& read);
  void judge_fates();
  void judge_strength();
  void report(const NotStrong& found);
  void report_lost(const Element& element, const Fate& fate);
  void summarize();
  void name(std::string_view list, const Value& value);
  const Value& named(size_t e) const { return *elements_[e].value; }

  const CheckerInput& input_;
  const Nanos began_ = input_.options.now();
  const bool strong_;
  const bool members_;  // in the harness's own runs, an element is the field "member" of a value
  Result result_;
  Findings findings_;

  // The members below describe the key that is being judged.
  ValueIds ids_;
  std::vector<size_t> places_;  // for each id, the position of its element in `elements_`
  std::vector<Element> elements_;
  std::vector<const Operation*> reads_;
  GrowingSet set_;
  RemovedMembers removed_;
  ValueIds undone_;  // the members that a power cut may have changed

  std::string unfit_;
  int64_t late_reads_ = 0, removed_judged_ = 0, undecided_ = 0;
  int64_t attempted_ = 0, acknowledged_ = 0, all_reads_ = 0, stable_ = 0, lost_ = 0, never_read_ = 0, stale_ = 0,
          flickered_ = 0, recovered_ = 0, unexpected_ = 0, duplicates_ = 0;
  std::vector<int64_t> stable_after_, lost_after_;
  std::vector<std::pair<std::string, List>> named_;
};

// Adds `value` to the list named `list` in the result's details, unless that list is full.
void GrowingSets::name(std::string_view list, const Value& value) {
  auto found = std::find_if(named_.begin(), named_.end(), [&](const auto& entry) { return entry.first == list; });
  if (found == named_.end()) found = named_.insert(found, {std::string(list), {}});
  if (found->second.size() < kListed) found->second.push_back(value);
}

// What lost disks cannot have changed. If a power cut can undo only the latest writes, that is all other members.
std::vector<const Operation*> GrowingSets::kept_part(const KeyOperations& key) {
  if (!input_.promises.guarantees.may_lose) {
    std::vector<const Operation*> part = input_.lost_disks.while_kept(key);
    late_reads_ += std::ssize(key.operations) - std::ssize(part);
    return part;
  }
  undone_ = {};
  std::vector<const Operation*> part(key.operations.begin(), key.operations.end());
  for (const Operation* each : part) {
    if (!each->is(Op::kRead) && input_.lost_disks.excuse(*each, Nanos::max())) undone_.id(element_in(each->argument()));
  }
  std::erase_if(part,
                [this](const Operation* each) { return !each->is(Op::kRead) && may_be_undone(each->argument()); });
  return part;
}

// The operations that are judged as a set that only grows. Judges the members with removals on the way.
std::vector<const Operation*> GrowingSets::judged_part(const KeyOperations& key) {
  std::vector<const Operation*> part(key.operations.begin(), key.operations.end());
  if (result_.checker == "set") {
    const auto is_answered_read = [](const Operation* each) { return each->is(Op::kRead) && each->ok(); };
    const auto found = std::find_if(part.rbegin(), part.rend(), is_answered_read);
    const Operation* last = found == part.rend() ? nullptr : *found;
    std::erase_if(part, [&](const Operation* each) { return is_answered_read(each) && each != last; });
  }
  if (!members_ || !strong_) return part;
  part = kept_part(key);
  CheckOptions search = input_.options;
  search.time_budget -= input_.options.now() - began_;  // all sets share one budget
  search.progress = nullptr;
  removed_ = judge_removed_members(part, search, findings_);
  removed_judged_ += removed_.judged;
  undecided_ += removed_.undecided;
  std::erase_if(part, [this](const Operation* each) {
    return each->is(Op::kRemove) || (adds(*each) && removed_.has(each->argument()));
  });
  return part;
}

bool GrowingSets::fits(const KeyOperations& key) {
  // Registers have writes too. So a history with writes counts as a set only if some read returns a list.
  bool writes = false, lists = false;
  for (const Operation* operation : key.operations) {
    if (!adds(*operation) && !operation->is(Op::kRead)) {
      unfit_ = fmt::format("this checker handles only add (or broadcast, write) and read operations, not \"{}\"",
                           operation->f());
    } else if (adds(*operation) && operation->argument().is_null()) {
      unfit_ = "the add operations have no value";
    } else if (adds(*operation) && element_in(operation->argument()).is_map()) {
      unfit_ = "the add operations have tags; use --checker set for them";
    } else if (operation->is(Op::kRead) && operation->ok() && !operation->result().is_list() &&
               !operation->result().is_null()) {
      unfit_ = "a read did not return a list";
    }
    writes = writes || operation->is(Op::kWrite);
    lists = lists || (operation->is(Op::kRead) && operation->result().is_list());
  }
  if (writes && !lists && unfit_.empty()) unfit_ = "no read returned a list of the written values";
  return unfit_.empty();
}

void GrowingSets::load(const KeyOperations& key) {
  ids_ = {};
  elements_.clear();
  reads_.clear();
  set_ = {};
  std::vector<Element> found;  // the elements, indexed by id
  for (const Operation* operation : key.operations) {
    if (!adds(*operation)) continue;
    const size_t id = ids_.id(element_in(operation->argument()));
    if (id == found.size()) found.push_back({&element_in(operation->argument()), operation, kNever});
    Element& element = found[id];
    if (element.add->failed() && !operation->failed()) element.add = operation;
    if (operation->ok()) element.acknowledged = std::min(element.acknowledged, operation->returned);
  }
  std::vector<size_t> order(found.size());
  for (size_t i = 0; i < order.size(); ++i) order[i] = i;
  // Elements whose additions all failed sort last, and are left out of `set_`.
  const auto begun = [&](size_t id) { return found[id].add->failed() ? kNever : found[id].add->invoked; };
  std::sort(order.begin(), order.end(),
            [&](size_t a, size_t b) { return std::pair(begun(a), a) < std::pair(begun(b), b); });
  places_.resize(found.size());
  for (size_t place = 0; place < order.size(); ++place) {
    places_[order[place]] = place;
    const Element& element = elements_.emplace_back(found[order[place]]);
    ++attempted_;
    acknowledged_ += element.acknowledged != kNever;
    if (!element.add->failed()) set_.adds.push_back({element.add->invoked, element.acknowledged});
  }
  for (const Operation* operation : key.operations) {
    if (operation->is(Op::kRead) && operation->ok()) load_read(*operation);
  }
}

void GrowingSets::load_read(const Operation& read) {
  ++all_reads_;
  reads_.push_back(&read);
  GrowingSet::Read& loaded = set_.reads.emplace_back();
  loaded.invoked = read.invoked;
  loaded.returned = read.returned;
  loaded.shown = Bitmap(set_.adds.size());
  Bitmap twice(set_.adds.size());
  for (const Value& shown : read.result().list()) {
    if (removed_.has(shown) || may_be_undone(shown)) continue;
    const Value& value = element_in(shown);
    const uint32_t id = ids_.find(value);
    const size_t place = id != kNoNumber ? places_[id] : elements_.size();
    const bool in_set = place < set_.adds.size();
    if (in_set && set_.adds[place].invoked < read.returned) {
      if (loaded.shown.test(place) && !twice.test(place)) {
        twice.set(place);
        ++duplicates_;
        name("duplicated", value);
        findings_.add([&] { return prove(Anomaly::kDuplicateElement, {&read}, Text("{A} lists {} twice.", value)); });
      }
      loaded.shown.set(place);
      continue;
    }
    if (input_.options.initial && is_among(input_.options.initial->list(), value)) continue;
    ++unexpected_;
    name("unexpected", value);
    findings_.add([&] {
      if (id == kNoNumber || (!in_set && began_after(*elements_[place].add, read)))
        return prove(Anomaly::kElementFromNowhere, {&read}, Text("{A} shows {}, which no client ever added.", value));
      const Operation& add = *elements_[place].add;
      if (!in_set)
        return prove(Anomaly::kFailedAddition, {&add, &read},
                     Text("{A} failed and must have no effect, yet {B} shows {}.", value));
      return seen_too_early(Anomaly::kElementFromFuture, read, value, add);
    });
  }
}

// Returns the nanoseconds from `known` (when an element was first acknowledged or read) to `from` (the start of a
// read), plus 1. Returns 0 if `from` is before `known`.
int64_t since_known(Nanos from, Nanos known) { return std::max<int64_t>(0, (from - known).count() + 1); }

void GrowingSets::judge_fates() {
  const std::vector<Fate> all = fates(set_);
  std::vector<std::pair<int64_t, Nanos>> times;  // (index, time) of the completion of each read
  for (const Operation* read : reads_) times.emplace_back(read->returned, read->end());
  std::sort(times.begin(), times.end());
  for (size_t e = 0; e < all.size(); ++e) {
    const Fate& fate = all[e];
    const Element& element = elements_[e];
    flickered_ += fate.flickered;
    recovered_ += fate.last_present != Fate::kNone && element.acknowledged == kNever;
    Nanos known = element.add->end();
    if (fate.known != element.acknowledged) {
      const auto read = std::lower_bound(times.begin(), times.end(), std::pair(fate.known, Nanos::min()));
      if (read != times.end()) known = read->second;
    }
    if (fate.outcome == Fate::Outcome::kStable) {
      ++stable_;
      const int64_t after = fate.last_absent == Fate::kNone ? 0 : since_known(reads_[fate.last_absent]->start(), known);
      stable_after_.push_back(after);
      if (after == 0) continue;
      ++stale_;
      name("stale", *element.value);
    } else if (fate.outcome == Fate::Outcome::kLost) {
      ++lost_;
      lost_after_.push_back(fate.last_present == Fate::kNone ? 0
                                                             : since_known(reads_[fate.last_present]->start(), known));
      name("lost", *element.value);
      if (!strong_) report_lost(element, fate);
    } else {
      ++never_read_;
      name("never read", *element.value);
    }
  }
}

void GrowingSets::report_lost(const Element& element, const Fate& fate) {
  findings_.add([&] {
    const Operation* misses = reads_[fate.last_absent];
    const Operation* shows = fate.last_present != Fate::kNone ? reads_[fate.last_present] : nullptr;
    return prove(
        Anomaly::kLostElement, {element.add, misses, shows},
        Text("{} shows {A}'s element.\nThe element was certainly in the set at {}, and {B} began later, at {}.\nYet "
             "neither {B} nor any later read shows it.",
             shows != nullptr ? "{C} is the last read that" : "No read", moment(fate.known), moment(misses->invoked)));
  });
}

void GrowingSets::judge_strength() {
  for (const NotStrong& found : not_strong(set_)) report(found);
}

void GrowingSets::report(const NotStrong& found) {
  findings_.add([&] {
    const Operation& add = *elements_[found.element].add;
    const Operation& read = *reads_[found.read];
    switch (found.reason) {
      case NotStrong::Reason::kMissesKnown:
        return prove(Anomaly::kStaleRead, {&add, &read},
                     Text("{A} returned before {B} began; yet {B} does not show {}.", named(found.element)));
      case NotStrong::Reason::kGoesBack: {
        const Operation& shows = *reads_[found.other];
        return prove(Anomaly::kStaleRead, {&shows, &read},
                     Text("{A} returned before {B} began; {A} shows {}, yet {B} does not.", named(found.element)));
      }
      case NotStrong::Reason::kIncomparable: {
        const Operation& other = *reads_[found.other];
        return prove(
            Anomaly::kReadsInNoOrder, {&read, &other},
            Text("{A} shows {}, which {B} does not, and {B} shows {}, which {A} does not: neither can have come first.",
                 named(found.element), named(found.other_element)));
      }
      case NotStrong::Reason::kOutOfOrder:
        break;
    }
    const Operation& later = *elements_[found.other_element].add;
    return prove(Anomaly::kAdditionsOutOfOrder, {&add, &later, &read},
                 Text("{A} returned before {B} began; yet {C} shows {B}'s {} and not {A}'s {}.",
                      named(found.other_element), named(found.element)));
  });
}

Result GrowingSets::check() {
  ProgressMeter progress(input_.options, result_.checker, input_.operations.all().size());
  for (const KeyOperations& key : input_.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const std::vector<const Operation*> part = judged_part(key);
    if (!fits({key.key, part})) break;
    load({key.key, part});
    judge_fates();
    if (strong_) judge_strength();
  }
  if (!unfit_.empty()) {
    result_.summary = unfit_;
    return std::move(result_);
  }
  summarize();
  return std::move(result_);
}

void GrowingSets::summarize() {
  result_.evidence = {{"additions attempted", attempted_}, {"acknowledged", acknowledged_}, {"reads", all_reads_}};
  for (const auto& [what, number] :
       {std::pair("stable", stable_), std::pair("lost", lost_), std::pair("never read", never_read_),
        std::pair("stale for a while", stale_), std::pair("shown, not shown, shown", flickered_),
        std::pair("shown without an acknowledgement", recovered_), std::pair("unexpected", unexpected_),
        std::pair("duplicated", duplicates_)}) {
    result_.details.set(what, number);
  }
  for (auto& [list, values] : named_) result_.details.set(list + " elements", std::move(values));
  result_.details.set("stable_after_ns", quantiles(stable_after_));
  result_.details.set("lost_after_ns", quantiles(lost_after_));
  result_.conclude({"elements that reads had to show", stable_ + lost_ + removed_judged_});
  result_.leave_out(Gap::kReadsAfterWipe, late_reads_);
  result_.leave_out(Gap::kUndecidedMembers, undecided_);
  if (undecided_ > 0) result_.doubt(Unknown::kBudget, kAdviceForBudget);
  findings_.move_into(result_);
  result_.summary =
      all_reads_ == 0
          ? "no read succeeded"
          : fmt::format("{}{}", lost_of(lost_, stable_ + lost_, "element"),
                        never_read_ == 0 ? "" : fmt::format("; {} more never appeared in a read", never_read_));
  if (unexpected_ + duplicates_ > 0)
    add_clause(result_.summary, fmt::format("{} unexpected, {} duplicated", unexpected_, duplicates_), lost_ == 0);
  if (unexpected_ > 0 && lost_ == 0 && !input_.options.initial && input_.history.test.workload.empty())
    result_.summary += "; if the set was not empty at first, list its elements with --initial";
  if (strong_ && result_.verdict != Verdict::kUnknown)
    add_clause(result_.summary,
               findings_.count() > 0
                   ? fmt::format("in {}, reads were not linearizable", count(findings_.count(), "case"))
                   : "linearizable",
               lost_ == 0 && findings_.count() > 0);
}

}  // namespace

Result check_set_full(const CheckerInput& input) { return GrowingSets(input, "set-full", false).check(); }

Result check_last_read(const CheckerInput& input) { return GrowingSets(input, "set", false).check(); }

Result check_strong_set(const CheckerInput& input) { return GrowingSets(input, "strong-set", true).check(); }

}  // namespace checkers
