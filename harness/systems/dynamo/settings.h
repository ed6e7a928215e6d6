// The settings that only the built-in store has: its flags, its limits, and the words that describe them.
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
  bool repair_first = true;  // a read is answered only after it has repaired the replicas that it found behind
  std::string experiment;    // "non-expanding", or empty
  std::string bug;           // one of all_bugs(), or empty
  std::string mend;          // the path of a library that replaces parts of the node (node/mend/)
  uint64_t rare_paths = 0;   // selects which rare code paths become common (node/test_hooks.h); 0 selects none
};

const DynamoSettings& dynamo_of(const ClusterSettings& cluster);
DynamoSettings& dynamo_of(ClusterSettings& cluster);

std::vector<FlagRow<ClusterSettings>> dynamo_flags();

// The next three functions implement System::check_settings, System::check_faults and the first text of
// System::describe (harness/systems/system.h).
tl::expected<void, std::string> check_dynamo_settings(const ClusterSettings& cluster, const std::string& data);
tl::expected<void, std::string> check_dynamo_faults(const ClusterSettings& cluster, std::vector<std::string> nemeses,
                                                    const std::string& kill_targets);
std::string dynamo_text(const ClusterSettings& cluster, const std::string& data);

}  // namespace harness
