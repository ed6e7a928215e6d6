// Writes a text file for each submission, which the teacher hands back to the student.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/base/system_calls.h"
#include "lab/program/grader.h"

namespace harness::lab {

// Call it before the grading, so that a wrong path costs no time. The folder may exist.
Status make_feedback_folder(const std::filesystem::path& folder);

// Each file is named after its submission, and has the points and the story of each broken promise. It has neither the
// seed nor a suspicion of copying.
Status write_feedback(const std::vector<Grade>& grades, const Exercise& exercise, const std::filesystem::path& folder);

}  // namespace harness::lab
