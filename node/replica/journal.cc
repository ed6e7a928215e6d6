#include "node/replica/journal.h"

#include "node/base/holds.h"

#include <algorithm>
#include <cassert>

namespace node {

namespace {
constexpr Duration kLateness = std::chrono::milliseconds(500);
}

uint64_t Journal::write(Turn& turn, Timers& timers, Table table, const std::string& key,
                        std::optional<std::string> value, std::string_view news) {
  Persist persist{next_++, table, key, std::move(value), turn.cause, std::string(news)};
  uint64_t number = persist.number;
  changes_ += table != Table::kState || key.front() != kBookkeeping;
  if (hooks_.planted(Bug::kPersistLate)) {
    late_.push_back(std::move(persist));
    timers.add(turn.now + kLateness, {Timer::Kind::kLatePersist, number});
  } else if (hooks_.has_plugin(plugin::Role::kJournal)) {
    late_.push_back(std::move(persist));
  } else {
    turn.effects.emplace_back(std::move(persist));
  }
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

void Journal::release(Turn& turn, uint64_t through) {
  for (; !late_.empty() && late_.front().number <= through; late_.pop_front()) {
    turn.effects.push_back(std::move(late_.front()));
  }
}

}  // namespace node
