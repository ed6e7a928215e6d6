// Compares checkers with their definitions on histories that are one change away from a valid one.
//
// A correct store serves a few concurrent clients. Then one thing in one answer is changed, again and again. A change
// that the definition allows is kept, so the histories also reach the limits of guarantees that are weaker than the
// store's.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/operations.h"
#include "tests/checkers/cases.h"

namespace checkers::damaged {

struct Store {
  // Returns a random invocation, or a fault. `unique` counts from 1.
  std::function<Event(Random&, int unique)> request;
  // Executes an invocation, and turns it into its answer. Returns false to refuse it. The state is null at first.
  std::function<bool(Value& state, Event&)> apply;
  // The parts of answers that are changed, as paths such as "read/*/0". A path begins with an operation, for its value,
  // or with a field. It goes on with keys, positions, the first words of steps, or * for any element. A part is
  // replaced; at a final *, it is also dropped, swapped, repeated or added. Besides, any `ok` may become `fail`.
  std::vector<std::string> parts;
  std::vector<Event> finals = {};  // sent one by one at the end, through different nodes
  // Whether `recorded` is another correct form of the store's answer.
  std::function<bool(const Value& answer, const Value& recorded)> also_fits = {};
  int operations = 7;  // at most, without the final ones
};

using Calls = std::vector<Operation>;
// Returns whether a history is valid, or nullopt where the manual says that the checker cannot tell.
using Oracle = std::function<std::optional<bool>(const History&, const Calls&)>;

// The verdict must be invalid exactly if the oracle says so.
void compare(const Store& store, const TestInfo& test, const CheckOptions& how, const Oracle& oracle);

// True if the store gives the recorded answers in some order of the calls that respects real time.
bool has_execution(const Store& store, const Calls& calls);
Oracle by_execution(const Store& store);
// For checkers that demand less of operations that overlap a write: only the others make a history invalid.
Oracle by_execution_between_writes(const Store& store);

TestInfo run_of(const std::string& workload, Guarantees::Order order = Guarantees::Order::kLinearizable);
Event call(std::string f, Value value = {}, Value fields = {}, std::string key = "k");
Calls answered(Calls calls, std::string_view f);
Calls not_failed(Calls calls, std::string_view f);
bool in_any_order(const Value& a, const Value& b);

inline bool precedes(const Operation& a, const Operation& b) { return a.returned < b.invoked; }
inline bool holds(const Value& list, const Value& element) { return std::ranges::count(list.list(), element) > 0; }
inline List with(const Value& list, const Value& element) {
  List longer = list.list();
  longer.push_back(element);
  return longer;
}

}  // namespace checkers::damaged
