// search.json: which seeds one `harness fuzz` has searched, and which of them failed. `harness fuzz merge` joins such
// files. docs/reference/files.md describes the format.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/search/fuzz/campaign.h"

namespace harness {

inline constexpr const char* kSearchFileName = "search.json";

// What a search was asked to do. Given the same harness version and arguments, a seed produces the same run on every
// machine, unless it continues another (origin.h).
struct SearchTask {
  std::string harness_version;
  std::vector<std::string> arguments;  // the flags of `harness fuzz` that affect the run generated from a seed
  uint64_t first_seed = 1;
  int64_t runs = 0;  // 0: the search was limited by time alone
};

struct SearchFile {
  std::filesystem::path path;
  SearchTask task;
  CampaignState state;       // without the results of shrinking, and without the counts `seeds` and `failed_seeds`
  std::string verdict = {};  // empty until the search has ended
};

// Replaces the file in one step, so that a search that is killed leaves a complete file.
std::expected<void, std::string> write_search_file(const std::filesystem::path& path, const SearchTask& task,
                                                   const CampaignState& state, const std::string& verdict = "");

// The command line that runs `runs` seeds, starting at `seed`. `arguments` is SearchTask::arguments, and `from` the
// origin of that seed.
std::string fuzz_command_line(const std::vector<std::string>& arguments, uint64_t seed, int64_t runs,
                              const std::string& from = "");

// The error names the file and what is wrong with it.
std::expected<SearchFile, std::string> read_search_file(const std::filesystem::path& path);

}  // namespace harness
