// Every target file that an earlier release has shipped can still be read. tests/stored/released_targets_test.py runs
// some.
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>
#include <string>

#include "harness/systems/program/target_file.h"

namespace harness {
namespace {

// Removes the list of packages, because this machine need not have the store itself.
void remove_needs(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  std::ofstream(file) << std::regex_replace(text.str(), std::regex(R"(\nneeds = .*|\n\[needs\][^[]*)"), "\n");
}

TEST(ReleasedTargetFiles, AreAllRead) {
  const std::filesystem::path folder = testing::TempDir() + "released-targets-" + std::to_string(::getpid());
  size_t files = 0;
  for (const auto& release : std::filesystem::directory_iterator(STORED)) {
    const std::filesystem::path archive = release.path() / "targets.tar.gz";
    if (!std::filesystem::exists(archive)) continue;
    std::filesystem::create_directory(folder);
    ASSERT_EQ(std::system(("tar -xf '" + archive.string() + "' -C '" + folder.string() + "'").c_str()), 0);
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder)) {
      if (file.path().extension() != ".toml") continue;
      remove_needs(file.path());
      const auto target = read_target_file(file.path());
      EXPECT_TRUE(target) << archive << ": " << target.error();
      ++files;
    }
    std::filesystem::remove_all(folder);
  }
  EXPECT_GT(files, 90u);
}

}  // namespace
}  // namespace harness
