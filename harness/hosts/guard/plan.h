// What a FileGuard (file_guard.h) has to know about a run.
#pragma once

#include <filesystem>
#include <vector>

namespace harness {

// All paths are absolute, exist, and contain no symbolic links.
struct GuardPlan {
  using Paths = std::vector<std::filesystem::path>;
  Paths may_change;               // these are not protected
  std::filesystem::path results;  // protected even inside `may_change`; empty if the run stores nothing
  Paths used;                     // the folders in which programs are expected to write, such as the working directory
  Paths sockets;                  // the Unix sockets of the machine's services
  Paths kept = {"/"};             // new files in these folders are copied to the machine after the run

  // Resolves the paths, drops those that do not exist, and adds what the machine itself tells. Call it before this
  // process leaves the machine's network namespace.
  static GuardPlan of(const Paths& may_change, const std::filesystem::path& results, Paths used);
};

// True if `path` is `folder`, or lies below it.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder);

}  // namespace harness
