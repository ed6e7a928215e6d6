// The wrong solutions of an exercise. Its file solutions/variants.toml has each as changes to the starter or to the
// reference solution.
#pragma once

#include <expected>
#include <string>

#include "lab/program/bundle.h"
#include "lab/program/exercise.h"

namespace harness::lab {

// The files of the variant, with its lab.toml. The old text of each change must occur exactly once in them.
std::expected<Bundle, std::string> read_variant(const Exercise& exercise, const std::string& name);

}  // namespace harness::lab
