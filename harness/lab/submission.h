// What was handed in, as people pack it: a work folder, a folder with one somewhere inside, or an archive of either.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>

#include "harness/lab/work.h"

namespace harness::lab {

// The work on this exercise in `folder`, whose archives are unpacked if there is none without them. Only for a copy in
// a sandbox: nothing in it can be trusted. Error: what the student has to do otherwise.
tl::expected<Work, std::string> open_submission(const std::filesystem::path& folder, int exercise);

}  // namespace harness::lab
