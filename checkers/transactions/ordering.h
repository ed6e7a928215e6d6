// Points in one order that keeps all links between them, while links come and go: an incremental topological order.
// A new link moves only the points that it must, so that its cost does not grow with the history.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/transactions/graph.h"
#include "checkers/transactions/steps.h"

namespace checkers::transactions {

// `from` must come before `to`.
struct Link {
  uint32_t from = 0, to = 0;
  Edge edge = Edge::kOn;
  uint32_t guess = kNone;  // the caller's number of the guess that the link rests on; kNone: the link is certain
};

class Ordering {
 public:
  // `links`: how many there may be, to save memory.
  Ordering(uint32_t points, size_t links);

  // First the certain links, in any order; then `arrange`, once.
  void add_unchecked(const Link& link);
  // Orders the points by their `times`, but each after all that are linked to it. Returns the links that it took out
  // because they close a cycle.
  std::vector<Link> arrange(const std::vector<int64_t>& times);

  bool before(uint32_t first, uint32_t second) const { return points_[first].label < points_[second].label; }
  // False: the link would close a cycle, and nothing has changed.
  bool add(const Link& link);
  void remove(const Link& link);

  bool leads(uint32_t from, uint32_t to) { return before(from, to) && explore(from, to) == kMet; }
  // The way that is easiest to explain: with few guesses, then with few transactions. Guesses below `proven` count
  // little, and those from `limit` on are not used. Empty: there is none.
  std::vector<Link> way(uint32_t from, uint32_t to, uint32_t proven, uint32_t limit = kNone);

  std::vector<uint32_t> in_order() const;
  template <typename Work>
  void for_each_after(uint32_t point, Work work) const {
    for (uint32_t id = points_[point].links[kForward]; id != kNone; id = links_[id].next[kForward])
      work(links_[id].link().to);
  }

  // How many links were looked at since the last call.
  size_t take_work();
  size_t bytes() const { return points_.size() * sizeof(Point) + links_.size() * sizeof(Stored); }

 private:
  enum Direction : uint8_t { kForward, kBackward, kMet };

  struct Point {
    uint64_t label = 0;                  // ascends along the order
    uint32_t previous = 0, next = 0;     // in the order
    uint32_t links[2] = {kNone, kNone};  // the first in each direction
    uint64_t mark = 0;                   // of the last search that came here
  };
  struct Stored {
    uint32_t from;
    Arrow arrow;
    uint32_t guess;
    uint32_t next[2];  // of the same point, in each direction
    Link link() const { return {from, arrow.to, arrow.kind(), guess}; }
  };

  uint32_t far_end(uint32_t link, int direction) const {
    return direction == kForward ? links_[link].link().to : links_[link].link().from;
  }
  Direction explore(uint32_t from, uint32_t to);
  void take_out(uint32_t point);
  void put_after(uint32_t anchor, const std::vector<uint32_t>& points);

  std::vector<Point> points_;  // and two more, which stand before and after all
  const uint32_t first_, last_;
  std::vector<Stored> links_;
  std::vector<uint32_t> unused_;      // of links_
  std::vector<uint32_t> reached_[2];  // by the last `explore`, in each direction
  uint64_t marks_ = 0;
  size_t work_ = 0;
};

}  // namespace checkers::transactions
