// Turns the flags of `harness fuzz` into the settings of a search.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/checks.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/settings/run_flags.h"

namespace harness {

// What is needed to run a fuzzing search, which makes one run for each seed.
struct FuzzSetup {
  std::unique_ptr<System> system;
  std::unique_ptr<SearchStrategy> strategy;
  CampaignSettings settings;
  std::vector<std::string> arguments;  // for SearchTask
  std::vector<std::string> notes;      // a sentence for each flag that changes more than it names, or nothing
};

// Both accept only the flags that configure each seed's run (kOfSeeds).
std::expected<FuzzSetup, std::string> setup_of_seeds(TypedFlags typed);
std::expected<FuzzSetup, std::string> fuzz_setup_of(const std::vector<std::string>& arguments);

// `flags` has those of kOfSearch, with their defaults.
Checked read_search_flags(TypedFlags flags, CampaignSettings& settings);

}  // namespace harness
