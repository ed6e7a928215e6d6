// Where programs run that nobody knows: without network, with a copy of their folder as the only place they can write
// to, and with limits on time, memory, processes and files.
//
// On most machines by namespaces. Where these are not allowed, as in many containers, by another user, if we are root:
// then programs see other people's files as far as their rights go.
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

// Puts the calling process, which must have one thread, into a sandbox with a copy of `original`: a folder, or one
// file. The copy lies in `room`, an empty folder that whoever calls this removes in the end. `hidden` are folders that
// the process sees empty. The process must be a Subprocess, whose owner ends whatever it has started. Error: this
// machine allows no sandbox.
tl::expected<Sandbox, std::string> enter_sandbox(const std::filesystem::path& original,
                                                 const std::filesystem::path& room,
                                                 const std::vector<std::filesystem::path>& hidden,
                                                 const Limits& limits);

}  // namespace harness::lab
