#include "harness/hosts/guard/plan.h"

#include <cstdlib>
#include <fstream>
#include <set>
#include <string>

namespace harness {
namespace {

GuardPlan::Paths resolve_existing(const GuardPlan::Paths& paths) {
  std::set<std::filesystem::path> existing;
  for (const std::filesystem::path& path : paths) {
    std::error_code error;
    if (auto resolved = std::filesystem::canonical(path, error); !error) existing.insert(std::move(resolved));
  }
  return {existing.begin(), existing.end()};
}

GuardPlan::Paths bound_unix_sockets() {
  GuardPlan::Paths sockets;
  std::ifstream table("/proc/net/unix");
  for (std::string line; std::getline(table, line);) {
    const size_t before = line.find(" /");
    if (std::error_code ignored; before != std::string::npos && std::filesystem::is_socket(&line[before + 1], ignored))
      sockets.emplace_back(&line[before + 1]);
  }
  return sockets;
}

}  // namespace

GuardPlan GuardPlan::of(const Paths& may_change, const std::filesystem::path& results, Paths used) {
  used.insert(used.end(), {".", results});
  for (const char* variable : {"HOME", "TMPDIR"}) {
    if (const char* folder = std::getenv(variable)) used.emplace_back(folder);
  }
  std::error_code ignored;
  return {resolve_existing(may_change), std::filesystem::canonical(results, ignored), resolve_existing(used),
          resolve_existing(bound_unix_sockets())};
}

bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder) {
  const std::string &inner = path.native(), &outer = folder.native();
  return !outer.empty() && inner.starts_with(outer) &&
         (inner.size() == outer.size() || outer.back() == '/' || inner[outer.size()] == '/');
}

}  // namespace harness
