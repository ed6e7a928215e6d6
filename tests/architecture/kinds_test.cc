// Code asks the objects of a kind of data what to do, and not which kind it has.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>

namespace architecture {
namespace {

// The two halves of the kinds, and the protocols of particular stores.
constexpr std::string_view kHomesOfKinds[] = {"checkers/kinds/", "harness/dynamo/system/", "harness/systems/redis/",
                                              "harness/systems/program/requests.cc",
                                              "harness/simulation/maelstrom/dialect.cc"};

bool branches_on_kind(const std::string& line) {
  static const std::regex kBranch(
      R"(([!=]= |case )[a-z:]*(Operation::Kind|DataKind|DataType)::k|)"
      R"((workload|drawn_by|data|data_type|data_type_|data_type\.name) [!=]= ("(?!all")|k)|workload\.starts_with)");
  return (line.find("= ") != std::string::npos || line.find("case ") != std::string::npos ||
          line.find("starts_with") != std::string::npos) &&
         std::regex_search(line, kBranch);
}

TEST(KindsOfData, ABranchIsRecognised) {
  EXPECT_TRUE(branches_on_kind(R"(if (test.workload == "lock") return;)"));
  EXPECT_TRUE(branches_on_kind("return data != DataType::kLock;"));
  EXPECT_TRUE(branches_on_kind("case workloads::Operation::Kind::kLock:"));
  EXPECT_FALSE(branches_on_kind("if (rules_of(test).exclusive) return;"));
}

TEST(KindsOfData, FewLinesOutsideTheirHomesBranchOnThem) {
  std::vector<std::string> branches;
  for (const char* folder : {"checkers", "nemesis", "harness"}) {
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(std::filesystem::path(SOURCE_ROOT) / folder)) {
      const std::string name = entry.path().lexically_relative(SOURCE_ROOT);
      const bool is_home =
          std::ranges::any_of(kHomesOfKinds, [&](std::string_view home) { return name.starts_with(home); });
      if (is_home || !(name.ends_with(".cc") || name.ends_with(".h"))) continue;
      std::ifstream file(entry.path());
      for (std::string line; std::getline(file, line);) {
        if (branches_on_kind(line)) branches.push_back(name + ": " + line);
      }
    }
  }
  EXPECT_LT(branches.size(), 20U) << testing::PrintToString(branches);
}

}  // namespace
}  // namespace architecture
