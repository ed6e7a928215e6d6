// The files and tests that documents name must exist.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>

namespace {

namespace fs = std::filesystem;

std::string text_of(const fs::path& path) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

// Returns the suite name of every test in the repository: the "Suite" in TEST(Suite, Name).
std::set<std::string> all_suites(const fs::path& root) {
  const std::regex macro(R"((?:TEST|TEST_F|TEST_P|RC_GTEST_PROP|RC_GTEST_FIXTURE_PROP)\(\s*(\w+),)");
  std::set<std::string> suites;
  for (const auto& entry : fs::recursive_directory_iterator(root / "tests")) {
    if (entry.path().extension() != ".cc") continue;
    const std::string text = text_of(entry.path());
    for (std::sregex_iterator it(text.begin(), text.end(), macro), end; it != end; ++it) suites.insert((*it)[1]);
  }
  return suites;
}

TEST(Documents, PaperNamesOnlyFilesAndTestsThatExist) {
  const fs::path root = SOURCE_ROOT;
  std::istringstream lines(text_of(root / "docs/inside/paper.md"));
  const std::set<std::string> suites = all_suites(root);
  const std::regex quoted("`([^`]+)`");
  const std::regex path(R"((?:node|harness|tests|nemesis|workloads|checkers|lab|bin)/[\w./-]+)"), suite(R"([A-Z]\w+)");
  size_t paths = 0, named = 0;
  for (std::string line; std::getline(lines, line);) {
    const size_t last_cell = line.rfind('|', line.size() - 2);  // only a table row's last cell names test suites
    for (std::sregex_iterator it(line.begin(), line.end(), quoted), end; it != end; ++it) {
      const std::string word = (*it)[1];
      if (std::regex_match(word, path)) {
        ++paths;
        EXPECT_TRUE(fs::exists(root / word)) << word;
      } else if (static_cast<size_t>(it->position()) > last_cell && std::regex_match(word, suite)) {
        ++named;
        EXPECT_EQ(suites.count(word), 1u) << word;
      }
    }
  }
  EXPECT_GT(paths, 90u);
  EXPECT_GT(named, 100u);
}

}  // namespace
