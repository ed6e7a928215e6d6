#include "harness/base/memory.h"

#include <sys/resource.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <string>

namespace harness {
namespace {

// The number after the word `name` in a file of the kernel. Without a name, the number that the file begins with.
std::optional<int64_t> kernel_figure(const std::filesystem::path& file, std::string_view name = {}) {
  std::ifstream in(file);
  for (std::string word; in && word != name;) in >> word;
  int64_t number = 0;
  return in >> number ? std::optional(number) : std::nullopt;
}

struct CgroupFiles {
  const char *mount, *limit, *usage, *active_cache, *inactive_cache;
};
constexpr CgroupFiles kCgroupV1{"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes",
                                "total_active_file", "total_inactive_file"};
constexpr CgroupFiles kCgroupV2{"sys/fs/cgroup", "memory.max", "memory.current", "active_file", "inactive_file"};

// Cached files count as usage, but the kernel drops them before it kills.
int64_t left_in_cgroup(const std::filesystem::path& group, const CgroupFiles& files) {
  const auto limit = kernel_figure(group / files.limit), usage = kernel_figure(group / files.usage);
  if (!limit || !usage) return INT64_MAX;
  const int64_t cached = kernel_figure(group / "memory.stat", files.active_cache).value_or(0) +
                         kernel_figure(group / "memory.stat", files.inactive_cache).value_or(0);
  return *limit - std::max<int64_t>(0, *usage - cached);
}

int64_t left_in_cgroups(const std::filesystem::path& root) {
  int64_t left = INT64_MAX;
  std::ifstream lines(root / "proc/self/cgroup");  // "4:memory:/a/b" in version 1, "0::/a/b" in version 2
  for (std::string line; std::getline(lines, line);) {
    const size_t colon = line.find(":/");
    const bool is_v2 = line.starts_with("0::");
    if (colon == std::string::npos || !(is_v2 || line.substr(0, colon).ends_with(":memory"))) continue;
    const CgroupFiles& files = is_v2 ? kCgroupV2 : kCgroupV1;
    std::filesystem::path group = root / files.mount;
    left = std::min(left, left_in_cgroup(group, files));  // a container has its own group here
    for (const auto& name : std::filesystem::path(line.substr(colon + 2)))
      left = std::min(left, left_in_cgroup(group /= name, files));
  }
  return left;
}

}  // namespace

MemoryState memory_state(const std::filesystem::path& root) {
  const auto own = [&root](const char* name) {
    return 1024 * kernel_figure(root / "proc/self/status", name).value_or(0);
  };
  MemoryState state;
  state.resident = own("VmRSS:");
  const auto consider = [&state](int64_t left, std::string_view limit) {
    if (left < state.left) state = {state.resident, std::max<int64_t>(0, left), limit};
  };
  if (const auto kib = kernel_figure(root / "proc/meminfo", "MemAvailable:")) consider(1024 * *kib, "the machine");
  consider(left_in_cgroups(root), "the container or control group");
  if (rlimit space{}; getrlimit(RLIMIT_AS, &space) == 0 && space.rlim_cur < INT64_MAX)
    consider(static_cast<int64_t>(space.rlim_cur) - own("VmSize:"), "ulimit -v");
  if (rlimit data{}; getrlimit(RLIMIT_DATA, &data) == 0 && data.rlim_cur < INT64_MAX)
    consider(static_cast<int64_t>(data.rlim_cur) - own("VmData:"), "ulimit -d");
  return state;
}

}  // namespace harness
