// How much memory a piece of work takes, for benchmarks.
#pragma once

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <optional>
#include <string>

#include "harness/base/allocator.h"

namespace harness {

// Measures how much the peak memory of this process has grown beyond its memory use at construction. Gives no result if
// the kernel does not track the peak.
class HighWater {
 public:
  HighWater() {
    give_back_free_memory();
    std::ofstream("/proc/self/clear_refs") << 5;
    before_ = kilobytes("VmRSS:");
  }
  std::optional<size_t> bytes() const {
    const std::optional<size_t> after = kilobytes("VmHWM:");
    if (!before_ || !after) return {};
    return 1024 * (*after - std::min(*before_, *after));
  }

 private:
  static std::optional<size_t> kilobytes(const std::string& name) {
    std::ifstream status("/proc/self/status");
    for (std::string word; status >> word;) {
      size_t value = 0;
      if (word == name && status >> value) return value;
    }
    return {};
  }

  std::optional<size_t> before_;
};

}  // namespace harness
