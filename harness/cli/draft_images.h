// Completes the draft of a target file with what its images declare and its services mount.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/system_calls.h"
#include "harness/cli/compose.h"

namespace harness {

inline constexpr int kPortOfRedis = 6379;

// The user's paths begin at the working directory, but those of a target file at its own folder.
std::string path_from_target(const std::string& path, const std::filesystem::path& file);

// `file` is where the target file will be written.
Status complete_from_images(ComposedCluster& cluster, const std::string& file);

}  // namespace harness
