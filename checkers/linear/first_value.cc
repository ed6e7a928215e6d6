#include "checkers/linear/first_value.h"

#include <algorithm>

#include "checkers/linear/finding.h"

namespace checkers::linear {
namespace {

constexpr size_t kMostTried = 8;
constexpr std::chrono::seconds kLongest{1};  // the time limit of each search that tests a guessed initial value

struct Touch {
  int64_t called, returned;
  Value value;
};

// The values that were read from and written to one key, also in transactions.
class Touches {
 public:
  Touches(const History& history, int32_t key) : key_(key) {
    for (const Operation& operation : history.operations) {
      if (operation.kind == Kind::kTransaction) {
        const auto first = history.steps.begin() + operation.value;
        std::for_each(first, first + operation.expected, [&](const Step& step) {
          if (step.key == key_) add(operation, step.value, step.write);
        });
      } else if (operation.key == key_) {
        if (operation.kind == Kind::kCas) add(operation, operation.expected, false);
        add(operation, operation.value, operation.kind != Kind::kRead);
      }
    }
  }

  // The candidates for the initial value: values seen by operations that began before any write had returned.
  std::vector<Touch> early() const {
    std::vector<Touch> found;
    for (const Touch& touch : seen_) {
      const bool known =
          std::any_of(found.begin(), found.end(), [&](const Touch& other) { return other.value == touch.value; });
      if (touch.called < first_written_ && !known && found.size() < kMostTried) found.push_back(touch);
    }
    return found;
  }
  bool begun_before(const Touch& seen) const {
    return std::any_of(written_.begin(), written_.end(),
                       [&](const Touch& write) { return write.value == seen.value && write.called < seen.returned; });
  }

 private:
  void add(const Operation& operation, Value value, bool write) {
    if (operation.failed || value == kUntold) return;
    if (!write && operation.returned == kOpen) return;
    (write ? written_ : seen_).push_back({operation.called, operation.returned, value});
    if (write) first_written_ = std::min(first_written_, operation.returned);
  }

  const int32_t key_;
  std::vector<Touch> seen_, written_;
  int64_t first_written_ = kOpen;
};

// All keys that the violation's operations use.
std::vector<int32_t> keys_of(const History& history, const Violation& violation) {
  std::vector<int32_t> keys;
  for (const size_t position : violation.operations) {
    const Operation& operation = history.operations[position];
    if (operation.kind != Kind::kTransaction) {
      keys.push_back(operation.key);
      continue;
    }
    for (Value i = 0; i < operation.expected; ++i)
      keys.push_back(history.steps[static_cast<size_t>(operation.value + i)].key);
  }
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

bool has_order(const History& history, int32_t key, const CheckOptions& how) {
  const Answer answer = check(history, how);
  return answer.undecided.empty() && std::none_of(answer.violations.begin(), answer.violations.end(),
                                                  [&](const Violation& violation) { return violation.key == key; });
}

}  // namespace

std::optional<Value> first_value(const History& history, const Violation& violation, const CheckOptions& how) {
  std::vector<Value> candidates;
  for (const int32_t key : keys_of(history, violation)) {
    const Touches touches(history, key);
    for (const Touch& seen : touches.early()) {
      if (seen.value == history.initial) continue;
      if (!touches.begun_before(seen)) return seen.value;
      candidates.push_back(seen.value);
    }
  }
  if (candidates.empty()) return {};
  History other = history;
  const bool tied = !history.steps.empty();  // whether there are transactions, which may span several keys
  std::erase_if(other.operations, [&](const Operation& operation) { return !tied && operation.key != violation.key; });
  CheckOptions briefly = how;
  briefly.time_budget = std::min<std::chrono::nanoseconds>(how.time_budget, kLongest);
  briefly.progress = {};
  for (const Value value : candidates) {
    other.initial = value;
    if (has_order(other, violation.key, briefly)) return value;
  }
  return {};
}

}  // namespace checkers::linear
