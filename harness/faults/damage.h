// Damages the files of a node that is down, and undoes the damage on request.
//
// A file is chosen with a probability that is proportional to its used length: its size without the zeros at its end,
// which many stores allocate in advance. Symbolic links are not followed.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "harness/base/random.h"

namespace harness::faults {

class Damage {
 public:
  static constexpr off_t kMaxTruncation = 4096;  // used bytes

  Damage(std::filesystem::path folder, uint64_t seed) : folder_(std::move(folder)), random_(seed) {}

  // Both return what they did, in words; an empty string if no file holds anything.
  tl::expected<std::string, std::string> flip_bit();
  tl::expected<std::string, std::string> truncate_file();
  // Undoes all damage, except where the node has written over it since. Returns the number of places repaired.
  uint64_t repair();

 private:
  struct Place {
    std::filesystem::path path;
    off_t used = 0;
  };
  // The range at `offset` held `before` and holds `after`.
  struct Change {
    std::filesystem::path path;
    off_t offset = 0;
    std::string before;
    std::string after;
    off_t size_before = 0;  // of a truncated file; else 0
  };
  Place choose_file();  // `used` is 0 if there is none

  const std::filesystem::path folder_;
  sim::Random random_;
  std::vector<Change> changes_;
};

}  // namespace harness::faults
