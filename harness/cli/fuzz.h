// Declarations shared by `harness fuzz` and its subcommands `merge` and `recheck`.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "harness/cli/command.h"
#include "harness/search/fuzz/campaign.h"

namespace harness {

// What is needed to run a fuzzing search, which makes one run for each seed.
struct FuzzSetup {
  std::unique_ptr<System> system;
  std::unique_ptr<SearchStrategy> strategy;
  CampaignSettings settings;
  std::vector<std::string> arguments;  // for SearchTask
  std::vector<std::string> notes;      // a sentence for each flag that changes more than it names, or nothing
};

// Parses `arguments` as flags of `harness fuzz`. Accepts only the flags that configure each seed's run.
std::expected<FuzzSetup, std::string> fuzz_setup_of(const std::vector<std::string>& arguments);

// Creates the folder for the findings in the results folder `store`, and puts it into `settings`.
std::expected<void, std::string> create_search_directory(const std::string& store, CampaignSettings& settings);

// Makes a subcommand refuse flags that stand before its name, which it would ignore.
CarryOut with_own_flags_only(const CLI::App& app, CarryOut carry_out);

CarryOut add_fuzz_merge(CLI::App& app);
CarryOut add_fuzz_recheck(CLI::App& app);

}  // namespace harness
