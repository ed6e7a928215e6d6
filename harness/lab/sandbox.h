// The sandbox in which a submission is built and judged. It has no network, a copy of the submission's folder, and
// limits on time, memory, processes and files. It protects the machine by namespaces and, if we are root, by switching
// to another user. Inside the sandbox, each program is confined once more (base/confinement.h), which protects the
// grader and the other programs.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness::lab {

struct Limits {
  std::chrono::milliseconds time{0};  // wall time, after which the calling process dies by SIGALRM
  uint64_t memory = 1ull << 30;       // the memory limit of each process, in bytes
  uint64_t processes = 200;           // the most processes and threads together
  // The limit in bytes on all files together. Without namespaces, the limit applies to each file separately.
  uint64_t disk = 512ull << 20;
};

struct Sandbox {
  std::filesystem::path copy;  // the folder with the copy, which is now the working directory
  std::string problem;         // why the submission could not be copied completely, or empty
};

// Whether this process may create namespaces, which many containers forbid. The calling process must have one thread.
bool can_use_namespaces(const std::filesystem::path& any_folder);

// Puts the calling process, which must have one thread, into a sandbox with a copy of `original`: a folder, or one
// file. The copy lies in `room`, an empty folder that the caller removes afterwards. `hidden` are folders that
// the process sees empty. The process must be a Subprocess, whose owner ends whatever it has started. Error: this
// machine allows no sandbox.
tl::expected<Sandbox, std::string> enter_sandbox(const std::filesystem::path& original,
                                                 const std::filesystem::path& room,
                                                 const std::vector<std::filesystem::path>& hidden, const Limits& limits,
                                                 bool namespaces);

}  // namespace harness::lab
