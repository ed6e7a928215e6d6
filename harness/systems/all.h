// The registry of all stores that the harness can test. No other code lists them by name.
#pragma once

#include <expected>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/flag_row.h"
#include "harness/systems/system.h"

namespace harness {

struct SystemInfo {
  std::string_view name;
  std::string_view what;
};
const std::vector<SystemInfo>& all_systems();
// The target files that come with the harness, by the names that --target takes for them.
std::vector<std::string> bundled_targets();

// Creates the store `name`, which is one of all_systems() or the path of a target file (docs/guides/targets.md).
// `node_binary` is the path of dynamo-node. Fails if the store is unknown or a program is missing.
std::expected<std::unique_ptr<System>, std::string> make_system(std::string_view name,
                                                                const std::filesystem::path& node_binary);

// The absolute path of the target file that `name` stands for; empty if `name` stands for no target file.
std::filesystem::path target_file_of(std::string_view name);

// The flags that stores add to `harness run`.
std::vector<FlagRow<ClusterSettings>> store_flags();

}  // namespace harness
