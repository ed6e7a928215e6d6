// The namespaces in which all programs of a simulated run live. They have no real network, and their own /dev/shm with
// a file system in memory for each host. So paths and inode numbers are the same in every run, and nothing is left
// behind. The harness stays outside.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness::servers {

class Sandbox {
 public:
  static constexpr char kFolder[] = "/dev/shm";
  static std::string ip_of(size_t host) { return "10.0.0." + std::to_string(host + 1); }

  // Each of `hosts` gets the folder kFolder/NAME, and a line in /etc/hosts.
  static tl::expected<Sandbox, std::string> create(const std::vector<std::string>& hosts);
  static bool makes_up(const std::string& file);  // such as /proc/meminfo
  bool enter() const;                             // for Subprocess::Options::before_exec
  std::filesystem::path seen_from_outside(const std::string& name) const;
  // Connects a new Unix socket, whoever has made it, and returns the far end, which never blocks.
  Fd far_end_of(const Fd& socket) const;

 private:
  std::vector<Fd> namespaces_;
  Fd folder_, door_;
  std::string working_directory_;
};

}  // namespace harness::servers
