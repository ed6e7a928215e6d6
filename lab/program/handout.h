// What a teacher distributes: the lab for students, and an autograder for Gradescope. Both contain this program, so
// that nobody has to build or install it.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "lab/program/exercise.h"

namespace harness::lab {

struct Export {
  std::set<int> solved;    // the exercises of which it has a solution, as the starter of a later one
  std::set<int> withheld;  // the exercises that it has without their starters
};

// Writes the lab without solutions and the teacher's pages, into a new or empty folder.
//
// `through` has the exercises that the course has reached, or is empty for the whole lab. The export ends with the
// highest of them. Projects can be taught in any order, so it has a starter that solves an earlier exercise only if
// the course has reached that starter in its own project.
std::expected<Export, std::string> export_lab(const std::filesystem::path& lab, const std::vector<int>& through,
                                              const std::filesystem::path& folder);

struct Autograder {
  uint64_t seed = 0;
  std::string visibility;  // Gradescope's visibility setting for the results of the hidden `seed`
};

// Writes the zip file that Gradescope builds an autograder from.
std::expected<void, std::string> write_autograder(const Exercise& exercise, const Autograder& settings,
                                                  const std::filesystem::path& zip);

}  // namespace harness::lab
