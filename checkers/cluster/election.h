// The checker `election`, for nodes that elect leaders in numbered terms, as in Raft. Each read returns what one node
// believes, as {"term": 3, "leader": "n2"}; the leader is null if the node knows none for that term.
#pragma once

#include "checkers/input.h"

namespace checkers {

inline constexpr const char* kElectionPromise =
    "a term has at most one leader, whom a majority has elected; while a majority of nodes is up and connected, these "
    "nodes must agree on a leader among them";

Result check_election(const CheckerInput& input);

}  // namespace checkers
