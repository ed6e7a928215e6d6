// Checks linearizability of a FIFO queue or a stack into which no value is put twice, without trying orders.
//
// An element is surely inside from the return of its insertion to the call of its removal. The history is linearizable
// unless one of these conflicts exists:
//
//  - A removal found nothing, although at each of its moments some element was surely inside.
//  - Queue: x went in before y, and y came out before x (Henzinger, Sezgin, Vafeiadis 2013).
//  - Stack: of some set of elements, none can be the lowest. The lowest needs a moment in its push, and one in its pop,
//    at which no other is surely inside (Lee, Mathur 2025).
//
// That takes O(n log n). A removal without an answer may have taken an element that nobody returned. In a queue, the
// earliest such removals best take the earliest such elements. For a stack, a search finds out which must take which.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linear/budget.h"
#include "checkers/linear/linearizability.h"
#include "checkers/numbering.h"

namespace checkers::linear {

enum class Container : uint8_t { kQueue, kStack };

// An operation. The default is one that never happened.
struct Period {
  int64_t called = kOpen, returned = kOpen;
  uint32_t position = kNoNumber;  // the caller's number for it
};

// The time that one element spent in the container. `out` does not return before `in` is called.
struct Stay {
  Period in, out;
  uint32_t value = 0;

  bool was_returned() const { return out.position != kNoNumber; }
};

struct ContainerHistory {
  std::vector<Stay> stays;
  std::vector<Period> empties;      // removals that found nothing
  std::vector<int64_t> unanswered;  // the calls of removals of unknown outcome, sorted
};

struct Conflict {
  // With `empty`, the elements that fill its period, one after the other. Otherwise, for a queue, x and y.
  std::vector<Stay> stays;
  std::optional<Period> empty = {};
};

struct ContainerAnswer {
  std::optional<Conflict> conflict = {};
  bool decided = true;
};

ContainerAnswer check_distinct(Container container, ContainerHistory history, Budget& budget);

// The fewest of `stays` of which at each moment of `period` one is surely inside; none if there is a gap. `stays` are
// in order of the returns of their insertions, as those of a stack's conflict are.
std::vector<Stay> filling(std::span<const Stay> stays, const Period& period);

}  // namespace checkers::linear
