#include "checkers/linear/budget.h"

#include <fmt/format.h>

#include <vector>

#include "checkers/common/budget_words.h"
#include "checkers/explain.h"

namespace checkers::linear {

Budget::Budget(const CheckOptions& how, size_t operations)
    : how_(how), deadline_(how.now() + how.time_budget), operations_(operations) {
  advance(0);
}

void Budget::advance(int64_t operations, uint64_t states) {
  const auto done = static_cast<size_t>(done_ += operations);
  const uint64_t tried = states_ += states;
  if (operations_ == 0 || !how_.progress) return;
  // A search may stay at one operation for long. Then only the number of states shows that it works.
  how_.progress(tried == 0 ? "linearizable" : fmt::format("linearizable ({} states tried)", tried), done, operations_);
}

std::string Budget::shortage() const {
  if (how_.stopped()) return "the check was interrupted";
  std::vector<std::string> budgets;
  if (over_) budgets.push_back(time_budget_of(how_));
  if (lacked_memory_) budgets.push_back(memory_budget_of(how_));
  const auto tried = static_cast<int64_t>(states_.load());
  return fmt::format("the {} ran out{}", join(budgets, " and the "),
                     tried > 0 ? " after " + count(tried, "state") : "");
}

std::string Budget::advice() const {
  if (how_.stopped()) return "";
  std::vector<std::string> flags;
  if (over_) flags.push_back(more_time(how_));
  if (lacked_memory_) flags.push_back(more_memory(how_));
  return join(flags, ", and ") + ", or use fewer concurrent clients for each key";
}

bool Budget::Memory::grow_to(size_t bytes) {
  if (bytes <= taken_) return true;
  const size_t more = bytes - taken_;
  if (budget_.bytes_.fetch_add(more) + more > budget_.how_.memory_budget_bytes) {
    budget_.bytes_.fetch_sub(more);
    budget_.lacked_memory_ = true;
    return false;
  }
  taken_ = bytes;
  return true;
}

}  // namespace checkers::linear
