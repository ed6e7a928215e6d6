// Guesses in which order the operations of a StepModel took effect. A guess only saves time: the model confirms every
// step, and the search still tries all orders.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/linear/search.h"
#include "checkers/linear/step_table.h"
#include "checkers/numbering.h"

namespace checkers::linear {

// Item::needs is the number of an operation of the table. Items are in order of their calls.
class LikelyOrders {
 public:
  // `operations` are those of the table.
  LikelyOrders(StepTable& table, const List& operations);

  // The orders in which to search: that of the calls; those that a queue and a stack would give to the values that
  // some operation returns; and last the search's own.
  std::vector<Ranks> for_search(std::span<const Item> items) const;

  // True if the model allows the order that a register with distinct values would have. The states along that order
  // can be foreseen, so that the model gets its steps in large batches. A search has to wait for each answer.
  bool fit_a_register(std::span<const Item> items, Budget& budget);
  bool has_input(const Item& item) const { return values_of(item).input != kNoNumber; }

 private:
  struct Values {
    uint32_t input, output;  // numbers of values; kNoNumber for null, and for an output that only acknowledges
  };

  const Values& values_of(const Item& item) const { return values_[static_cast<size_t>(item.needs)]; }
  std::vector<int64_t> departures(std::span<const Item> items, bool oldest_first) const;
  std::vector<const Item*> order_of_register(std::span<const Item> items) const;
  bool follow(std::span<const Item* const> part, int32_t& state);

  StepTable& table_;
  std::vector<Values> values_;  // of each operation
};

}  // namespace checkers::linear
