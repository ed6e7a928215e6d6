// Joins the results of searches that ran independently, each on its own range of seeds.
#pragma once

#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/fuzz/search_file.h"

namespace harness {

// Reads every search.json in and below `folders`, each file once. It is an error if none of the folders has one.
std::expected<std::vector<SearchFile>, std::string> read_searches(const std::vector<std::filesystem::path>& folders);

struct MergedSearches {
  // The state as if one search had run all the seeds. A seed that several searches ran counts once; times are summed.
  CampaignState state;
  SeedSet searched;
  SeedSet missing;
  // The harness errors that ended searches early, each with the name of its search file. An error is left out if other
  // searches ran the seeds that the failed search missed.
  std::vector<std::string> errors;
};

// Merges the results of `searches`, which must not be empty. `expected` holds the seeds that should have been searched.
// It defaults to all seeds from the lowest to the highest that any search was assigned with --runs.
//
// Returns an error if the searches used different arguments or harness versions, because a seed would then not mean the
// same run in each.
std::expected<MergedSearches, std::string> merge_searches(const std::vector<SearchFile>& searches,
                                                          const std::optional<SeedSet>& expected);

// The `count` seeds from `first` on, or fewer if the range would reach 2^64.
SeedSet seeds_from(uint64_t first, int64_t count);

}  // namespace harness
