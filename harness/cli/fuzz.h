// What `harness fuzz` and its subcommand `harness fuzz merge` need from each other.
#pragma once

#include <memory>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/cli/command.h"
#include "harness/search/fuzz/campaign.h"

namespace harness {

// What is needed to run the seeds of a search.
struct FuzzSetup {
  std::unique_ptr<System> system;
  CampaignSettings settings;
};

// Parses `arguments` as flags of `harness fuzz`. Only the flags that decide what a seed runs are accepted.
tl::expected<FuzzSetup, std::string> fuzz_setup_of(std::vector<std::string> arguments);

CarryOut add_fuzz_merge(CLI::App& app);

}  // namespace harness
