// Declarations shared by `harness fuzz` and its subcommands `merge` and `recheck`.
#pragma once

#include <expected>
#include <string>

#include "harness/cli/command.h"
#include "harness/cli/fuzz_setup.h"

namespace harness {

// Creates the folder for the findings in the results folder `store`, and puts it into `settings`.
std::expected<void, std::string> create_search_directory(const std::string& store, CampaignSettings& settings);

// Makes a subcommand refuse flags that stand before its name, which it would ignore.
CarryOut with_own_flags_only(const CLI::App& app, CarryOut carry_out);

CarryOut add_fuzz_merge(CLI::App& app);
CarryOut add_fuzz_recheck(CLI::App& app);

}  // namespace harness
