// A temporary folder that is removed with this object. If its process is killed first, the next harness removes it: the
// folder has a mark, and is locked for as long as its process or a forked copy of that lives.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/system_calls.h"

namespace harness {

class Scratch {
 public:
  // Throws std::filesystem::filesystem_error if the folder cannot be made.
  explicit Scratch(const std::string& what = "bench",
                   const std::filesystem::path& parent = std::filesystem::temp_directory_path());
  ~Scratch();
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
  Fd lock_;
};

// Removes this user's folders in `parent` that a Scratch has made, and that no process holds any more. An empty
// `parent` is the folder for temporary files.
void remove_abandoned_scratch(std::filesystem::path parent = {});

}  // namespace harness
