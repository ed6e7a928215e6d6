// The kinds of membership change, and pure functions that compute the routing table that each change leads to.
#pragma once

#include <string>

#include "node/ring/routing_table.h"

namespace node {

struct Change {
  enum class Kind {
    kJoin,     // a node fetches its share of the data, and then becomes a member
    kLeave,    // a member leaves after the other members have fetched its share of the data
    kRemove,   // a dead member is removed; data that only it held is lost
    kMove,     // ranges move between members
    kRenew,    // a member has a new disk, which the table must name before the member can vote
    kQuorums,  // N, R or W change; every owner fetches what it lacks
  };
  Kind kind = Kind::kJoin;
  std::string name;
  std::string address;   // kJoin: the node's address
  std::string replaces;  // kJoin: a dead member that is removed in the same step; or empty
  Points points = {};    // kMove: the new points, computed for the table of `epoch`
  uint64_t epoch = 0;
  Actor disk = {};       // kRenew, kJoin: the node's disk; null: unknown
  bool moved = false;    // kJoin: the node is an existing member at a new address
  Quorums quorums = {};  // kQuorums: the new N, R and W
  friend bool operator==(const Change&, const Change&) = default;
};

struct Step {
  enum class Kind {
    kDone,     // the table already reflects the change
    kWait,     // another change must finish first
    kRefused,  // `text` says why
    kChange,   // assigned() returns the next table
  };
  Kind kind = Kind::kDone;
  std::string text;
  RoutingTable table;        // for kChange: the next table, possibly still without its new points
  bool moves_slots = false;  // assigned() must compute the new points
};

// Decides what `change` requires next, given the current table. A change that moves slots waits for any change that is
// in progress. The removal of a dead member does not wait, because a death during a change would otherwise block the
// cluster.
Step next_step(const RoutingTable& table, const Change& change);

// The table that a step of kind kChange leads to. On a ring of equal partitions, computing the table takes some
// milliseconds.
RoutingTable assigned(const Step& step);

// The table that ends the change that is under way.
RoutingTable finished(const RoutingTable& table);

// The table that gives the cluster its name.
RoutingTable named(const RoutingTable& table, const Actor& name);

// Describes the change that is under way, such as "n6 joins, n3 is removed". Empty if there is none.
std::string describe_change(const RoutingTable& table);
std::string describe(const Change& change);

}  // namespace node
