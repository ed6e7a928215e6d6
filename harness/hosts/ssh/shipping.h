// Uploads the files that a command refers to onto a remote machine, and rewrites the command to use the copies.
#pragma once

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/machine.h"

namespace harness {

class Shipping {
 public:
  // The limits on the size of each folder that is copied.
  static constexpr uint64_t kMostBytes = uint64_t{1} << 30;
  static constexpr size_t kMostFiles = 10'000;

  // Only files in or below `roots` (absolute paths) are uploaded. Any other path is assumed to exist on the remote
  // machine.
  Shipping(Machine& machine, std::vector<std::filesystem::path> roots) : machine_(machine), roots_(std::move(roots)) {}

  // Uploads the files that `argv` refers to, each only once, and returns `argv` with the paths of the copies. A path
  // may be part of an argument: "--config=/root/of/target/a.conf".
  Machine::Result<Machine::Words> localize(Machine::Words argv);

 private:
  Status localize_word(std::string& word);
  std::string named_path(const std::string& word, size_t at) const;
  Status ship(const std::filesystem::path& path);
  Status ship_file(const std::filesystem::path& file);
  std::string copy_of(const std::filesystem::path& path) const;

  Machine& machine_;
  const std::vector<std::filesystem::path> roots_;
  std::mutex mutex_;
  std::set<std::filesystem::path> shipped_;
};

}  // namespace harness
