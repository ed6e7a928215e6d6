// What the reads of one cart or set say about each of its additions.
//
// A read is quiet if it cannot have missed any earlier write. What it shows is what those writes have come to, so none
// of them can change the cart again.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "checkers/collections/cart_history.h"
#include "checkers/common/lag.h"

namespace checkers {

class Sightings {
 public:
  Sightings(const CheckerInput& input, const Lag& lag, const KeyOperations& key, const CartHistory& cart);

  // When the first read that shows the addition returned, or kNever.
  int64_t first_shown(const Operation& add) const;
  // A quiet read that shows the addition, or lacks it, and has returned before `later` began; or null.
  const Operation* quiet_read(const Operation& add, bool shows, const Operation& later) const;

 private:
  // The last quiet read that agrees with the first, until any read contradicts them.
  struct Agreement {
    const Operation* read = nullptr;
    bool is_broken = false;

    void note(const Operation& next, bool agrees, bool is_quiet);
  };
  struct Sighting {
    const Addition* addition = nullptr;
    bool is_only_one = false;  // of its item, so that a read need not have tags to tell it apart
    int64_t first_shown = kNever;
    const Operation* last_shown = nullptr;
    Agreement present = {}, absent = {};
  };
  void note(const ShownCart& shown, bool is_quiet, const Lag& lag);

  std::unordered_map<const Operation*, Sighting> sightings_;
};

}  // namespace checkers
