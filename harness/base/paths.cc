#include "harness/base/paths.h"

#include <deque>
#include <string>

namespace harness {

bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder) {
  const std::string &inner = path.native(), &outer = folder.native();
  return !outer.empty() && inner.starts_with(outer) &&
         (inner.size() == outer.size() || outer.back() == '/' || inner[outer.size()] == '/');
}

std::filesystem::path resolve_links(const std::filesystem::path& path, const PlaceOfLink& place_of) {
  constexpr int kMaxLinks = 40;  // as in the kernel
  std::filesystem::path resolved;
  int links = 0;
  for (std::deque<std::filesystem::path> parts(path.begin(), path.end()); !parts.empty(); parts.pop_front()) {
    if (parts.front().empty() || parts.front() == ".") continue;
    resolved = parts.front() == ".." ? resolved.parent_path() : resolved / parts.front();
    std::error_code no_link;
    const std::filesystem::path target = read_symlink(place_of(resolved), no_link);
    if (no_link || ++links > kMaxLinks) continue;
    resolved = resolved.parent_path();
    parts.insert(parts.begin() + 1, target.begin(), target.end());
  }
  return resolved;
}

}  // namespace harness
