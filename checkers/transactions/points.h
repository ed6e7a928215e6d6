// Expresses an isolation model as points and links that must not form a cycle. Under snapshot isolation a transaction
// is two points, its start and its commit (see in_two_points); under other models it is one point. Joints are points
// too. The end of each chain is also a point: the moment by which all readers have read the chain's last version.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "checkers/transactions/chains.h"
#include "checkers/transactions/models.h"
#include "checkers/transactions/ordering.h"

namespace checkers::transactions {

class Points {
 public:
  Points(const Steps& steps, const Graph& certain, const Chains& chains, const Model& model);

  uint32_t size() const { return size_; }
  uint32_t chains() const { return static_cast<uint32_t>(spans_.size()); }
  uint32_t key(uint32_t chain) const { return steps_.versions[chains_.all[chain].first].key; }
  uint32_t transaction_at(uint32_t point) const { return point / each_; }
  // The point at which a chain's first version is committed.
  uint32_t first(uint32_t chain) const { return commit(spans_[chain].first_writer); }
  // The point of the last read of a chain's last version. If nobody read that version, the point at which it is
  // committed.
  uint32_t last(uint32_t chain) const {
    return spans_[chain].end != kNone ? spans_[chain].end : commit(spans_[chain].last_writer);
  }
  // The approximate time of each point, as an event index.
  std::vector<int64_t> times() const;

  // Adds the certain links to `ordering`. For the model consistent view, the rw links are returned instead of added,
  // because that model allows cycles with several rw links.
  std::vector<Link> link(Ordering& ordering) const;
  // The links that follow if chain `first` precedes chain `second`: a ww link, and also an rw link if anybody read the
  // last version of `first`.
  std::array<std::optional<Link>, 2> links_if(uint32_t first, uint32_t second, uint32_t guess) const;
  // True if `chain` was written or read before the first write of `other` began. Most stores keep that order, whatever
  // they promise.
  bool is_first_in_time(uint32_t chain, uint32_t other) const;
  // Guesses whether `chain` comes before `other`, from the times of their writes and of their reads.
  bool is_likely_first(uint32_t chain, uint32_t other) const;

 private:
  struct Span {
    uint32_t first_writer = 0, last_writer = 0;
    uint32_t end = kNone;  // the point for the chain's end; kNone if nobody read the chain's last version
    // The earliest return and the latest call among these transactions: the chain's first writer, its last writer, and
    // the readers of its last version.
    int64_t first_answer = 0, last_call = 0;
  };

  void link_updates(Ordering& ordering) const;
  uint32_t start(uint32_t transaction) const { return each_ * transaction; }
  uint32_t commit(uint32_t transaction) const { return each_ * transaction + each_ - 1; }
  uint32_t joint(uint32_t vertex) const { return vertex + (each_ - 1) * certain_.transactions(); }

  const Steps& steps_;
  const Graph& certain_;
  const Chains& chains_;
  const Model model_;
  const uint32_t each_;  // points per transaction
  uint32_t size_;
  std::vector<Span> spans_;  // indexed by chain
};

}  // namespace checkers::transactions
