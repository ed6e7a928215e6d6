// Copies the data folder of a node.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace harness {

inline constexpr int64_t kMaxCopiedMegabytes = 256;  // of one node; holes in files do not count

// Copies folders and regular files, and keeps their holes. `to` must not exist. Returns a line for each thing that was
// left out, with the reason. Symbolic links are among them, since findings are passed around.
std::vector<std::string> copy_data(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace harness
