// Finds the student's work in a submission: a work folder, a folder that contains one, a lone source file, or an
// archive of one of these.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "lab/program/work.h"

namespace harness::lab {

// The starter code in one language. A lone source file with the same extension takes the place of its source.
struct Starter {
  std::filesystem::path source;  // the name of the file
  Work work;
};
std::vector<Starter> starters_of(const Exercise& exercise);

// Finds the student's work on an exercise in `folder`. If the folder has no lab.toml, its archives are unpacked first.
// Call this only on a copy in a sandbox, because nothing in a submission can be trusted. The error tells the student
// what to change.
std::expected<Work, std::string> open_submission(const std::filesystem::path& folder, int exercise,
                                                 const std::vector<Starter>& starters);

}  // namespace harness::lab
