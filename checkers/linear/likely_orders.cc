#include "checkers/linear/likely_orders.h"

#include <algorithm>
#include <limits>
#include <map>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "checkers/formats/syntax/value_ids.h"
#include "checkers/linear/fields.h"

namespace checkers::linear {

LikelyOrders::LikelyOrders(StepTable& table, const List& operations) : table_(table) {
  ValueIds ids;
  for (const checkers::Value& operation : operations) {
    const checkers::Value &input = operation["input"], &output = operation["output"];
    const bool tells = !output.is_null() && (input.is_null() || !only_acknowledges(input, output));
    values_.push_back({input.is_null() ? kNoNumber : ids.id(input), tells ? ids.id(output) : kNoNumber});
  }
}

// For each item that puts a value in, the call of the one that seems to have taken it out; else kOpen.
std::vector<int64_t> LikelyOrders::departures(std::span<const Item> items, bool oldest_first) const {
  std::vector<std::pair<int64_t, size_t>> events;
  for (size_t i = 0; i < items.size(); ++i) {
    const auto [input, output] = values_of(items[i]);
    if (input != kNoNumber || output != kNoNumber)
      events.emplace_back(output == kNoNumber ? items[i].called : items[i].returned, i);
  }
  std::sort(events.begin(), events.end());
  std::vector<int64_t> calls(items.size(), kOpen);
  std::multimap<uint32_t, size_t> inside;  // from a value to the items that put it in, the oldest first
  for (const auto& [time, i] : events) {
    const auto [input, output] = values_of(items[i]);
    if (output == kNoNumber) {
      inside.emplace(input, i);
    } else if (const auto [first, end] = inside.equal_range(output); first != end) {
      calls[inside.extract(oldest_first ? first : std::prev(end)).mapped()] = items[i].called;
    }
  }
  return calls;
}

std::vector<Ranks> LikelyOrders::for_search(std::span<const Item> items) const {
  std::vector<Ranks> orders(1);
  for (const Item& item : items) orders[0].emplace_back(0, item.called, 0);
  for (const bool as_queue : {true, false}) {
    const std::vector<int64_t> leaves = departures(items, as_queue);
    const bool any_leaves = std::ranges::any_of(leaves, [](int64_t call) { return call != kOpen; });
    if (!any_leaves && !as_queue) break;  // both orders are that of the returns
    Ranks& ranks = orders.emplace_back();
    for (size_t i = 0; i < items.size(); ++i) {
      // What puts a value in waits for all that does not. What was never answered comes last, unless its value was
      // seen.
      const bool gives = any_leaves && has_input(items[i]) && values_of(items[i]).output == kNoNumber;
      const int stage = items[i].crashed() && leaves[i] == kOpen ? 2 : gives ? 1 : 0;
      ranks.emplace_back(stage, !gives ? 0 : as_queue ? leaves[i] : -leaves[i], items[i].returned);
    }
  }
  orders.emplace_back();
  return orders;
}

// A write and the reads of its value form a group. One group must precede another if its first return precedes the
// other's last call. Unless that holds both ways, the sums of these two times are in the same order.
std::vector<const Item*> LikelyOrders::order_of_register(std::span<const Item> items) const {
  struct Group {
    int64_t first_return = kOpen, last_call = 0;
  };
  std::unordered_map<uint32_t, Group> groups;
  for (const Item& item : items) {
    const auto [input, output] = values_of(item);
    if (input == kNoNumber) continue;
    if (output != kNoNumber || !groups.try_emplace(input, Group{item.returned, item.called}).second) return {};
  }
  for (const Item& item : items) {
    const auto group = groups.find(values_of(item).output);
    if (group == groups.end()) continue;
    group->second = {std::min(group->second.first_return, item.returned),
                     std::max(group->second.last_call, item.called)};
  }
  std::vector<std::tuple<int64_t, uint32_t, bool, const Item*>> sorted;
  for (const Item& item : items) {
    const bool reads = !has_input(item);
    const auto group = groups.find(reads ? values_of(item).output : values_of(item).input);
    if (group == groups.end()) {
      if (!item.crashed())
        sorted.emplace_back(std::numeric_limits<int64_t>::min(), 0, reads, &item);  // the first state
    } else if (group->second.first_return != kOpen) {
      sorted.emplace_back(group->second.first_return + group->second.last_call, group->first, reads, &item);
    }
  }
  std::sort(sorted.begin(), sorted.end());
  std::vector<const Item*> order;
  for (const auto& each : sorted) order.push_back(std::get<const Item*>(each));
  return order;
}

// Takes the steps of `part` from `state` on. Foresees that a write leaves what it leaves in the first state, and that a
// read changes nothing. Returns false if a step does otherwise.
bool LikelyOrders::follow(std::span<const Item* const> part, int32_t& state) {
  std::vector<StepTable::Question> questions;
  for (const Item* item : part) {
    // The reads of the first part show whether the model refuses any answer at all.
    if (has_input(*item) || state == 0) questions.emplace_back(0, item->needs);
  }
  table_.ask(questions);
  questions.clear();
  for (const Item* item : part) {
    questions.emplace_back(state, item->needs);
    if (has_input(*item)) state = table_.next(0, item->needs);
    if (state == kRefused) return false;
  }
  table_.ask(questions);
  for (size_t i = 0; i < questions.size(); ++i) {
    const int32_t foreseen = i + 1 < questions.size() ? questions[i + 1].first : state;
    if (table_.next(questions[i].first, questions[i].second) != foreseen) return false;
  }
  return true;
}

bool LikelyOrders::fit_a_register(std::span<const Item> items, Budget& budget) {
  constexpr size_t kFirstPart = 64, kLargestPart = 4096;
  if (items.size() < kFirstPart) return false;  // the search is as quick, and tests the model in more states
  const std::vector<const Item*> order = order_of_register(items);
  // Even if only the beginning respects the times, its steps are worth asking for: the search will need them.
  size_t in_time = 0;
  for (int64_t latest = std::numeric_limits<int64_t>::min();
       in_time < order.size() && order[in_time]->returned >= latest; ++in_time)
    latest = std::max(latest, order[in_time]->called);
  Budget::Memory memory(budget);
  int32_t state = 0;
  size_t done = 0;
  while (done < in_time && !budget.spent() && memory.grow_to(table_.bytes())) {
    const size_t size = std::min(in_time - done, std::clamp(4 * done, kFirstPart, kLargestPart));
    if (!follow(std::span(order).subspan(done, size), state)) break;
    done += size;
    budget.advance(static_cast<int64_t>(size));
  }
  budget.advance(-static_cast<int64_t>(done));
  return done > 0 && done == order.size();
}

}  // namespace checkers::linear
