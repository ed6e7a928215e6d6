// The flags of the built-in store, their validation, and their descriptions in reports.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/base/flag_row.h"
#include "harness/systems/cluster_settings.h"

namespace harness {

std::vector<FlagRow<ClusterSettings>> dynamo_flags();

// The next three functions implement check_settings(), check_faults() and part of describe() of the class System
// (harness/systems/system.h).
std::expected<void, std::string> check_dynamo_settings(const ClusterSettings& cluster, DataType data);
std::expected<void, std::string> check_dynamo_faults(const ClusterSettings& cluster, std::vector<std::string> nemeses,
                                                     const std::string& kill_targets);
std::string dynamo_text(const ClusterSettings& cluster, DataType data);

}  // namespace harness
