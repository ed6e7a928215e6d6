// Shows the operations of one key and their StepTable to the search, as model.h does for built-in models.
#pragma once

#include <span>
#include <vector>

#include "checkers/linear/step_table.h"

namespace checkers::linear {

// The search is far faster if it knows which operations only read, and which overwrite the state. If the key can reach
// few states, all steps are asked for at once, and show that. Otherwise it knows only what the model declares.
class TableModel {
 public:
  static constexpr int32_t kStart = 0;

  // Item::needs is the number of the item's operation in the table.
  TableModel(StepTable& table, std::vector<Item> items);

  const std::vector<Item>& items() const { return items_; }
  int32_t apply(int32_t state, const Item& item) {
    return item.nature == Nature::kBlind ? item.gives : table_.next(state, item.needs);
  }
  static bool same(const Item& a, const Item& b) { return a.needs == b.needs; }
  static bool needed(int32_t /*state*/, int64_t /*moment*/) { return true; }
  size_t bytes() const { return table_.bytes(); }

  bool knows_all_steps() const { return knows_all_; }
  // Asks in two batches for what the search needs at a branch: each of `open` in `state`, and `returning` after each.
  // Without `returning`, the search may need only one of them, and a batch pays only if the state is small.
  void ask_ahead(int32_t state, std::span<const Item* const> open, const Item* returning);
  // The search skips states that nobody sees. After this call it reaches them all.
  void forget_writes();

 private:
  std::vector<int32_t> reachable_states(const std::vector<int32_t>& operations);
  Nature nature_of(int32_t operation, const std::vector<int32_t>& states);

  StepTable& table_;
  std::vector<Item> items_;
  bool knows_all_ = false;
};

}  // namespace checkers::linear
