#include "harness/base/memory.h"

#include <gtest/gtest.h>

#include <fstream>
#include <map>

#include "harness/base/scratch.h"

namespace harness {
namespace {

// On a machine with 1,000 KiB available, and these further files.
MemoryState memory_with(std::map<std::string, std::string> files) {
  files["proc/meminfo"] = "MemTotal: 8000 kB\nMemFree: 5 kB\nMemAvailable: 1000 kB\n";
  files["proc/self/status"] = "Name:\tharness\nVmRSS:\t3 kB\n";
  const Scratch root("memory");
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories((root.path() / name).parent_path());
    std::ofstream(root.path() / name) << text;
  }
  return memory_state(root.path());
}

TEST(MemoryState, TheMachineLimitsAGroupWithoutALimit) {
  const MemoryState state = memory_with(
      {{"proc/self/cgroup", "0::/\n"}, {"sys/fs/cgroup/memory.max", "max\n"}, {"sys/fs/cgroup/memory.current", "7\n"}});
  EXPECT_EQ(state.left, 1'024'000);
  EXPECT_EQ(state.resident, 3'072);
}

TEST(MemoryState, TheLimitOfAParentGroupCountsButItsCachedFilesDoNot) {
  const MemoryState state =
      memory_with({{"proc/self/cgroup", "0::/a/b\n"},
                   {"sys/fs/cgroup/a/b/memory.max", "9000\n"},
                   {"sys/fs/cgroup/a/b/memory.current", "100\n"},
                   {"sys/fs/cgroup/a/memory.max", "5000\n"},
                   {"sys/fs/cgroup/a/memory.current", "4000\n"},
                   {"sys/fs/cgroup/a/memory.stat", "anon 3680\ninactive_file 300\nactive_file 20\n"}});
  EXPECT_EQ(state.left, 1'320);
}

TEST(MemoryState, AContainerOfVersion1FindsItsGroupAtTheTop) {
  const MemoryState state = memory_with({{"proc/self/cgroup", "5:cpu:/x\n4:memory:/docker/1f\n0::/\n"},
                                         {"sys/fs/cgroup/memory/memory.limit_in_bytes", "5000\n"},
                                         {"sys/fs/cgroup/memory/memory.usage_in_bytes", "4500\n"}});
  EXPECT_EQ(state.left, 500);
}

}  // namespace
}  // namespace harness
