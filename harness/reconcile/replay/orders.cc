#include "harness/reconcile/replay/orders.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <random>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/states.h"

namespace harness::reconcile {

Orders::Orders(States& states, const Rules& rules, Coverage& coverage)
    : states_(states), rules_(rules), coverage_(coverage) {}

std::optional<Orders::Demand> Orders::unmet_demand(const Updates& known, const Json& shown, const Part& part) {
  Coverage::Comparisons& count = coverage_.comparisons;
  std::optional<Json> common;
  // Returns the counter of the reason if this order shows that nothing is to be demanded.
  const auto clears = [&](const Order& order, Prefix& start) -> int64_t* {
    const Json* value = value_after(order, start);
    if (value == nullptr) return &count.unlisted;
    Json given = part(*value);
    if (common && given != *common) return &count.undecided;
    if (given == shown) return &count.matched;
    common = std::move(given);
    return nullptr;
  };
  const auto any_clears = [&](const std::vector<Order>& orders, Prefix& start) {
    return std::ranges::any_of(orders, [&](const Order& order) {
      int64_t* reason = clears(order, start);
      if (reason != nullptr) ++*reason;
      return reason != nullptr;
    });
  };

  const bool is_short = known.count() <= kMaxUpdatesInOrder;
  if (is_short) {
    // The order in which the updates were made respects causality.
    Order first;
    for (size_t update = 0; update < updates_.size(); ++update) {
      if (known[update]) first.push_back(update);
    }
    if (any_clears({first}, start_) || any_clears(sample_of(known), start_)) return std::nullopt;
  }
  std::vector<Order> all;
  if (Order begun; !is_short || !list_all(known, begun, all)) {
    ++count.too_many;
    return std::nullopt;
  }
  // One order is run twice, since updates that use a clock or random numbers determine no value.
  if (Prefix again; any_clears(all, start_) || any_clears({all[0]}, again)) return std::nullopt;
  return Demand{std::move(*common), all.size()};
}

// Those of the updates that are `left` which may come next.
std::vector<size_t> Orders::ready(const Updates& left) const {
  std::vector<size_t> updates;
  for (size_t update = 0; update < updates_.size(); ++update) {
    if (left[update] && (states_.causes_of(update) & left).none()) updates.push_back(update);
  }
  return updates;
}

// Orders that differ much, unlike neighbours in the list of all orders. The first prefers the latest updates.
std::vector<Orders::Order> Orders::sample_of(const Updates& known) const {
  constexpr size_t kSampleSize = 4;
  std::minstd_rand random;
  std::vector<Order> sample(kSampleSize);
  for (Order& order : sample) {
    for (Updates left = known; left.any(); left.reset(order.back())) {
      const std::vector<size_t> next = ready(left);
      order.push_back(&order == sample.data() ? next.back() : next[random() % next.size()]);
    }
  }
  return sample;
}

// Adds the orders that continue `begun` with the updates that are `left`. Returns false if they are too many.
bool Orders::list_all(const Updates& left, Order& begun, std::vector<Order>& all) const {
  if (left.none()) all.push_back(begun);
  for (const size_t update : ready(left)) {
    begun.push_back(update);
    if (!list_all(Updates(left).reset(update), begun, all)) return false;
    begun.pop_back();
  }
  return all.size() <= kMaxOrders;
}

// Returns null if the type does not list one of the operations when its turn comes.
const Json* Orders::value_after(const Order& order, Prefix& start) {
  std::vector<int> steps;
  try {
    Prefix* prefix = &start;
    for (const size_t update : order) {
      steps.push_back(updates_[update].step);
      const auto [next, is_new] = prefix->next.try_emplace(update);
      if (is_new) next->second = extend(*prefix, updates_[update].request);
      prefix = next->second;
      if (prefix == nullptr) return nullptr;
    }
    return &states_.read(prefix->state).value;
  } catch (Failure& failure) {
    failure.text += fmt::format("\nThis happened when the updates of these steps were repeated in a row: {}",
                                abbreviated(fmt::format("{}", fmt::join(steps, ", "))));
    throw;
  }
}

Orders::Prefix* Orders::extend(const Prefix& prefix, const Json& request) {
  const State before = handed_over(prefix, request["actor"]);
  const std::vector<Json> listed = states_.own_operations(before);
  if (std::ranges::find(listed, request["operation"]) == listed.end()) return nullptr;
  States::Updated updated = states_.update(before, request, {});
  return &prefixes_.emplace_back(Prefix{updated.refusal ? prefix.state : states_.save(updated.state), &prefix});
}

// A live replica may keep data of its own actor, such as a counter for IDs, which another actor does not pass on. So an
// actor that has had a turn goes on from its own state.
State Orders::handed_over(const Prefix& prefix, const std::string& actor) {
  const Prefix* own = rules_.features.live && prefix.state.name != actor ? &prefix : nullptr;
  while (own != nullptr && own->state.name != actor) own = own->before;
  if (own == nullptr) return states_.load(prefix.state, kScratch, actor);
  State state = states_.merge(states_.load(own->state, kScratch, actor), prefix.state);
  state.name = actor;
  return state;
}

}  // namespace harness::reconcile
