// Explains a counter value that no sum of the adds can give. The cause is often ambiguous: a value that is too low may
// mean a lost increment or a doubled decrement. The explanation lists the operations that may be responsible, and names
// a specific anomaly only if just one fits.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/counter/counter_history.h"
#include "checkers/explain.h"

namespace checkers {

struct CounterFault {
  int64_t off = 0;          // how far the counter's value is above (> 0) or below (< 0) the possible range
  int64_t began = 0;        // an event index; adds that returned before it must be included in the value
  int64_t ended = 0;        // an event index; adds that began after it cannot be included in the value
  bool surplus = true;      // whether the cause may be an add that was wrongly counted
  bool shortage = true;     // whether the cause may be an add that was lost
  bool may_repeat = false;  // whether the store may apply an add twice although it was sent once
};

struct UpdateAnomalies {
  const char* update;
  Anomaly lost, repeated, failed, surplus;
};
inline constexpr UpdateAnomalies kOfIncrements = {"increment", Anomaly::kLostIncrement, Anomaly::kIncrementCountedTwice,
                                                  Anomaly::kFailedIncrementCounted, Anomaly::kSumTooHigh};
inline constexpr UpdateAnomalies kOfDecrements = {"decrement", Anomaly::kLostDecrement, Anomaly::kDecrementCountedTwice,
                                                  Anomaly::kFailedDecrementCounted, Anomaly::kSumTooLow};

// True for an increment if `up`, and otherwise for a decrement. Adding 0 is neither.
bool moves_counter(const Operation& add, bool up);

Text mention_update(const Operation& add);  // "+3 (event 12)"

struct CounterBlame {
  Anomaly anomaly = Anomaly::kImpossibleSum;
  std::vector<const Operation*> suspects;  // a few operations that may be the cause
  Text words;                              // further steps about the suspects, or empty
};

// Finds the possible causes of the wrong value that `fault` describes. Takes O(adds).
CounterBlame blame(const CounterHistory& counter, const CounterFault& fault);

}  // namespace checkers
