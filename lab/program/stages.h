// One source file holds the starters and solutions of successive exercises. Comments, with # or //, mark the stages:
//
//   CODE  # [16]          exercise 16 adds this line
//   # [16] begin          exercise 16 adds the lines up to "# [16] end"; blocks nest
//   # [before 16] CODE    this line exists until exercise 16 is solved; CODE may end in a marker of the first kind
#pragma once

#include <expected>
#include <string>

namespace harness::lab {

// The text without markers, with the exercises up to and including `solved` solved. Where two runs of empty lines
// meet, the longer one remains. The error names the line of a malformed or unmatched marker.
std::expected<std::string, std::string> stage_of(const std::string& source, int solved);

}  // namespace harness::lab
