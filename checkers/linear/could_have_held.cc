#include "checkers/linear/could_have_held.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <unordered_map>

#include "checkers/linear/search.h"
#include "checkers/linear/zones.h"

namespace checkers::linear {
namespace {

// The history as it was known when one operation, the reader, returned. Other answers of the reader are tried on it.
class OtherAnswers {
 public:
  // With `cited_only`, only the violation's own operations must have found what they report.
  OtherAnswers(const History& history, const Violation& violation, size_t reader, bool cited_only, Budget& budget)
      : reader_(history.operations[reader]), position_(reader), budget_(budget) {
    known_.steps = history.steps;
    known_.initial = history.initial;
    for (size_t i = 0; i < history.operations.size(); ++i) {
      Operation each = history.operations[i];
      if (each.key != reader_.key && history.steps.empty()) continue;
      if (i == reader || each.failed || each.called > reader_.returned) continue;
      const bool doubted =
          cited_only && observes(each) && std::count(violation.operations.begin(), violation.operations.end(), i) == 0;
      if (doubted || each.returned > reader_.returned) each.returned = kOpen;
      if (each.kind != Kind::kRead || tells(each)) known_.operations.push_back(each);
    }
    std::stable_sort(known_.operations.begin(), known_.operations.end(), called_earlier);
    forget_the_distant_past();
    const auto place = std::upper_bound(known_.operations.begin(), known_.operations.end(), reader_, called_earlier);
    asked_ = &*known_.operations.insert(place, reader_);
    for (Operation& each : known_.operations) {
      if (!history.texts.empty()) each.value = number(history.texts[static_cast<size_t>(each.value)]);
      if (each.returned == kOpen) forget_reads(each);
    }
    if (!history.texts.empty()) known_.initial = number(history.texts[static_cast<size_t>(history.initial)]);
  }

  static bool observes(const Operation& each) { return each.kind != Kind::kWrite && each.kind != Kind::kAppend; }

  std::optional<WrongAnswer> find() {
    if (reader_.kind != Kind::kTransaction) {
      if (may_have_order()) return {};
      return vary(reader_.kind == Kind::kCas ? asked_->expected : asked_->value, reader_.key);
    }
    // The wrong read of a transaction is the first that leaves no order.
    const std::vector<Step> told(steps_of(reader_).begin(), steps_of(reader_).end());
    forget_reads(reader_);
    for (size_t i = 0; i < told.size(); ++i) {
      Step& step = steps_of(reader_)[i] = told[i];
      if (!step.write && step.value != kUntold && !may_have_order()) return vary(step.value, step.key);
    }
    return {};
  }

 private:
  static constexpr size_t kRecent = 100, kMostAppends = 10, kMostCandidates = 2'000;
  static constexpr uint64_t kWorkLimit = 2'000'000;  // operations and configurations, summed over all searches

  static bool called_earlier(const Operation& a, const Operation& b) { return a.called < b.called; }

  std::span<Step> steps_of(const Operation& each) {
    if (each.kind != Kind::kTransaction) return {};
    return std::span(known_.steps).subspan(static_cast<size_t>(each.value), static_cast<size_t>(each.expected));
  }
  void forget_reads(const Operation& each) {
    for (Step& step : steps_of(each)) step.value = step.write ? step.value : kUntold;
  }
  Value number(const std::string& text) {
    const auto [entry, is_new] = numbers_.try_emplace(text, std::ssize(known_.texts));
    if (is_new) known_.texts.push_back(text);
    return entry->second;
  }

  // The last operation but `skipped` that shows the key's value, and was over before the reader began.
  std::optional<Operation> last_shown(size_t skipped, bool by_a_write) const {
    for (auto each = known_.operations.rbegin(); each != known_.operations.rend() && known_.steps.empty(); ++each) {
      if (each->kind == Kind::kAppend || (by_a_write && each->kind == Kind::kRead)) continue;
      if (each->returned < reader_.called && skipped-- == 0) return *each;
    }
    return {};
  }

  // Lets a long history begin at an acknowledged write. What overlaps that write may have come before it, and so need
  // not find what it reports. That rules out no order.
  void forget_the_distant_past() {
    const std::optional<Operation> first = last_shown(kRecent, true);
    if (!first) return;
    std::erase_if(known_.operations, [&](const Operation& each) {
      return each.returned < first->called || (each.called <= first->returned && each.kind == Kind::kRead);
    });
    for (Operation& each : known_.operations) {
      if (each.called <= first->returned && each.returned != kOpen && each.kind == Kind::kCas) each.kind = Kind::kWrite;
    }
  }

  // False only if the history surely has no order.
  bool may_have_order() {
    if (work_ > kWorkLimit || budget_.spent()) return true;
    std::vector<uint32_t> all(known_.operations.size());
    std::iota(all.begin(), all.end(), 0u);
    work_ += all.size();
    SearchAnswer answer;
    if (known_.steps.empty() && known_.texts.empty()) {
      if (const ZoneAnswer zones = judge_by_zones(known_.operations, all, known_.initial); zones.applies)
        return !zones.finding;
      RegisterModel model(known_.operations, all, known_.initial);
      if (model.finds_unwritten()) return false;
      answer = search(model, budget_, kWorkLimit / 4);
    } else {
      GeneralModel model(known_, all);
      answer = search(model, budget_, kWorkLimit / 4);
    }
    work_ += answer.configurations;
    return answer.verdict != SearchAnswer::Verdict::kNoOrder;
  }

  // The last value that was shown, and whatever may have been written since. False if that is too much.
  bool gather_candidates(int32_t key) {
    const std::optional<Operation> shown = last_shown(0, false);
    std::set<Value> whole = {shown ? shown->value : known_.initial};
    std::vector<const Operation*> appends;
    for (const Operation& each : known_.operations) {
      if (each.kind == Kind::kRead || (shown && each.returned < shown->called)) continue;
      if (each.kind == Kind::kAppend) appends.push_back(&each);
      if ((each.kind == Kind::kWrite || each.kind == Kind::kCas) && each.key == key) whole.insert(each.value);
      for (const Step& step : steps_of(each)) {
        if (step.write && step.key == key) whole.insert(step.value);
      }
    }
    if (appends.size() > kMostAppends) return false;
    for (const Value value : whole) add_candidates(value, appends);
    return candidates_.size() <= kMostCandidates;
  }

  // Adds `value`, and what any of `appends` make of it in any order that their times allow.
  void add_candidates(Value value, const std::vector<const Operation*>& appends) {
    candidates_.push_back(value);
    for (const Operation* next : appends) {
      if (candidates_.size() > kMostCandidates) return;
      std::vector<const Operation*> rest = appends;
      std::erase_if(rest, [&](const Operation* each) { return each == next || each->returned < next->called; });
      add_candidates(number(known_.texts[static_cast<size_t>(value)] + known_.texts[static_cast<size_t>(next->value)]),
                     rest);
    }
  }

  std::optional<WrongAnswer> vary(Value& answer, int32_t key) {
    if (!gather_candidates(key)) return {};
    WrongAnswer wrong{position_, key, answer};
    for (const Value candidate : std::set(candidates_.begin(), candidates_.end())) {
      answer = candidate;
      if (candidate != wrong.found && may_have_order()) wrong.possible.push_back(candidate);
    }
    if (wrong.possible.empty()) return {};
    wrong.texts = known_.texts;
    return wrong;
  }

  const Operation& reader_;
  const size_t position_;
  Budget& budget_;
  History known_;
  Operation* asked_ = nullptr;  // the reader in `known_`
  std::unordered_map<std::string, Value> numbers_;
  std::vector<Value> candidates_;
  uint64_t work_ = 0;
};

}  // namespace

std::optional<WrongAnswer> could_have_held(const History& history, const Violation& violation,
                                           const CheckOptions& how) {
  const std::vector<Operation>& all = history.operations;
  std::vector<size_t> readers = violation.operations;
  std::erase_if(readers,
                [&](size_t i) { return all[i].failed || all[i].returned == kOpen || !OtherAnswers::observes(all[i]); });
  std::stable_sort(readers.begin(), readers.end(),
                   [&](size_t a, size_t b) { return all[a].returned < all[b].returned; });
  Budget budget(how);
  // After an earlier wrong answer no value is possible, unless that answer is ignored.
  for (const bool cited_only : {false, true}) {
    for (const size_t reader : readers) {
      if (auto wrong = OtherAnswers(history, violation, reader, cited_only, budget).find()) return wrong;
    }
  }
  return {};
}

}  // namespace checkers::linear
