// The exercises share their protocol code, but students get a single file. So a line of a source that ends in the
// comment `# [include NAME]` or `// [include NAME]` stands for the file NAME of the same folder.
#pragma once

#include <expected>
#include <string>

#include "lab/program/bundle.h"

namespace harness::lab {

// Replaces each such line by the file's text, and removes that file from `files`. Imports that the source already has
// are not repeated. If an included file includes another, the source must include that one first.
std::expected<void, std::string> resolve_includes(Bundle& files);

}  // namespace harness::lab
