// The harness must start all programs through harness/base/subprocess.h.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

namespace architecture {
namespace {

bool makes_a_process(const std::string& line) {
  const std::string code = line.substr(0, line.find("//"));
  for (const char* call :
       {" fork(", ":fork(", "(fork(", "vfork(", "posix_spawn", "popen(", "std::system(", "(SYS_clone"}) {
    if (code.find(call) != std::string::npos) return true;
  }
  return false;
}

TEST(TheHarness, MakesProcessesOnlyAsSubprocessesOrToIsolateThem) {
  std::set<std::string> files;
  const std::filesystem::path root = std::filesystem::path(SOURCE_ROOT) / "harness";
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    if (entry.path().extension() != ".cc" && entry.path().extension() != ".h") continue;
    std::ifstream file(entry.path());
    for (std::string line; std::getline(file, line);) {
      if (makes_a_process(line)) files.insert(entry.path().lexically_relative(root));
    }
  }
  EXPECT_THAT(files, testing::UnorderedElementsAre("base/subprocess.cc", "base/subreaper.cc",
                                                   "hosts/injector/clock_tracer.cc", "hosts/injector/sync_calls.cc",
                                                   "hosts/guard/mounts.cc", "hosts/local/namespace_host.cc",
                                                   "reconcile/base/child.cc", "dynamo/plugin/part_process.cc"));
}

}  // namespace
}  // namespace architecture
