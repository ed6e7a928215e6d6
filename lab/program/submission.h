// Finds the student's work in a submission: a work folder, a folder that contains one, or an archive of either.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>

#include "lab/program/work.h"

namespace harness::lab {

// Finds the student's work on an exercise in `folder`. If the folder has no lab.toml, its archives are unpacked first.
// Call this only on a copy in a sandbox, because nothing in a submission can be trusted. The error tells the student
// what to change.
tl::expected<Work, std::string> open_submission(const std::filesystem::path& folder, int exercise);

}  // namespace harness::lab
