// Property tests must draw their numbers with the generators of tests/generators.h. That file explains why.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>

namespace architecture {
namespace {

TEST(Properties, DrawNoNumbersThatScaleWithTheSize) {
  const std::regex scaling(
      "gen::(inRange|positive|negative|nonNegative|nonZero|arbitrary<[^(]*\\b(u?int|size_t|char))");
  std::set<std::string> files;
  const std::filesystem::path root = std::filesystem::path(SOURCE_ROOT) / "tests";
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    if (entry.path().extension() != ".cc" && entry.path().extension() != ".h") continue;
    std::ifstream file(entry.path());
    for (std::string line; std::getline(file, line);) {
      if (line.find("gen::") != std::string::npos && std::regex_search(line, scaling))
        files.insert(entry.path().lexically_relative(root));
    }
  }
  EXPECT_THAT(files, testing::ElementsAre("generators.h"));
}

}  // namespace
}  // namespace architecture
