// Reads what runs and searches have left in a results folder.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/value.h"

namespace harness {

inline constexpr const char* kSearchesFolder = "fuzz";  // in the results folder; it holds a folder for each search

// The folders directly in `folder`, sorted by name. Links such as `latest` are skipped, so that none appears twice.
std::vector<std::filesystem::path> subfolders(const std::filesystem::path& folder);

// The runs that a search has kept in its folder, one for each finding, sorted by name.
std::vector<std::filesystem::path> findings_in(const std::filesystem::path& search);

// The first line of the run's history, which describes the test. Empty if there is none.
std::string test_line_of(const std::filesystem::path& run);
checkers::TestInfo test_record_of(const std::filesystem::path& run);

// allowed_losses() for the content of a results.json.
std::string allowed_losses_in(const checkers::Value& results, const checkers::TestInfo& test);

}  // namespace harness
