// One last stage makes the verdict, and nothing changes it afterwards (checkers/judge/conclusion.h).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <vector>

namespace architecture {
namespace {

// A Judgement is recognised by its name. A checker sets the verdict of its Result, which has a field of the same name.
bool sets_verdict_of_judgement(const std::string& line) {
  static const std::regex assignment(R"((judge|Judge)\w*(\.|->)verdict *=($|[^=])|Judgement( \w+)?( =)? ?\{\.verdict)");
  return line.find("verdict") != std::string::npos && std::regex_search(line, assignment);
}

TEST(TheVerdict, IsAssignedInOnePlace) {
  std::vector<std::string> places;
  const std::filesystem::path root = SOURCE_ROOT;
  for (const char* folder : {"checkers", "workloads", "nemesis", "harness", "lab/program"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
      if (entry.path().extension() != ".cc" && entry.path().extension() != ".h") continue;
      std::ifstream file(entry.path());
      for (std::string line; std::getline(file, line);) {
        if (sets_verdict_of_judgement(line)) places.push_back(entry.path().lexically_relative(root));
      }
    }
  }
  EXPECT_THAT(places, testing::ElementsAre("checkers/judge/conclusion.cc"));
}

}  // namespace
}  // namespace architecture
