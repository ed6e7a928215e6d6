// Checks linearizability in linear time, for a register in which no value is written twice (Gibbons and Korach,
// "Testing shared memories", SIAM J. Comput. 1997). It is extended here to compare-and-set and to unknown outcomes.
//
// The write of a value and its reads form a cluster. A compare-and-set from u to v ties the cluster of v to that of u,
// because nothing can come between them; tied clusters form a block. A linearization is an order of whole blocks. Only
// two moments of a block matter: its first return f and its last call s. Block X must precede block Y if and only if
// f(X) < s(Y). Two blocks contradict each other if each must precede the other. If no two do, all can be ordered,
// because any longer cycle contains such a pair. In a contradicting pair at least one block has f < s; the interval
// from f to s is its zone. So it suffices to compare every block with the sorted zones.
//
// A write of unknown outcome has f = never: it comes last, or not at all. A compare-and-set of unknown outcome counts
// only if its value was seen.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "checkers/linear/finding.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

struct ZoneAnswer {
  // False if a value is written twice or the key is not a plain register. The answer then says nothing about the key.
  bool applies = false;
  // The violation, if there is one. The positions in the finding refer to the `operations` given to judge_by_zones().
  std::optional<Finding> finding;
};

inline constexpr std::string_view kAppended = "append";

// Judges the operations of one key, at `positions` in order of `called`. Takes O(n), or O(n log n) if the zones are far
// from sorted. `made_by` is the word for a kCas in explanations. If `made_by` is kAppended, only reads show what a kCas
// replaced.
ZoneAnswer judge_by_zones(const std::vector<Operation>& operations, std::span<const uint32_t> positions, Value initial,
                          std::string_view made_by = "compare-and-set");

}  // namespace checkers::linear
