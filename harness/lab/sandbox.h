// Where a submission is built and judged: without network, with a copy of its folder, and with limits on time, memory,
// processes and files. The sandbox protects the machine, by namespaces and, if we are root, by another user. Inside it,
// each program is confined once more (base/confinement.h), which protects the judge and the other programs.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness::lab {

struct Limits {
  std::chrono::milliseconds time{0};  // by the clock; then the calling process ends by SIGALRM
  uint64_t memory = 1ull << 30;       // bytes of each process
  uint64_t processes = 200;           // with their threads
  uint64_t disk = 512ull << 20;       // bytes of all files; without namespaces, of each
};

struct Sandbox {
  std::filesystem::path copy;  // a folder, the working directory
  std::string problem;         // why the copy is not whole: the fault of what was copied
};

// False in many containers. The calling process must have one thread.
bool can_use_namespaces(const std::filesystem::path& any_folder);

// Puts the calling process, which must have one thread, into a sandbox with a copy of `original`: a folder, or one
// file. The copy lies in `room`, an empty folder that whoever calls this removes in the end. `hidden` are folders that
// the process sees empty. The process must be a Subprocess, whose owner ends whatever it has started. Error: this
// machine allows no sandbox.
tl::expected<Sandbox, std::string> enter_sandbox(const std::filesystem::path& original,
                                                 const std::filesystem::path& room,
                                                 const std::vector<std::filesystem::path>& hidden, const Limits& limits,
                                                 bool namespaces);

}  // namespace harness::lab
