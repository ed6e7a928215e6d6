// What a FileGuard (file_guard.h) has to know about a run.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "harness/base/paths.h"

namespace harness {

// Lists further paths that programs may change, separated by colons. It works for every command.
inline constexpr char kMayChangeVariable[] = "DYNAMOCS_MAY_CHANGE";
std::vector<std::filesystem::path> with_paths_that_may_change(std::vector<std::filesystem::path> paths);

// All paths are absolute, exist, and contain no symbolic links.
struct GuardScope {
  using Paths = std::vector<std::filesystem::path>;
  Paths may_change;               // these are not protected
  std::filesystem::path results;  // protected even inside `may_change`; empty if the run stores nothing
  Paths used;                     // the folders in which programs are expected to write, such as the working directory
  Paths sockets;                  // the Unix sockets of the machine's services
  Paths silent = {};              // mounts that do not answer: whoever looks at one, or below it, may wait for ever
  // Returns the folder that keeps the run's results, and creates it if necessary. Null if there is none.
  std::function<std::filesystem::path()> run_folder = nullptr;
  Paths outputs = {};  // folders in `results` that programs write and the harness reads
  Paths images = {};   // the roots of container images; see mount_places()

  bool is_silent(const std::filesystem::path& path) const;

  // Resolves the paths, drops those that do not exist, and adds what the machine itself tells. Call it before this
  // process leaves the machine's network namespace. Returns nothing if programs may change everything, or if they are
  // confined already (harness/base/confinement.h).
  static std::optional<GuardScope> of(const Paths& may_change, const std::filesystem::path& results, Paths used);
};

}  // namespace harness
