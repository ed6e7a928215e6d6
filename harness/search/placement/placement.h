// Where a function puts the copies of keys while a cluster grows: the same three homes for everybody, a fair share for
// each member, and hardly a copy that moves but to the newcomer.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness {

using Names = std::vector<std::string>;

// The homes of each key among these members. The error says what is wrong with whoever was asked.
using Placement = std::function<tl::expected<std::vector<Names>, std::string>(const Names& members, const Names& keys)>;

// Asks a program (docs/fuzzing.md), which runs as long as the function lives.
tl::expected<Placement, std::string> make_program_placement(
    const Names& argv, std::chrono::milliseconds patience = std::chrono::seconds(10));

// Starts the program anew for each question, so that it cannot remember the ones before.
Placement make_forgetful_placement(const Names& argv, std::chrono::milliseconds patience = std::chrono::seconds(10));

struct PlacementSearch {
  int clusters = 5;  // each with other names and other keys
  int members = 10;  // of the largest; they grow from three on, one by one
  int keys = 1000;
  double fullest = 0;  // nobody keeps more than so many times the mean; 0: any
  uint64_t seed = 1;
};

// Empty: all was as it should be. Else the smallest cluster in which it was not, and one of its keys, in a few lines.
// `other` is the same function, asked by another node.
std::string search_placement(const Placement& placement, const Placement& other, const PlacementSearch& search);

}  // namespace harness
