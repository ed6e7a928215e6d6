// The settings that only the built-in store has, with their flags, their validation and their descriptions in reports.
#pragma once

#include <cstdint>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/flag_row.h"
#include "harness/systems/cluster_settings.h"

namespace harness {

struct DynamoSettings {
  std::string ring;  // tokens[:count] or equal[:partitions]; empty: the node's default
  bool hints = true;
  bool anti_entropy = true;
  bool repair_first = true;  // read repair finishes before the read is answered
  std::string experiment;    // "non-expanding", or empty
  std::string bug;           // one of all_bugs(), or empty
  std::string plugin_file;   // the path of a plug-in library that replaces parts of the node's code (node/plugin/)
  // A seed for tests that makes nodes run some rarely used code more often (node/test_hooks.h). 0 turns this off.
  uint64_t rare_paths = 0;
};

const DynamoSettings& dynamo_of(const ClusterSettings& cluster);
DynamoSettings& dynamo_of(ClusterSettings& cluster);

std::vector<FlagRow<ClusterSettings>> dynamo_flags();

// The next three functions implement check_settings(), check_faults() and part of describe() of the class System
// (harness/systems/system.h).
tl::expected<void, std::string> check_dynamo_settings(const ClusterSettings& cluster, const std::string& data);
tl::expected<void, std::string> check_dynamo_faults(const ClusterSettings& cluster, std::vector<std::string> nemeses,
                                                    const std::string& kill_targets);
std::string dynamo_text(const ClusterSettings& cluster, const std::string& data);

}  // namespace harness
