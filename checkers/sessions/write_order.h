// Checks whether one order of all writes is consistent with every read (CCv). It runs only if there is no other causal
// flaw.
//
// A read of w implies that all other writes of the key that its session knew come before w. The order by rank
// (causal_past.h) satisfies causal order and nearly all such reads; a read that it does not satisfy is an inversion. In
// a cycle, only inversions lead to a lower rank. So all writes of a cycle lie within overlapping inversions, and all
// other writes can be ignored.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/sessions/causal_order.h"
#include "checkers/sessions/causal_past.h"

namespace checkers {

// A reader knew the write of rank `to` but read the write of the lower rank `from`, so `to` must come before `from`.
struct Inversion {
  uint32_t from = 0;
  uint32_t to = 0;
};

class WriteOrder {
 public:
  // `past.follow()` must have replayed the whole history, and `inversions` must list every inversion.
  WriteOrder(const SessionHistory& history, CausalPast& past, std::vector<Inversion> inversions);

  // Collects the edges between writes. Returns false if `judging` stopped the work early.
  bool collect(const Judging& judging);
  // Returns a short cycle as a kCyclicCF flaw, if there is one.
  std::optional<CausalFlaw> find_cycle() const;

 private:
  // Says that one write must come before another. The reason is the step `read`, or causal order if `read` is kNoStep.
  struct Edge {
    uint32_t before = 0;  // `before` and `after` are numbers of writes
    uint32_t after = 0;
    uint32_t read = 0;  // the step number of the read that causes the edge
  };

  void add_causal_edges();
  std::vector<uint32_t> on_cycles(const std::vector<uint32_t>& first, const std::vector<uint32_t>& out) const;
  uint32_t part(uint32_t write) const { return part_[past_.rank(write)]; }
  bool together(uint32_t a, uint32_t b) const { return part(a) != 0 && part(a) == part(b); }

  const SessionHistory& history_;
  CausalPast& past_;
  // Per rank, the group of overlapping inversions that it lies in; 0 if its write cannot be on a cycle.
  std::vector<uint32_t> part_;
  std::vector<Edge> edges_;  // the edges that come from reads are first
  size_t read_edges_ = 0;
};

}  // namespace checkers
