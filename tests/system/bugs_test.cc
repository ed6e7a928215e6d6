// Tests the checkers themselves. `harness list bugs` names a checker and a run for each planted bug: that checker must
// find the bug in that run, and the correct node must pass the same run.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <ostream>
#include <sstream>

#include "harness/systems/dynamo/bugs.h"
#include "harness/systems/system.h"
#include "tests/system/program.h"

namespace harness {
void PrintTo(const BugInfo& bug, std::ostream* out) { *out << bug.flags; }  // GoogleTest calls this to print a bug
}  // namespace harness

namespace system_test {
namespace {

std::vector<std::string> words_of(std::string_view text) {
  std::istringstream in{std::string(text)};
  std::vector<std::string> words;
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

Ended run_with(const Workshop& workshop, const harness::BugInfo& bug, bool planted, int seed) {
  std::vector<std::string> arguments = words_of(bug.flags);
  arguments.insert(arguments.begin(), "run");
  if (planted) {
    arguments.push_back("--bug");
    arguments.emplace_back(bug.name);
  }
  arguments.push_back("--seed");
  arguments.push_back(std::to_string(seed));
  return workshop.run(arguments);
}

// Returns the results of the checkers that judged the latest run invalid, keyed by checker name.
nlohmann::json rejected(const Workshop& workshop) {
  std::ifstream file(workshop.store() / "latest" / "results.json");
  nlohmann::json results = nlohmann::json::parse(file, nullptr, false);
  nlohmann::json found = nlohmann::json::object();
  for (const auto& result : results.value("results", nlohmann::json::array())) {
    if (result.value("verdict", "") == "invalid") found[result.value("checker", "")] = result;
  }
  return found;
}

class PlantedBug : public testing::TestWithParam<harness::BugInfo> {};

// The checkers catch every planted bug.
TEST_P(PlantedBug, IsCaughtByItsCheckerAndTheCorrectNodePasses) {
  const harness::BugInfo& bug = GetParam();
  Workshop workshop;
  // A simulated run is the same every time, so a few seeds may be searched for one that reaches the bug. A real run
  // gets one try: a second one could hide a checker that misses the bug now and then.
  const int seeds = bug.flags.starts_with("--sim") ? 4 : 1;
  const std::string checker(bug.checker);
  int seed = 0;
  Ended ended;
  do {
    ended = run_with(workshop, bug, true, ++seed);
    if (ended.errors.find("is not possible here") != std::string::npos) GTEST_SKIP() << ended.errors;
  } while (seed < seeds && !rejected(workshop).contains(checker));
  ASSERT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  nlohmann::json witnesses = rejected(workshop)[checker]["witnesses"];
  ASSERT_FALSE(witnesses.empty()) << checker << " did not catch it:\n" << ended.output;
  EXPECT_FALSE(witnesses[0]["explanation"].get<std::string>().empty());
  Ended clean = run_with(workshop, bug, false, seed);
  EXPECT_TRUE(rejected(workshop).empty()) << clean.output << clean.errors;
  EXPECT_EQ(clean.exit_code, 0) << clean.output << clean.errors;
}

INSTANTIATE_TEST_SUITE_P(Each, PlantedBug, testing::ValuesIn(harness::all_bugs()),
                         [](const testing::TestParamInfo<harness::BugInfo>& tested) {
                           std::string name(tested.param.name);
                           for (char& c : name) {
                             if (c == '-') c = '_';
                           }
                           return name;
                         });

}  // namespace
}  // namespace system_test
