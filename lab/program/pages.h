// Keeps the links of the course's pages working when the pages are copied into an export or a work folder.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "lab/program/bundle.h"
#include "lab/program/exercise.h"

namespace harness::lab {

// False for the name of a file or folder of a lab that students do not get.
bool is_for_students(const std::filesystem::path& name);

// Turns the links to files that are not in the bundle into plain text. The page is in the bundle's `folder`.
std::string without_dead_links(const std::string& page, const std::filesystem::path& folder, const Bundle& bundle);

// Adds the exercise's README.md to the files of a work folder, and in .pages/ the files that it links to. So the folder
// can be moved, and no link leads back into the lab, where the solutions may be.
std::expected<void, std::string> add_instructions(Bundle& work, const Exercise& exercise);

}  // namespace harness::lab
