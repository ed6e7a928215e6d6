// Checks linearizability of any history by a depth-first search over the moments at which operations return.
//
// Operations take effect as late as possible ("just in time": Lowe, "Testing for linearizability", Concurrency and
// Computation 2017). Nothing is decided until an operation X returns that has not taken effect yet. Then some of the
// open operations take effect in some order, with X last. A configuration is the state plus the status of each open
// operation. Four rules keep the configurations few, without losing any linearization:
//
//  1. An operation that only reads takes effect as soon as the state matches, because that rules nothing out.
//  2. When a blind write takes effect, any other open write or append could have taken effect unseen just before it. So
//     could one that would not change the current state. These are marked "spare": until they return, they may still be
//     used or not. Hence a blind write is tried only if it is X, or if an open operation needs its value. A spare one
//     that returns is tried only if some operation may still need its value.
//  3. Operations of unknown outcome with the same effect are interchangeable, so it suffices to count those used.
//  4. A configuration is dropped if one already tried at the same return dominates it: that one has the same state and
//     the same operations left, except that it has done more reads, has more spares, or has used fewer operations of
//     unknown outcome.
//
// Time and memory can still be exponential in the number of concurrent operations, hence the budget.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/linear/budget.h"
#include "checkers/linear/model.h"

namespace checkers::linear {

struct SearchAnswer {
  enum class Verdict { kOrder, kNoOrder, kUndecided } verdict = Verdict::kOrder;
  uint64_t configurations = 0;
  // `stuck` is the operation whose return the search could not get past. `under_way` lists all operations that were
  // open at that moment. Neither is set if the verdict is kOrder.
  uint32_t stuck = 0;
  std::vector<uint32_t> under_way;
  std::vector<int32_t> states;  // a few of the states that the search reached at the return of `stuck`
};

inline constexpr uint64_t kNoLimit = ~uint64_t{0};

// `most` limits the number of configurations to try.
SearchAnswer search(RegisterModel& model, Budget& budget, uint64_t most = kNoLimit);
SearchAnswer search(GeneralModel& model, Budget& budget, uint64_t most = kNoLimit);

}  // namespace checkers::linear
