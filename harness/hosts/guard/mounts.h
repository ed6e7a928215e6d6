// The machine's mounts, and which of them do not answer.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace harness {

struct MountedSystem {
  std::string type;
  bool read_only = false;
};
std::map<std::filesystem::path, MountedSystem> read_mounts();  // by mount point

// Returns the mounts whose server does not answer, such as NFS or sshfs without a network. Those that hold one of the
// paths `needed` are not asked, since the run has to wait for them anyway. A process waits only once for each.
std::vector<std::filesystem::path> find_silent_mounts(const std::vector<std::filesystem::path>& needed);

}  // namespace harness
