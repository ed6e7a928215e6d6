// Tells a missing sync from a merge, in a store that is always behind somewhere.
//
// Last-write-wins can take an addition from a cart although every node has shown it, but only through a version that
// was under way meanwhile. That is rare. If it happens to many carts, and just when nodes go down, they have forgotten.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/collections/cart_history.h"
#include "checkers/common/lag.h"

namespace checkers {

class CrashLosses {
 public:
  CrashLosses(const CheckerInput& input, const Lag& lag);

  // The crash at which nodes forgot `add` before `read` began. Null if a merge may have taken it.
  const Event* crash_that_took(const Operation& add, const Operation& read) const;
  // How often a cart went into a crash with additions that all nodes had shown, and how often it lost some of them.
  int64_t trials() const { return trials_; }
  int64_t losses() const { return losses_; }

 private:
  using Reads = std::vector<const Operation*>;
  void follow(const CartHistory& cart);
  void compare(const CartHistory& cart, const Reads& before, const Event& crash, const Operation& after);

  const std::vector<std::string>& nodes_;
  std::vector<const Event*> crashes_;
  int64_t trials_ = 0, losses_ = 0;
  std::unordered_map<const Operation*, const Event*> lost_at_;
};

}  // namespace checkers
