// Confines a process so that it shares nothing with other processes but the streams that it was given. It needs no
// privileges and no namespaces, and cannot be undone; all descendants inherit it.
//
//   seccomp    allows a list of system calls: no sockets, locks, System V memory, tracing, or signals to others
//   Landlock   allows no writing but to /dev/null, and no reading of other processes in /proc or of hidden folders
//
// Without Landlock (Linux 5.13), seccomp refuses to open anything for writing, and only the rights of files limit what
// can be read. Side channels, such as the load of the machine, stay open.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness {

struct Confinement {
  // `hidden` and `home` must be absolute paths without links.
  std::vector<std::filesystem::path> hidden = {};  // folders that cannot be read
  std::filesystem::path home = {};                 // a folder that can be read, even inside a hidden folder
  bool writes_at_home = false;  // Lets a compiler write in `home`. Without Landlock, this allows writing anywhere.
};

bool has_landlock();

// Confines the calling process, which must have one thread. The error names what this machine refused.
tl::expected<void, std::string> confine(const Confinement& confinement);

// The confinement that Subprocess::start() applies to each program that it starts; empty for none. Copies of this
// process inherit the setting.
std::optional<Confinement>& confinement_of_programs();

}  // namespace harness
