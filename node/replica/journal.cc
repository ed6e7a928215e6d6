#include "node/replica/journal.h"

#include "node/base/holds.h"

#include <algorithm>
#include <cassert>

namespace node {

uint64_t Journal::write(Turn& turn, Timers& timers, Table table, const std::string& key,
                        std::optional<std::string> value, std::string_view news) {
  Persist persist{next_++, table, key, std::move(value), turn.cause, std::string(news)};
  uint64_t number = persist.number;
  backlog_.bytes += key.size() + (persist.value ? persist.value->size() : 0);
  changes_ += table != Table::kState || key.front() != kBookkeeping;
  if (hooks.holds_back(turn, timers, persist, on_disk_)) return number;
  turn.effects.emplace_back(std::move(persist));
  return number;
}

void Journal::when(uint64_t number, Continuation then) {
  assert(number <= newest() && "an action waits only for a write that was made");
  if (waits_.empty() || waits_.back().number <= number) return waits_.push_back({number, std::move(then)});
  const auto at = std::upper_bound(waits_.begin(), waits_.end(), number,
                                   [](uint64_t n, const Wait& wait) { return n < wait.number; });
  waits_.insert(at, Wait{number, std::move(then)});
}

void Journal::acknowledge_nothing() {
  std::erase_if(waits_, [](const Wait& wait) { return holds<Acknowledge, LocalCopy>(wait.then); });
}

void Journal::take_due(std::vector<Continuation>& due) {
  due.clear();
  for (; !waits_.empty() && waits_.front().number <= visible_through(); waits_.pop_front()) {
    due.push_back(std::move(waits_.front().then));
  }
}

}  // namespace node
