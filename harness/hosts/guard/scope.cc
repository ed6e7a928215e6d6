#include "harness/hosts/guard/scope.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "harness/base/confinement.h"
#include "harness/hosts/guard/mounts.h"

namespace harness {
namespace {

GuardScope::Paths resolve_existing(const GuardScope::Paths& paths, const GuardScope& scope) {
  const auto unless_silent = [&scope](const std::filesystem::path& path) { return scope.is_silent(path) ? "" : path; };
  std::set<std::filesystem::path> existing;
  for (const std::filesystem::path& path : paths) {
    std::error_code ignored;
    const std::filesystem::path resolved = resolve_links(absolute(path, ignored), unless_silent);
    if (exists(unless_silent(resolved), ignored)) existing.insert(resolved);
  }
  return {existing.begin(), existing.end()};
}

GuardScope::Paths bound_unix_sockets(const GuardScope& scope) {
  GuardScope::Paths sockets;
  std::ifstream table("/proc/net/unix");
  for (std::string line; std::getline(table, line);) {
    if (const size_t before = line.find(" /"); before != std::string::npos) sockets.emplace_back(&line[before + 1]);
  }
  sockets = resolve_existing(sockets, scope);
  std::error_code ignored;
  std::erase_if(sockets, [&ignored](const std::filesystem::path& path) { return !is_socket(path, ignored); });
  return sockets;
}

}  // namespace

GuardScope::Paths with_paths_that_may_change(GuardScope::Paths paths) {
  const char* variable = std::getenv(kMayChangeVariable);
  std::istringstream listed(variable == nullptr ? "" : variable);
  for (std::string path; std::getline(listed, path, ':');) {
    if (!path.empty()) paths.emplace_back(path);
  }
  return paths;
}

std::optional<GuardScope> GuardScope::of(const Paths& may_change, const std::filesystem::path& results, Paths used) {
  // Returns early because the rest reads the file system, and a search makes thousands of runs.
  if (std::ranges::count(may_change, "/") > 0 || confinement_of_programs()) return std::nullopt;
  used.insert(used.end(), {".", results});
  GuardScope scope;
  scope.may_change = resolve_existing(with_paths_that_may_change(may_change), scope);
  if (std::ranges::count(scope.may_change, "/") > 0) return std::nullopt;
  scope.silent = find_silent_mounts(resolve_existing(used, scope));
  for (const char* variable : {"HOME", "TMPDIR"}) {
    if (const char* folder = std::getenv(variable)) used.emplace_back(folder);
  }
  std::error_code ignored;
  scope.results = std::filesystem::canonical(results, ignored);
  scope.used = resolve_existing(used, scope);
  scope.sockets = bound_unix_sockets(scope);
  return scope;
}

bool GuardScope::is_silent(const std::filesystem::path& path) const {
  return std::ranges::any_of(silent, [&path](const std::filesystem::path& mount) { return is_within(path, mount); });
}

}  // namespace harness
