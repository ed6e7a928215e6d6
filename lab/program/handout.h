// What a teacher distributes: the lab for students, and an autograder for Gradescope. Both contain this program, so
// that nobody has to build or install it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <tl/expected.hpp>

#include "lab/program/exercise.h"

namespace harness::lab {

// Writes the lab without solutions and the teacher's pages, into a new or empty folder.
tl::expected<void, std::string> export_lab(const std::filesystem::path& lab, const std::filesystem::path& folder);

struct Autograder {
  uint64_t seed = 0;
  std::string visibility;  // Gradescope's visibility setting for the results of the hidden `seed`
};

// Writes the zip file that Gradescope builds an autograder from.
tl::expected<void, std::string> write_autograder(const Exercise& exercise, const Autograder& settings,
                                                 const std::filesystem::path& zip);

}  // namespace harness::lab
