// The namespaces in which all programs of a simulated run live. They have no real network, and their own /dev/shm with
// a file system in memory for each host. So paths and inode numbers are the same in every run, and nothing is left
// behind. A FileGuard protects all other files. The harness stays outside.
#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/guard/file_guard.h"
#include "harness/hosts/images/roots.h"

namespace harness::servers {

class Sandbox {
 public:
  static constexpr char kFolder[] = "/dev/shm";
  static std::string ip_of(size_t host) { return "10.0.0." + std::to_string(host + 1); }

  // Each of `hosts` gets the folder kFolder/NAME, its host name, and a line in /etc/hosts.
  static std::expected<Sandbox, std::string> create(const std::vector<std::string>& hosts,
                                                    const std::optional<GuardScope>& scope,
                                                    const ImageSetup& images = {});
  static bool makes_up(const std::string& file);  // such as /proc/meminfo
  // Writes a file, or a folder of files, that programs can read, and returns their path to it. The keys of `files` are
  // what follows that path. It lasts until many others have been written, and serves again meanwhile.
  std::string show(const std::map<std::string, std::string>& files) const;
  // For Subprocess::Options::before_exec. `host` is an index of `hosts`, or nothing for clients and commands.
  bool enter(std::optional<size_t> host) const;
  const FileGuard& guard() const { return guard_; }
  // The harness's path to a host's folder. It leads through the host's own mount, since no file can be renamed from one
  // mount to another.
  std::filesystem::path disk_of(size_t host, const std::string& name) const;
  std::filesystem::path own_path(const std::string& name) const;  // by which the harness reaches kFolder/NAME
  // Connects a new Unix socket, whoever has made it, and returns the far end, which never blocks.
  Fd far_end_of(const Fd& socket) const;

 private:
  std::vector<Fd> namespaces_;
  std::vector<Fd> networks_;  // of each host; see interfaces.h
  FileGuard guard_;
  Fd folder_;
  mutable std::array<std::map<std::string, std::string>, 64> shown_;
  mutable size_t times_written_ = 0;
  struct Door {
    Fd listener;
    Fd file;  // still leads to the door after a node has removed its name
  };
  std::map<int, Door> doors_;  // by the type of socket
  std::string working_directory_;
  std::vector<std::string> host_names_;
};

}  // namespace harness::servers
