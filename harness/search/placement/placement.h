// Tests a function that places the three copies of each key while a cluster grows. All nodes must compute the same
// homes, and each member must get a fair share. When a node joins, almost all copies that move must move to the new
// node.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness {

using Names = std::vector<std::string>;

// Returns the homes of each key among these members. The error says what the program under test did wrong.
using Placement = std::function<tl::expected<std::vector<Names>, std::string>(const Names& members, const Names& keys)>;

// A Placement that asks a program (docs/fuzzing.md). The program runs until the last copy of the returned Placement is
// destroyed.
tl::expected<Placement, std::string> make_program_placement(
    const Names& argv, std::chrono::milliseconds timeout = std::chrono::seconds(10));

// Like make_program_placement(), but each call starts a new process, so that the program cannot remember earlier calls.
Placement make_forgetful_placement(const Names& argv, std::chrono::milliseconds timeout = std::chrono::seconds(10));

struct PlacementSearch {
  int clusters = 5;  // how many clusters are tried; each has its own node names and keys
  int members = 10;  // each cluster grows from three members to this many, one at a time
  int keys = 1000;
  double fullest = 0;  // no member may keep more than this multiple of the mean; 0: no limit
  uint64_t seed = 1;
};

// Returns "" if all rules hold. Otherwise returns a few lines about the smallest cluster that breaks a rule. `other` is
// a second instance of the function `placement`, and stands for another node.
std::string search_placement(const Placement& placement, const Placement& other, const PlacementSearch& search);

}  // namespace harness
