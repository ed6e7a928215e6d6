// Tests a placement function, which chooses the three nodes that store each key, while a cluster grows. All nodes must
// compute the same placement, and each member must get a fair share of the copies. When a node joins, almost no copies
// may move between the old members.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <vector>

namespace harness {

using Names = std::vector<std::string>;

// Returns, for each key, the members that store it. The error says what the program under test did wrong.
using Placement =
    std::function<std::expected<std::vector<Names>, std::string>(const Names& members, const Names& keys)>;

// A Placement that asks a program (docs/guides/fuzzing.md). The program runs until the last copy of the returned
// Placement is destroyed.
std::expected<Placement, std::string> make_program_placement(
    const Names& argv, std::chrono::milliseconds timeout = std::chrono::seconds(10));

// Like make_program_placement(), but each call starts a new process, so that the program cannot remember earlier calls.
Placement make_forgetful_placement(const Names& argv, std::chrono::milliseconds timeout = std::chrono::seconds(10));

struct PlacementSearch {
  int clusters = 5;  // how many clusters are tried; each has its own node names and keys
  int members = 10;  // each cluster grows from three members to this many, one at a time
  int keys = 1000;
  double fullest = 0;  // the most copies that one member may store, as a multiple of the mean; 0: no limit
  uint64_t seed = 1;
};

// What a picture of a failure needs.
struct PlacementFailure {
  struct Load {
    std::string name;
    int64_t copies = 0;
    int64_t received = 0;  // those of them that the member did not have before the last join
    bool joins = false;
  };
  std::string rule;         // how the rule is broken, as a sentence; empty if the program did not answer
  std::vector<Load> loads;  // of each member
};

// Returns "" if all rules hold. Otherwise describes the smallest cluster that breaks a rule. `other` is a second
// instance of `placement`, used to check that two nodes compute the same result.
std::string search_placement(const Placement& placement, const Placement& other, const PlacementSearch& search,
                             PlacementFailure* failure = nullptr);

}  // namespace harness
