// How much memory this process uses, and how much more it can get.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>

namespace harness {

struct MemoryState {
  int64_t resident = 0;      // bytes
  int64_t left = INT64_MAX;  // bytes until the nearest limit; swap does not count
  std::string_view limit;    // whose limit that is, such as "the machine"
};

// Considers the machine, the control groups above this process, `ulimit -v` and `ulimit -d`. `root` holds proc/ and
// sys/.
MemoryState memory_state(const std::filesystem::path& root = "/");

}  // namespace harness
