#include "harness/search/fuzz/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/report/terminal.h"
#include "harness/session/results/store.h"

namespace harness {

namespace {

namespace fs = std::filesystem;

// Adds every search.json in and below `folder` to `files`. Links to folders are not followed, so they yield no
// duplicates. `store/latest` itself stands for the latest search.
std::expected<void, std::string> find_search_files(const fs::path& folder, std::set<fs::path>& files) {
  try {
    const fs::path latest_search = (folder / "").parent_path().concat("-fuzz");
    const bool means_it = latest_search.filename() == "latest-fuzz" && fs::exists(latest_search);
    for (const auto& entry : fs::recursive_directory_iterator(fs::canonical(means_it ? latest_search : folder))) {
      if (Signals::interrupted()) break;
      if (entry.path().filename() == kSearchFileName && entry.is_regular_file()) files.insert(entry.path());
    }
  } catch (const fs::filesystem_error& error) {
    const fs::path& where = error.path1().empty() ? folder : error.path1();
    return std::unexpected(
        fmt::format("cannot read the folder {}: {}", defused(where.string()), error.code().message()));
  }
  return {};
}

std::string name_of_search(const SearchFile& search) { return defused(shown(search.path)); }

std::expected<void, std::string> check_same_runs(const SearchFile& a, const SearchFile& b) {
  const auto refuse = [&](const char* what, const std::string& of_a, const std::string& of_b) {
    return std::unexpected(fmt::format("searches with different {} cannot be merged: {} has {}, but {} has {}", what,
                                       name_of_search(a), of_a, name_of_search(b), of_b));
  };
  const auto flags = [](const SearchFile& search) {
    return search.task.arguments.empty() ? "none" : defused(command_of(search.task.arguments));
  };
  if (a.task.harness_version != b.task.harness_version) {
    return refuse("versions of the harness", a.task.harness_version, b.task.harness_version);
  }
  if (a.task.arguments != b.task.arguments) return refuse("flags", flags(a), flags(b));
  return {};
}

// Returns the whole range from the lowest to the highest seed that any search was assigned. Gaps between the searches
// are included, because they may belong to a search that never started and so left no file.
SeedSet assigned_seeds(const std::vector<SearchFile>& searches) {
  SeedSet all;
  for (const SearchFile& search : searches) all.add(seeds_from(search.task.first_seed, search.task.runs));
  if (!all.empty()) all.add(all.ranges().begin()->first, all.ranges().rbegin()->second);
  return all;
}

// Adds `time` to `sum`, but stops at the largest duration, 292 years. A large cluster can simulate that much time.
void add_time(std::chrono::nanoseconds& sum, std::chrono::nanoseconds time) {
  sum += std::min(time, std::chrono::nanoseconds::max() - sum);
}

// `fresh` holds the seeds of this search that no earlier one has run. A file does not list the seeds that have tested a
// guarantee, so their number is an upper bound if searches overlap. It is 0 only if there are none.
void add_evidence(SearchEvidence& sum, const SearchEvidence& evidence, const SeedSet& fresh) {
  for (const auto& [guarantee, more] : evidence) {
    GuaranteeEvidence& all = sum[guarantee];
    all.tested += std::min({more.tested, fresh.without(more.untested).size(), INT64_MAX - all.tested});
    all.tested = std::max(all.tested, more.tested);
    all.add_untested(more);
  }
}

void add_state(CampaignState& sum, const CampaignState& state) {
  for (const FoundClass& found : state.found) add_found(sum.found, found);
  for (const FoundClass& known : state.known) add_found(sum.known, known);
  const auto lowest = [](const CampaignState& each) {
    return each.aborted_seeds.empty() ? UINT64_MAX : each.aborted_seeds.ranges().begin()->first;
  };
  if (lowest(state) < lowest(sum))
    std::tie(sum.why_aborted, sum.aborted_from) = std::tie(state.why_aborted, state.aborted_from);
  sum.aborted_seeds.add(state.aborted_seeds);
  sum.unknown_seeds.add(state.unknown_seeds);
  if (sum.why_unknown.empty()) sum.why_unknown = state.why_unknown;
  if (sum.difference.empty()) sum.difference = state.difference;
  add_time(sum.search_time, state.search_time);
  add_time(sum.virtual_time, state.virtual_time);
}

}  // namespace

SeedSet seeds_from(uint64_t first, int64_t count) {
  SeedSet seeds;
  if (count > 0) seeds.add(first, first + std::min(static_cast<uint64_t>(count - 1), UINT64_MAX - first));
  return seeds;
}

std::expected<std::vector<SearchFile>, std::string> read_searches(const std::vector<fs::path>& folders) {
  std::set<fs::path> files;
  for (const fs::path& folder : folders) {
    if (auto found = find_search_files(folder, files); !found) return std::unexpected(found.error());
  }
  if (files.empty()) {
    return std::unexpected(
        fmt::format("no {} was found in or below {}: pass the --store folder of a harness fuzz search", kSearchFileName,
                    folders.size() == 1 ? defused(folders[0].string()) : "these folders"));
  }
  std::vector<SearchFile> searches;
  for (const fs::path& file : files) {
    auto search = read_search_file(file);
    if (!search) return std::unexpected(search.error());
    searches.push_back(std::move(*search));
  }
  return searches;
}

std::expected<MergedSearches, std::string> merge_searches(const std::vector<SearchFile>& searches,
                                                          const std::optional<SeedSet>& expected) {
  MergedSearches merged;
  CampaignState& state = merged.state;
  for (const SearchFile& search : searches) {
    if (auto same = check_same_runs(searches.front(), search); !same) return std::unexpected(same.error());
    const SeedSet seeds = seeds_from(search.task.first_seed, search.state.consecutive_seeds);
    const int64_t fresh = seeds.without(merged.searched).size();  // seeds that ran twice count once
    for (const auto counts :
         {&CampaignState::not_tested, &CampaignState::reached, &CampaignState::coverage, &CampaignState::injected,
          &CampaignState::protected_from_removal, &CampaignState::protected_from_change}) {
      for (const auto& [what, count] : search.state.*counts) {
        int64_t& sum = (state.*counts)[what];
        sum += std::min({count, fresh, INT64_MAX - sum});
      }
    }
    add_evidence(state.evidence, search.state.evidence, seeds.without(merged.searched));
    merged.searched.add(seeds);
    add_state(state, search.state);
  }
  merged.missing = (expected ? *expected : assigned_seeds(searches)).without(merged.searched);

  // A search that was stopped early may have finished some seeds after an unfinished one. Report the failures of those
  // seeds too.
  SeedSet failed;
  for (const FoundClass& found : state.found) failed.add(found.seeds);
  state.unknown_seeds = state.unknown_seeds.without(state.unknown_seeds.without(merged.searched));
  SeedSet counted = merged.searched;
  counted.add(failed);
  state.seeds = counted.size();
  state.failed_seeds = failed.size();
  for (FoundClass& found : state.found) {
    SeedSet later;
    if (found.first_seed < UINT64_MAX) later.add(found.first_seed + 1, UINT64_MAX);
    found.found_after = counted.without(later).size();
  }

  for (const SearchFile& search : searches) {
    const SeedSet unfinished = seeds_from(search.task.first_seed, search.task.runs).without(merged.searched);
    const bool made_up_for = search.task.runs > 0 && unfinished.empty();
    if (!search.state.error.empty() && !made_up_for) {
      merged.errors.push_back(fmt::format("{}: {}", name_of_search(search), search.state.error));
    }
  }
  return merged;
}

}  // namespace harness
