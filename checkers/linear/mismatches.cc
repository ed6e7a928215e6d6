#include "checkers/linear/mismatches.h"

#include <algorithm>
#include <map>
#include <set>

namespace checkers::linear {
namespace {

// The mismatches of one key. Work is counted in operations that were looked at.
class KeyMismatches {
 public:
  KeyMismatches(const Translation& translation, const CheckerInput& input, const std::vector<size_t>& positions)
      : input_(input), work_left_(kBaseWork + kWorkPerOperation * std::ssize(positions)) {
    history_.initial = translation.history.initial;
    for (const size_t position : positions) {
      Operation operation = translation.history.operations[position];
      if (operation.failed) continue;
      operation.key = 0;
      history_.operations.push_back(operation);
      sources_.push_back(translation.sources[position]);
    }
  }

  // Most mismatches fit every order of the other operations. The rest are tried one by one, and then together.
  void check(const std::vector<Mismatch>& mismatches, MismatchCounts& counts, Findings& findings) {
    std::vector<Mismatch> doubtful;
    for (const Mismatch& each : mismatches) {
      if (work_left_ < 0) break;
      if (fits_every_order(each)) continue;
      if (!can_all_read(std::span(&each, 1)) && work_left_ >= 0)
        return findings.add([&] { return witness_of_one(each); });
      doubtful.push_back(each);
    }
    if (!can_all_read(doubtful) && work_left_ >= 0) return findings.add([&] { return witness_of_several(doubtful); });
    (work_left_ >= 0 ? counts.checked : counts.undecided) += std::ssize(mismatches);
  }

 private:
  static constexpr int64_t kBaseWork = 10'000'000, kWorkPerOperation = 1'000;
  static constexpr Nanos kTimeForEachCheck = std::chrono::seconds(1);

  static bool finds(const Operation& operation, Value value) {
    const Value found = operation.kind == Kind::kCas ? operation.expected : operation.value;
    return operation.kind != Kind::kWrite && operation.returned != kOpen && found == value;
  }

  // True if the expected value was not written before the mismatch began, or was replaced before it returned.
  bool fits_every_order(const Mismatch& mismatch) {
    work_left_ -= std::ssize(history_.operations);
    bool is_written = mismatch.expected == history_.initial;
    int64_t written_until = std::numeric_limits<int64_t>::min();
    for (const Operation& each : history_.operations) {
      if (each.kind == Kind::kRead || each.value != mismatch.expected || each.called > mismatch.returned) continue;
      is_written = is_written || each.called <= mismatch.called;
      written_until = std::max(written_until, each.returned);
    }
    return !is_written || std::ranges::any_of(history_.operations, [&](const Operation& each) {
      return each.value != mismatch.expected && each.called > written_until && each.returned < mismatch.returned;
    });
  }

  // The other values that the key may have held during the mismatch, as far as the times of the writes show.
  std::set<Value> values_during(const Mismatch& mismatch) const {
    std::optional<int64_t> last_write;  // the latest call of a write that was over before the mismatch began
    for (const Operation& each : history_.operations) {
      if (each.kind != Kind::kRead && each.returned < mismatch.called)
        last_write = std::max(each.called, last_write.value_or(each.called));
    }
    std::set<Value> values;
    if (!last_write) values.insert(history_.initial);
    for (const Operation& each : history_.operations) {
      if (each.kind != Kind::kRead && each.called <= mismatch.returned && each.returned >= last_write)
        values.insert(each.value);
    }
    values.erase(mismatch.expected);
    return values;
  }

  // Whether each of `mismatches` can be replaced by a read of another value, all in one linearization.
  bool can_all_read(std::span<const Mismatch> mismatches) {
    if (mismatches.empty()) return true;
    const Mismatch& first = mismatches.front();
    for (const Value value : values_during(first)) {
      if (work_left_ < 0) break;
      history_.operations.push_back({.called = first.called, .returned = first.returned, .value = value});
      const Answer answer = linear::check(history_, options_);
      work_left_ -= std::ssize(history_.operations) + static_cast<int64_t>(answer.configurations);
      if (answer.verdict == Answer::Verdict::kUnknown) work_left_ = -1;
      const bool fits = answer.verdict == Answer::Verdict::kLinearizable && can_all_read(mismatches.subspan(1));
      history_.operations.pop_back();
      if (fits) return true;
    }
    return false;
  }

  const checkers::Operation* source_of(const Operation* operation) const {
    if (operation == nullptr) return nullptr;
    const uint32_t place = sources_[static_cast<size_t>(operation - history_.operations.data())];
    return place == kNoNumber ? nullptr : &input_.sweep.at(place);
  }

  Witness witness_of_one(const Mismatch& mismatch) const {
    const Operation *before = nullptr, *after = nullptr;  // that show the expected value
    for (const Operation& each : history_.operations) {
      if (each.value == mismatch.expected && each.returned < mismatch.called) before = &each;
      if (after == nullptr && finds(each, mismatch.expected) && each.called > mismatch.returned) after = &each;
    }
    const checkers::Operation& refused = input_.sweep.at(mismatch.source);
    const checkers::Value& expected = refused.argument().list().front();
    Text steps("The store answered that {A} failed because the key did not hold {}.\n", expected);
    if (source_of(before) != nullptr) {
      steps += Text("But {B} shows that the key held {} before {A} began", expected);
      steps += source_of(after) == nullptr ? ".\n" : ", and {C} that it did so after {A} returned.\n";
    }
    steps += "No order of the operations lets the key hold anything else while {A} ran.";
    return prove(Anomaly::kFalseMismatch,
                 {&refused, source_of(before), source_of(before) == nullptr ? nullptr : source_of(after)}, steps);
  }

  Witness witness_of_several(std::vector<Mismatch> mismatches) {
    constexpr size_t kMaxCited = 6;
    for (size_t i = mismatches.size(); i-- > 0;) {
      std::vector<Mismatch> others = mismatches;
      others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
      if (!can_all_read(others) && work_left_ >= 0) mismatches = std::move(others);
    }
    std::vector<Cited> cited;
    for (const Mismatch& each : std::span(mismatches).first(std::min(mismatches.size(), kMaxCited)))
      cited.emplace_back(&input_.sweep.at(each.source));
    return prove(
        Anomaly::kFalseMismatch, cited,
        Text("The store answered that {} compare-and-sets, such as {A} and {B}, failed because the key did not "
             "hold what they expected.\nEach answer alone is possible, but no order of the operations makes "
             "all of them true.",
             mismatches.size()));
  }

  const CheckerInput& input_;
  const CheckOptions options_ = {
      .time_budget = kTimeForEachCheck, .clock = input_.options.clock, .stop = input_.options.stop};
  History history_;
  std::vector<uint32_t> sources_;  // as in Translation
  int64_t work_left_;
};

}  // namespace

MismatchCounts check_mismatches(const Translation& translation, const CheckerInput& input, Findings& findings) {
  MismatchCounts counts;
  if (translation.mismatches.empty()) return counts;
  std::map<int32_t, std::vector<Mismatch>> by_key;
  for (const Mismatch& each : translation.mismatches) by_key[each.key].push_back(each);
  std::vector<std::vector<size_t>> positions(translation.keys.size());
  for (size_t i = 0; i < translation.history.operations.size(); ++i)
    positions[static_cast<size_t>(translation.history.operations[i].key)].push_back(i);
  for (const auto& [key, mismatches] : by_key)
    KeyMismatches(translation, input, positions[static_cast<size_t>(key)]).check(mismatches, counts, findings);
  return counts;
}

}  // namespace checkers::linear
