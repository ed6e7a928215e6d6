#include "checkers/transactions/decision.h"

#include <fmt/format.h>

#include "checkers/common/budget_words.h"

namespace checkers::transactions {
namespace {

constexpr size_t kLeastWork = 5'000'000, kWorkPerStep = 300;
constexpr size_t kWorkBetweenLooks = 100'000;  // units of work between two checks of the clock

}  // namespace

Budget::Budget(const CheckOptions& options, size_t steps, bool promised)
    : options_(options),
      progress_(options, "orders of writes", 0),
      began_(options.now()),
      allowance_(kLeastWork + kWorkPerStep * steps),
      promised_(promised) {}

bool Budget::spend(size_t work, size_t bytes) {
  work_ += work;
  if (work_ < next_look_ || is_spent()) return !is_spent();
  next_look_ = work_ + kWorkBetweenLooks;
  progress_.report(work_);
  if (progress_.stopped()) {
    why_ = "the search was interrupted";
  } else if (bytes > options_.memory_budget_bytes) {
    why_ = fmt::format("the search exceeded its {} after {} steps", memory_budget_of(options_), work_);
    advice_ = more_memory(options_);
  } else if (work_ > allowance_ && !promised_) {
    why_ = "the search was abandoned";
  } else if (work_ > allowance_ && options_.now() - began_ > options_.time_budget) {
    why_ = fmt::format("the search used up its {} after {} steps", time_budget_of(options_), work_);
    advice_ = more_time(options_);
  }
  return !is_spent();
}

}  // namespace checkers::transactions
