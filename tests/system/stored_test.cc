// Runs that an earlier version of the harness stored (see tests/stored/runs.sh) still get the same verdict, and can be
// replayed.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>

#include "tests/system/program.h"

namespace system_test {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

std::vector<fs::path> stored_runs() {
  std::vector<fs::path> runs;
  for (const auto& version : fs::directory_iterator(STORED)) {
    if (!fs::is_directory(version.path() / "runs")) continue;
    for (const auto& run : fs::directory_iterator(version.path() / "runs")) runs.push_back(run.path());
  }
  std::sort(runs.begin(), runs.end());
  return runs;
}

// The verdict of each checker, keyed by the checker's name.
std::map<std::string, std::string> verdicts(const json& results) {
  std::map<std::string, std::string> all;
  for (const json& result : results.at("results")) all[result.at("checker")] = result.at("verdict");
  return all;
}

class StoredRun : public testing::TestWithParam<fs::path> {
 protected:
  StoredRun() { std::ifstream(GetParam() / "results.json") >> then_; }
  int exit_code() const { return then_.at("verdict") == "valid" ? 0 : 1; }

  const Workshop workshop_;
  json then_;
};

TEST_P(StoredRun, GetsTheVerdictOfThen) {
  const Ended ended = workshop_.run({"check", (GetParam() / "history.jsonl").string(), "--json"});
  EXPECT_EQ(ended.exit_code, exit_code()) << ended.errors;
  const auto now = verdicts(json::parse(ended.output));
  for (const auto& [checker, verdict] : verdicts(then_)) {
    ASSERT_EQ(now.count(checker), 1u) << checker;
    if (verdict == "reported") continue;  // the checker may have learnt to check what it only counted then
    EXPECT_EQ(now.at(checker), verdict) << checker;
  }
}

TEST_P(StoredRun, IsRepeatedByItsSchedule) {
  const Ended ended = workshop_.run({"run", "--sim", "--schedule", GetParam().string()});
  // A planted bug may or may not show again, because the node's timing has changed since the run was stored.
  const bool shows_again = ended.exit_code == 1 && exit_code() == 1;
  EXPECT_TRUE(ended.exit_code == 0 || shows_again) << ended.output << ended.errors;
}

std::string name_of_run(const testing::TestParamInfo<fs::path>& run) {
  std::string name = run.param.filename();
  std::erase(name, '-');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Versions, StoredRun, testing::ValuesIn(stored_runs()), name_of_run);

}  // namespace
}  // namespace system_test
