// Compares and resolves absolute paths.
#pragma once

#include <filesystem>
#include <functional>

namespace harness {

// True if `path` is `folder`, or lies below it.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder);

// Resolves the symbolic links in a path, which need not exist. For each part, `place_of` returns where to look for a
// link, or an empty path if that part must not be touched.
using PlaceOfLink = std::function<std::filesystem::path(const std::filesystem::path&)>;
std::filesystem::path resolve_links(const std::filesystem::path& path, const PlaceOfLink& place_of);

}  // namespace harness
