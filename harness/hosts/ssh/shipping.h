// Copies the files that commands name to a machine, and changes the commands so that they name the copies.
#pragma once

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "harness/hosts/machine.h"
#include "harness/hosts/posix.h"

namespace harness {

class Shipping {
 public:
  // The limits on the size of each folder that is copied.
  static constexpr uint64_t kMostBytes = uint64_t{1} << 30;
  static constexpr size_t kMostFiles = 10'000;

  // Only the `roots` (absolute paths of files or folders) and what is below them are ever copied. Other paths are
  // taken to be the machine's own.
  Shipping(Machine& machine, std::vector<std::filesystem::path> roots) : machine_(machine), roots_(std::move(roots)) {}

  // A path may be part of a word: "--config=/root/of/target/a.conf". Each file is copied once.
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
