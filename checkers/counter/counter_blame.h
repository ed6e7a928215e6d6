// What is told of a counter whose value no sum explains. The value says how far it is off, and not what did it: too
// little may be a lost increment, or a decrement that counted twice. Nobody is named who cannot have done it, and one
// kind of fault only where no other fits.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/counter/counter_history.h"

namespace checkers {

struct CounterFault {
  int64_t off = 0;          // above (> 0) or below (< 0) all that was possible
  int64_t began = 0;        // adds that were over by then had to count …
  int64_t ended = 0;        // … and those that began later did not
  bool surplus = true;      // may something have counted that should not have?
  bool shortage = true;     // may something not have counted that should have?
  bool may_repeat = false;  // may the store apply an operation twice that was sent once? Nobody knows how it works
};

struct CounterBlame {
  std::string anomaly;                     // "lost increment", "decrement counted twice", "sum too low" …
  std::vector<const Operation*> suspects;  // a few
  std::string words;                       // sentences that name them, with a space before each; or none
};

// O(adds).
CounterBlame blame(const CounterHistory& counter, const CounterFault& fault);

}  // namespace checkers
