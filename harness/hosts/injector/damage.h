// Damages the files of a node that is down, and undoes the damage on request.
//
// The file to damage is chosen at random, weighted by its used length. The used length is the size without trailing
// zeros, because many stores preallocate their files. Symbolic links are not followed.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/random.h"

namespace harness::faults {

class Damage {
 public:
  static constexpr off_t kMaxTruncation = 4096;  // the most bytes that are cut off a file's used length

  Damage(std::filesystem::path folder, uint64_t seed) : folder_(std::move(folder)), random_(seed) {}

  // flip_bit() and truncate_file() return a description of the damage, or an empty string if no file contains data.
  std::expected<std::string, std::string> flip_bit();
  std::expected<std::string, std::string> truncate_file();
  // Undoes all damage, except where the node has written over it since. Returns the number of places repaired.
  uint64_t repair();

 private:
  struct Place {
    std::filesystem::path path;
    off_t used = 0;
  };
  // One piece of damage: the bytes at `offset` were `before`, and are now `after`.
  struct Change {
    std::filesystem::path path;
    off_t offset = 0;
    std::string before;
    std::string after;
    off_t size_before = 0;  // the file's old size if it was truncated; otherwise 0
  };
  Place choose_file();  // the result's `used` is 0 if no file contains data

  const std::filesystem::path folder_;
  sim::Random random_;
  std::vector<Change> changes_;
};

}  // namespace harness::faults
