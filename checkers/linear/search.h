// Checks linearizability of any history by a depth-first search over the moments at which operations return.
//
// Operations take effect as late as possible ("just in time": Lowe, "Testing for linearizability", Concurrency and
// Computation 2017). The search branches only when an operation X returns that has not taken effect yet. Then some of
// the open operations take effect in some order, with X last. A configuration is the object's state plus the status of
// each open operation. Four rules reduce the number of configurations, without losing any linearization:
//
//  1. An operation that only reads takes effect as soon as the state matches. Waiting longer has no advantage.
//  2. An open write or append is marked "spare" once it could have taken effect unnoticed. That is the case when a
//     blind write (one that overwrites the whole state) takes effect, or when the operation would not change the
//     current state. A spare operation may count as done, or may still take effect until it returns. As a result:
//     - A blind write is tried only if it is X, or if an open operation needs its value.
//     - When a spare blind write returns, it is applied only if some operation may still need its value.
//  3. Operations of unknown outcome with the same effect are interchangeable, so the search only counts how many of
//     them it has used.
//  4. A configuration is dropped if it is dominated by one already tried at the same return. A dominates B if they are
//     equal, except that A has done more reads, has more spare operations, or has used fewer of unknown outcome.
//
// Time and memory can still be exponential in the number of concurrent operations, so the search has a budget.
#pragma once

#include <cstdint>
#include <span>
#include <tuple>
#include <vector>

#include "checkers/linear/budget.h"
#include "checkers/linear/model.h"

namespace checkers::linear {

class TableModel;

struct SearchAnswer {
  enum class Verdict { kOrder, kNoOrder, kUndecided } verdict = Verdict::kOrder;
  uint64_t configurations = 0;
  // `stuck` is the operation whose return the search could not get past. `under_way` lists all operations that were
  // open at that moment. Neither is set if the search found a linearization (kOrder).
  uint32_t stuck = 0;
  size_t passed = 0;  // how many operations returned before `stuck`
  std::vector<uint32_t> under_way;
  std::vector<int32_t> states;  // a few of the states that the search reached at the return of `stuck`

  // Whether the search gave up at its limit of configurations, and might succeed with a higher one.
  bool has_reached(uint64_t most) const { return verdict == Verdict::kUndecided && configurations >= most; }
};

inline constexpr uint64_t kNoLimit = ~uint64_t{0};

// `most` limits the number of configurations to try.
SearchAnswer search(RegisterModel& model, Budget& budget, uint64_t most = kNoLimit);
SearchAnswer search(GeneralModel& model, Budget& budget, uint64_t most = kNoLimit);

// A rank for each item of the model. At a branch, the search tries the item with the lowest rank first, and asks the
// model for no step that it does not take. Without ranks, it tries first what lets the returning operation take effect.
using Ranks = std::vector<std::tuple<int, int64_t, int64_t>>;
// One search for each of `orders`. They take turns, because a wrong early choice can cost one of them exponential time.
SearchAnswer search(TableModel& model, std::span<const Ranks> orders, Budget& budget, uint64_t most = kNoLimit);

}  // namespace checkers::linear
