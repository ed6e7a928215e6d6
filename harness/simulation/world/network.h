// The simulated network between nodes. Whether and when a message arrives depends on a hash of the seed and the
// message's identity (world.h), not on a random number stream. So adding or removing one message changes no other
// message.
//
// Modelled: latency between two bounds, loss, duplication, one-way cuts, links that are slower by a fixed time, and
// delivery either in order for each pair of nodes (as over one TCP connection) or in any order.
//
// Bandwidth is in narrow_links.h. Not modelled: partly transmitted messages. Each message is lost independently,
// whereas TCP would lose the rest of the connection too. Nodes must tolerate this harsher model.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "harness/base/random.h"
#include "node/base/time.h"

namespace harness::sim {

using node::Duration;
using node::Instant;

// A delay that is added to the network's own latency, with the distributions that Maelstrom offers.
struct Delay {
  enum class Distribution { kConstant, kUniform, kExponential };
  std::chrono::milliseconds mean{0};
  Distribution distribution = Distribution::kConstant;  // all but kConstant reorder messages

  Duration of(uint64_t drawn) const;
  friend bool operator==(const Delay&, const Delay&) = default;
};

struct NetworkSetup {
  Duration shortest = std::chrono::microseconds(200);
  Duration longest = std::chrono::milliseconds(2);
  Share drawn = {};  // the share of messages and disk syncs that take a random time; the rest take the minimum
  int lost_percent = 0;
  int doubled_percent = 0;
  bool in_order = true;  // keeps the order of messages between each pair of nodes
  Delay delay = {};
};

class Network {
 public:
  // Nodes are numbered from 0.
  Network(uint64_t seed, const NetworkSetup& setup, size_t nodes)
      : seed_(seed), setup_(setup), nodes_(nodes), links_(nodes * nodes) {}

  // The arrival times of one message: none if it is lost, two if it is duplicated. A message from a node to itself is
  // never lost.
  struct Arrivals {
    int count = 0;
    Instant at[2] = {};
  };
  Arrivals send(Instant now, uint64_t identity, int from, int to);

  // Cuts one direction of a link. Messages in flight in that direction are lost too.
  void cut(int from, int to) { link(from, to).cut = true; }
  void heal();
  bool is_cut(int from, int to) const { return links_[at(from, to)].cut; }
  // Adds `by` to the latency of one direction of a link. 0 restores the usual latency.
  void slow(int from, int to, Duration by) { link(from, to).extra = by; }
  void set(const NetworkSetup& setup) { setup_ = setup; }
  const NetworkSetup& setup() const { return setup_; }

  // take_disturbed() returns how many messages were lost, duplicated or reordered since its last call. take_delayed()
  // does the same for messages that took a slow link.
  uint64_t take_disturbed() { return std::exchange(disturbed_, 0); }
  uint64_t take_delayed() { return std::exchange(delayed_, 0); }

 private:
  struct Link {
    Instant last_arrival{0};
    Duration extra{0};
    bool cut = false;
  };
  size_t at(int from, int to) const { return static_cast<size_t>(from) * nodes_ + static_cast<size_t>(to); }
  Link& link(int from, int to) { return links_[at(from, to)]; }

  uint64_t seed_;
  NetworkSetup setup_;
  size_t nodes_ = 0;
  std::vector<Link> links_;
  uint64_t disturbed_ = 0;
  uint64_t delayed_ = 0;
};

}  // namespace harness::sim
