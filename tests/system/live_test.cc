// Tests of runs that the checkers judge while the runs are still going on.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/system/program.h"

namespace system_test {
namespace {

// The output without line breaks, because where lines break depends on the terminal's width.
std::string in_one_line(const std::string& output) {
  std::istringstream in(output);
  std::string line;
  for (std::string word; in >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

Ended run(const Workshop& workshop, const std::string& time_limit, const std::vector<std::string>& more) {
  std::vector<std::string> arguments = {"run",       "--workload",   "counter",     "--strict",    "--nemesis",
                                        "partition", "--partition",  "isolate-one", "--fail-fast", "--nemesis-interval",
                                        "2s",        "--time-limit", time_limit,    "--seed",      "1"};
  arguments.insert(arguments.end(), more.begin(), more.end());
  return workshop.run(arguments);
}

TEST(Live, AViolationStopsTheRunWhichHealsAsAlways) {
  Workshop workshop;
  const Ended ended = run(workshop, "30s", {"--bug", "acknowledge-early"});
  ASSERT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(in_one_line(ended.output).find("during the run, holders found "), std::string::npos) << ended.output;
  EXPECT_NE(in_one_line(ended.output).find("The run was stopped early"), std::string::npos) << ended.output;
  EXPECT_TRUE(workshop.processes().empty());

  std::ifstream file(workshop.store() / "latest" / "results.json");
  const nlohmann::json results = nlohmann::json::parse(file, nullptr, false);
  EXPECT_FALSE(results["run"]["complete"].get<bool>());
  std::ifstream history(workshop.store() / "latest" / "history.jsonl");
  const std::string text((std::istreambuf_iterator<char>(history)), {});
  EXPECT_NE(text.find("\"name\":\"heal\""), std::string::npos);
  EXPECT_EQ(text.find("\"name\":\"final-reads\""), std::string::npos);
}

TEST(Live, SLOW_TheCorrectNodeRunsToItsEnd) {
  Workshop workshop;
  const Ended ended = run(workshop, "5s", {});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(in_one_line(ended.output).find("no violation."), std::string::npos) << ended.output;
}

}  // namespace
}  // namespace system_test
