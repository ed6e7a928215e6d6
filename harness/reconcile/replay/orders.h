// Uses the type's own updates as its sequential specification: it repeats the updates that a state knows, one after
// the other, in the orders that respect causality.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "harness/reconcile/replay/state.h"

namespace harness::reconcile {

class States;

// A state with more updates is left out, and so is one with more orders unless a sample of them clears it.
inline constexpr size_t kMaxUpdatesInOrder = 64;
inline constexpr size_t kMaxOrders = 200;

class Orders {
 public:
  // The value that every order gives.
  struct Demand {
    Json value;
    size_t orders;
  };
  // Selects what is compared of a value.
  using Part = std::function<Json(const Json& value)>;

  Orders(States& states, const Rules& rules, Coverage& coverage);

  // Keeps the request of an update that was not refused. Updates are added in the order of their numbers.
  void add(const Json& request, int step) { updates_.push_back({request, step}); }
  // Returns a demand only if all orders of the `known` updates were tried, and all give one value that is not `shown`.
  // So the first order that gives `shown` ends the comparison, and a correct type usually needs only one.
  std::optional<Demand> unmet_demand(const Updates& known, const Json& shown, const Part& part = std::identity());

 private:
  using Order = std::vector<size_t>;
  struct Made {
    Json request;
    int step;
  };
  // The beginning of one or more orders. Each beginning is run only once.
  struct Prefix {
    State state;  // its name is the actor of the last update that was not refused
    const Prefix* before = nullptr;
    std::map<size_t, Prefix*> next = {};  // by the next update; null if the type does not list its operation here
  };

  std::vector<size_t> ready(const Updates& left) const;
  std::vector<Order> sample_of(const Updates& known) const;
  bool list_all(const Updates& left, Order& begun, std::vector<Order>& all) const;
  const Json* value_after(const Order& order, Prefix& start);
  Prefix* extend(const Prefix& prefix, const Json& request);
  State handed_over(const Prefix& prefix, const std::string& actor);

  States& states_;
  const Rules& rules_;
  Coverage& coverage_;
  std::vector<Made> updates_;
  Prefix start_;
  std::deque<Prefix> prefixes_;
};

}  // namespace harness::reconcile
