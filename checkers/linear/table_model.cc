#include "checkers/linear/table_model.h"

#include <algorithm>
#include <unordered_set>

namespace checkers::linear {

TableModel::TableModel(StepTable& table, std::vector<Item> items) : table_(table), items_(std::move(items)) {
  std::unordered_map<int32_t, Nature> natures;
  std::vector<int32_t> operations;
  for (const Item& item : items_) {
    if (natures.try_emplace(item.needs).second) operations.push_back(item.needs);
  }
  const std::vector<int32_t> states = reachable_states(operations);
  for (const int32_t operation : operations) natures[operation] = nature_of(operation, states);
  for (Item& item : items_) {
    item.nature = natures[item.needs];
    item.gives = item.nature == Nature::kBlind ? table_.next(kStart, item.needs) : kAny;
  }
  std::erase_if(items_, [](const Item& item) { return item.crashed() && item.nature == Nature::kSee; });
}

// Gives up when that would cost much more than the search. It always tries two states, so that an operation can show
// that it is possible in one and not in another.
std::vector<int32_t> TableModel::reachable_states(const std::vector<int32_t>& operations) {
  constexpr size_t kMostStates = 128, kMostRounds = 8, kStepsPerItem = 16;
  const size_t most = std::min(kMostStates, kStepsPerItem * items_.size() / operations.size());
  std::vector<int32_t> states = {kStart};
  std::unordered_set<int32_t> reached = {kStart, kRefused};
  size_t done = 0;
  for (size_t round = 0; round < kMostRounds; ++round) {
    std::vector<StepTable::Question> questions;
    for (const size_t until = states.size() > most ? 2 : states.size(); done < until; ++done) {
      for (const int32_t operation : operations) questions.emplace_back(states[done], operation);
    }
    table_.ask(questions);
    for (const auto& [state, operation] : questions) {
      if (const int32_t next = table_.next(state, operation); reached.insert(next).second) states.push_back(next);
    }
  }
  knows_all_ = done == states.size();
  return states;
}

Nature TableModel::nature_of(int32_t operation, const std::vector<int32_t>& states) {
  const int32_t first = table_.next(kStart, operation);
  if (!knows_all_) {
    const Nature declared = table_.declared(operation);
    // A read makes a set of states smaller. A write is refused if the model has failed.
    return (declared == Nature::kSee ? table_.has_sets() : first == kRefused) ? Nature::kOther : declared;
  }
  bool sees = true, blind = true;
  for (const int32_t state : states) {
    const int32_t next = table_.next(state, operation);
    sees = sees && (next == kRefused || next == state);
    blind = blind && next == first;
  }
  return sees ? Nature::kSee : blind ? Nature::kBlind : Nature::kOther;
}

void TableModel::ask_ahead(int32_t state, std::span<const Item* const> open, const Item* returning) {
  if (returning == nullptr && table_.is_large(state)) return;
  std::vector<StepTable::Question> questions;
  for (const Item* item : open) questions.emplace_back(state, item->needs);
  table_.ask(questions);
  if (returning == nullptr) return;
  questions.clear();
  for (const Item* item : open) {
    const int32_t next = apply(state, *item);
    if (next != kRefused && item != returning && returning->nature != Nature::kBlind)
      questions.emplace_back(next, returning->needs);
  }
  table_.ask(questions);
}

void TableModel::forget_writes() {
  for (Item& item : items_) {
    if (item.nature == Nature::kBlind) item.nature = Nature::kOther;
  }
}

}  // namespace checkers::linear
