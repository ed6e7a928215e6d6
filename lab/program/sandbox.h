// The sandbox in which a submission is built and tested. It has no network, works on a copy of the submission's folder,
// and limits time, memory, processes and files. Namespaces protect the machine from the submission. If we are root, the
// sandbox also runs as another user.
//
// Each program inside the sandbox is further restricted (base/confinement.h), to protect the grader and the other
// programs from it.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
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

// Puts the calling process into a sandbox with a copy of `original`, which is a folder or a file. The copy is placed in
// `room`, an empty folder that the caller removes afterwards. The folders in `hidden` appear empty. Returns an error if
// this machine allows no sandbox.
//
// The calling process must have one thread. It must also be a Subprocess, so that its owner kills its descendants.
std::expected<Sandbox, std::string> enter_sandbox(const std::filesystem::path& original,
                                                  const std::filesystem::path& room,
                                                  const std::vector<std::filesystem::path>& hidden,
                                                  const Limits& limits, bool namespaces);

}  // namespace harness::lab
