// Hosts that are reached by ssh, one for each node (docs/guides/hosts.md). Their nodes are named n1, n2, … in the order
// of the list, so that a schedule can be replayed on any hosts.
#pragma once

#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/subprocess.h"
#include "harness/hosts/real_hosts.h"
#include "harness/hosts/ssh/host_list.h"

namespace harness {

struct SshOptions {
  SshSettings settings;
  std::filesystem::path logs;   // the folder on this machine that logs and change logs are copied to
  std::filesystem::path agent;  // the program harness-agent
  // Files and folders of this machine that may be copied to a host, if a command names them (shipping.h).
  std::vector<std::filesystem::path> shipped = {};
  // Ask for root, which some faults need. Without root those faults are refused, but the hosts can still be used.
  bool wants_root = true;
  ProcessLimits limits = {};  // of each node
  // The paths on the hosts that nodes may write besides the agent's folder. Nothing: they may write everywhere.
  std::optional<std::vector<std::filesystem::path>> may_change = std::nullopt;
  std::function<void(const std::string&)> note = nullptr;  // receives warnings about hosts that are still usable
};

// Logs in to all hosts at once, and tries their network (proof.h). The error has one line for each host that cannot be
// used.
std::expected<std::unique_ptr<RealHosts>, std::string> connect_hosts(const SshOptions& options);

// The result of checking one host, for `harness target check`.
struct HostSurvey {
  std::string label;                   // "db1 (n1)"
  std::string obstacle;                // why no node can run on the host; empty if a node can
  std::vector<std::string> drawbacks;  // why some faults are impossible on the host
};
// Logs in to each host, and checks that it has the node's `programs`, `fault_program`, and the libraries that they
// need.
std::vector<HostSurvey> survey_hosts(const SshOptions& options, const std::vector<std::string>& programs,
                                     const std::string& fault_program);

}  // namespace harness
