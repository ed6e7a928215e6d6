// Drafts a target file from a compose file, which Compose itself parses.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/cli/target_draft.h"

namespace harness {

struct ComposedCluster {
  TargetDraft draft;                  // without data, port and client
  std::vector<std::string> services;  // that of each node
  std::vector<std::string> volumes;   // where any node mounts a volume
  std::vector<std::string> binds;     // where any node mounts a file or folder of the machine
  std::vector<int> ports;             // those that any node publishes or exposes, in ascending order
};

// The nodes are `services`, or else the most services that share one image.
tl::expected<ComposedCluster, std::string> read_compose_file(const std::string& file,
                                                             std::vector<std::string> services);

}  // namespace harness
