// The hosts that a user names, in a file (--hosts) or in a list (--nodes a,b,c).
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct SshHost {
  std::string destination;   // as ssh takes it: "db1", "admin@10.0.0.7", "ssh://db1:2222"
  std::string address = {};  // the node's IPv4 address; empty: the address at which ssh reaches the host
  friend bool operator==(const SshHost&, const SshHost&) = default;
};

// The settings of a run on other machines.
struct SshSettings {
  std::vector<SshHost> hosts;   // empty: the run is on this machine
  std::string hosts_file = {};  // the file that the hosts were read from; empty with --nodes
  std::string config = {};      // a configuration file for ssh, instead of its usual one
  // The heartbeat timeout. After this long without a message, the harness treats the host as lost, and the host's agent
  // cleans up and exits.
  std::chrono::milliseconds lease = std::chrono::seconds(15);
};

using HostList = std::expected<std::vector<SshHost>, std::string>;

// Parses a list with one host on each line: DESTINATION [ADDRESS]. A # begins a comment. An error names the faulty
// line.
HostList parse_hosts(std::string_view text);
HostList read_hosts_file(const std::filesystem::path& file);
// Parses ssh destinations that are separated by commas.
HostList parse_host_names(std::string_view list);

}  // namespace harness
