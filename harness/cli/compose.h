// Drafts a target file from a compose file, which Compose itself parses.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/cli/target_draft.h"

namespace harness {

struct ComposedCluster {
  struct Mount {
    std::string path;    // in the image
    std::string source;  // on this machine, or else
    std::string volume;  // the name of a volume; an anonymous one has none
    bool is_read_only = false;
    bool is_shared = false;  // another node mounts it too
  };
  struct Service {
    std::string name;
    std::vector<Mount> mounts = {};
    std::vector<int> ports = {};  // those that it publishes, or else those that it exposes
    size_t nodes = 1;
    bool has_health_check_of_image = false;
  };
  TargetDraft draft;              // without data, ports, mounts and client
  std::vector<Service> services;  // that of each node or role; none without a compose file
  std::string guess = {};         // how the services were chosen, if there are others and the user has not named them
};

struct ComposeChoice {
  std::vector<std::string> services;  // if empty, the nodes are the most containers that share one image
  std::vector<std::string> profiles;
  std::vector<std::string> serving;  // unless it is empty, every service becomes a role, and clients talk to these
  std::vector<std::string> without;  // the services that become no role
  std::vector<std::string> images;   // they replace that of the nodes, or are SERVICE=IMAGE for roles
};
std::expected<ComposedCluster, std::string> read_compose_file(const std::string& file, const ComposeChoice& choice);

}  // namespace harness
