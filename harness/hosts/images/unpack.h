// Keeps the cache of unpacked images (README.md).
#pragma once

#include <expected>
#include <filesystem>
#include <string>

namespace harness {

// Returns the image's folder in the cache. The arguments are those of load_image(). Without root, this process may be
// in a new user namespace afterwards.
std::expected<std::filesystem::path, std::string> unpack_image(const std::string& source,
                                                               const std::filesystem::path& folder);

}  // namespace harness
