// Checks causal convergence (CCv): whether one order of all writes is consistent with every read. The check runs only
// if the history is causally consistent.
//
// Each read adds constraints: if a session reads write w, every other write of that key known to the session must come
// before w. CCv holds if these constraints and causal order form no cycle.
//
// To narrow the search, the writes are sorted by rank (their position in the replay, see causal_past.h). That order
// satisfies causal order and nearly all constraints. A constraint that points from a higher rank to a lower one is
// called an inversion. Every cycle needs inversions to get back to its lowest rank. So only the writes within the rank
// range of some inversion can lie on a cycle, and each group of overlapping ranges can be searched separately.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/sessions/causal_order.h"
#include "checkers/sessions/causal_past.h"

namespace checkers {

// A read that contradicts the order in which the writes were replayed (causal_past.h). `from` and `to` are positions of
// writes in that order, with `from` < `to`. A session read the write `from` although it knew the write `to`, so `to`
// must come before `from`.
struct Inversion {
  uint32_t from = 0;
  uint32_t to = 0;
};

class WriteOrder {
 public:
  // `past.follow()` must have replayed the whole history, and `inversions` must list every inversion.
  WriteOrder(const SessionHistory& history, CausalPast& past, std::vector<Inversion> inversions);

  // Collects the edges between writes. Returns false if `options` stopped the work early.
  bool collect(const CheckOptions& options);
  // Returns a short cycle as a kCyclicCF flaw, if there is one.
  std::optional<CausalFlaw> find_cycle() const;

 private:
  // Says that one write must come before another. The reason is the step `read`, or causal order if `read` is kNoStep.
  struct Edge {
    uint32_t before = 0;  // `before` and `after` are indices of writes
    uint32_t after = 0;
    uint32_t read = 0;  // the index of the read step that causes the edge
  };

  void add_causal_edges();
  std::vector<uint32_t> on_cycles(const std::vector<uint32_t>& first, const std::vector<uint32_t>& out) const;
  uint32_t part(uint32_t write) const { return part_[past_.rank(write)]; }
  bool together(uint32_t a, uint32_t b) const { return part(a) != 0 && part(a) == part(b); }

  const SessionHistory& history_;
  CausalPast& past_;
  // The group of each write, indexed by the write's rank in the replay. Inversions whose ranges of ranks overlap form
  // one group. 0 means that no range contains the write, so it cannot be on a cycle.
  std::vector<uint32_t> part_;
  std::vector<Edge> edges_;  // the edges that were derived from reads, followed by the edges of causal order
  size_t read_edges_ = 0;
};

}  // namespace checkers
