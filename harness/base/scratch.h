// A temporary directory that is removed with this object.
#pragma once

#include <stdlib.h>

#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>

namespace harness {

class Scratch {
 public:
  // Throws std::filesystem::filesystem_error if the directory cannot be made.
  explicit Scratch(const std::string& what = "bench") {
    const std::filesystem::path parent = std::filesystem::temp_directory_path();
    std::string pattern = parent / ("harness-" + what + "-XXXXXX");
    if (mkdtemp(pattern.data()) == nullptr) {
      const std::error_code error(errno, std::generic_category());
      throw std::filesystem::filesystem_error("cannot create a temporary folder", parent, error);
    }
    path_ = pattern;
  }
  ~Scratch() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace harness
