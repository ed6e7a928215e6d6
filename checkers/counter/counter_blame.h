// Explains a counter value that no sum of increments allows. The size of the error is known, but not its cause: a value
// that is too low may mean a lost increment or a doubled decrement. So the explanation names only operations that can
// be the cause, and names a specific anomaly only if no other anomaly fits.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/counter/counter_history.h"

namespace checkers {

struct CounterFault {
  int64_t off = 0;          // how far the counter's value is above (> 0) or below (< 0) the possible range
  int64_t began = 0;        // adds that returned before this event had to count
  int64_t ended = 0;        // adds that began after this event cannot have counted
  bool surplus = true;      // whether an add may have counted that should not have
  bool shortage = true;     // whether an add that had to count may be missing
  bool may_repeat = false;  // whether the store may apply an add twice although it was sent once
};

struct CounterBlame {
  std::string anomaly;                     // "lost increment", "decrement counted twice", "sum too low" …
  std::vector<const Operation*> suspects;  // a few operations that may be the cause
  std::string words;                       // sentences about the suspects, each with a leading space; may be empty
};

// Finds the possible causes of the wrong value that `fault` describes. Takes O(adds).
CounterBlame blame(const CounterHistory& counter, const CounterFault& fault);

}  // namespace checkers
