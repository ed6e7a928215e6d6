// Sandboxes a process, so that it can communicate with other processes only through the streams that it was given. This
// needs no privileges and no namespaces. It cannot be undone, and all descendants inherit it.
//
//   seccomp    allows a list of system calls: no sockets, locks, System V memory, tracing, or signals to others
//   Landlock   forbids writing except to /dev/null, and reading all that is not listed
//
// Landlock needs Linux 5.13. Without it, seccomp forbids opening anything for writing, and only file permissions limit
// reading. Side channels, such as the load of the machine, are not blocked.
#pragma once

#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace harness {

std::vector<std::filesystem::path> system_folders();  // those of the system's programs, libraries and their settings

struct Confinement {
  // All paths must be absolute, and contain no links.
  std::vector<std::filesystem::path> readable = system_folders();
  std::vector<std::filesystem::path> hidden = {};  // folders inside `readable` that cannot be read
  std::filesystem::path home = {};                 // a folder that can be read, even inside a hidden folder
  bool writes_at_home = false;  // Lets a compiler write in `home`. Without Landlock, this allows writing anywhere.
};

bool has_landlock();

// Confines the calling process, which must have one thread. The error names what this machine refused.
std::expected<void, std::string> confine(const Confinement& confinement);

// Does the slow part of confine() in advance. Call it in a process whose many children will confine themselves.
void prepare_confinement();

// From now on, Subprocess::start() confines every program that it starts, also in forked children of this process.
void confine_programs(Confinement confinement);
const std::optional<Confinement>& confinement_of_programs();  // empty unless confine_programs() was called

}  // namespace harness
