// Helpers that all nemeses use to choose when to strike, and which nodes.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "nemesis/nemesis.h"
#include "workloads/workload.h"

namespace nemesis {

using Nodes = std::vector<std::string>;

struct Span {
  Millis from{0};
  Millis to{0};
};
bool overlap(const Span& a, const Span& b);

// One occurrence of a fault: when it is active, and which nodes it affects.
struct Strike {
  Span span;
  Nodes nodes;
};

// A random duration between 3/4 and 5/4 of `mean`.
Millis around(Millis mean, workloads::Random& random);

// Returns a separate random generator for each nemesis, so that adding a nemesis to a run does not change the random
// choices of the others.
workloads::Random random_of(std::string_view nemesis, uint64_t seed);

Nodes shuffled(Nodes nodes, workloads::Random& random);
// Chooses `count` nodes at random, and returns them in their original order.
Nodes choose(const Nodes& nodes, size_t count, workloads::Random& random);
size_t largest_minority(size_t count);
size_t nodes_to_kill(std::string_view targets, size_t count);  // `targets` is a value of Settings::kill_targets
// Returns 1 or the size of the largest minority, each with probability 1/2.
size_t one_or_minority(size_t count, workloads::Random& random);
// Chooses the nodes that a fault hits, from `candidates`. Settings::aim, such as "minority", decides how many. If no
// aim is set, chooses `count` nodes.
Nodes aimed(const Settings& settings, const Nodes& candidates, size_t count, workloads::Random& random);
int between(int least, int most, workloads::Random& random);  // A random integer from `least` to `most`, both included.
// Returns `nodes` without those that any of `strikes` hits during `span`.
Nodes without(Nodes nodes, const std::vector<Strike>& strikes, const Span& span);
// The shapes that Settings::partition_shape allows, as far as there are enough nodes for them.
std::vector<std::string_view> possible_shapes(const Settings& settings);
// A line for a partition of this shape, or of the shape kLeader. The first nodes of `order` are cut off.
FaultEvent partition_in_shape(std::string_view shape, const Nodes& order, workloads::Random& random);
// For Nemesis::why_not of a fault between nodes.
std::string why_no_links(const Settings& settings);

// Returns a mean fault length at which faults outlast a leader election. It includes a margin, because actual lengths
// can be 25 % below the mean.
inline Millis outlasting(Millis election) { return election * 3 / 2; }

// Chooses the time spans of one nemesis's faults. The first starts at about `first`, and the others follow once per
// interval. Each lasts about `length`. The faults avoid the spans in `blocked`, which must be sorted by time. They
// leave the cluster time to heal in between, and end before the time limit.
class Track {
 public:
  Track(const Settings& settings, Millis first, Millis length, std::vector<Span> blocked, workloads::Random& random)
      : settings_(settings),
        length_(settings.fault_length.value_or(length)),
        shortest_(length_ / 4),
        rest_(std::max(settings.interval / 4, settings.fault_length.value_or(Millis(0)) / 2)),
        blocked_(std::move(blocked)),
        random_(random),
        next_(around(first, random)) {}

  // Makes the faults long enough for the store to elect a new leader, unless the user has set a fault length. Call this
  // for faults that can take the leader away.
  void outlast_elections();
  // The time span of the next fault, or nothing if no time is left.
  std::optional<Span> next();
  void not_before(Millis time) { next_ = std::max(next_, time); }

 private:
  Span free_from(Millis from);

  const Settings& settings_;
  Millis length_;
  const Millis shortest_;  // the minimum length of a fault; a fault with less room is postponed or dropped
  Millis rest_;            // the least time between two faults
  const std::vector<Span> blocked_;
  workloads::Random& random_;
  Millis next_;
};

}  // namespace nemesis
