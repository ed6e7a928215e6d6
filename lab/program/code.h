// The code that an exercise hands out. It is copied from the folders start/ and solutions/, or derived from the
// exercise's source (stages.h).
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "lab/program/bundle.h"
#include "lab/program/exercise.h"

namespace harness::lab {

// The interface of a part of the node. The grader replaces a submission's copy by the starter's.
inline constexpr const char* kPartHeader = "part.h";

enum class Code { kStarter, kSolution };

// True for a Python, JavaScript, Go or C++ source file that is not hidden.
bool is_source_file(const std::filesystem::path& file);

// The files of the code in one language, with its lab.toml.
std::expected<Bundle, std::string> read_code(const Exercise& exercise, const std::string& language, Code code);

// Adds the folder start/ that students get, if the exercise derives its starters.
std::expected<void, std::string> add_derived_starters(Bundle& bundle, const Exercise& exercise);

// The files in the exercise's folder checks/, if it has one: its scenarios and invariants.
std::expected<Bundle, std::string> read_checks(const Exercise& exercise);
// Replaces the folder .checks/ of a work folder by these files. They run from there, because the sandbox hides the lab.
std::expected<void, std::string> write_checks(const Bundle& checks, const std::filesystem::path& work);

}  // namespace harness::lab
