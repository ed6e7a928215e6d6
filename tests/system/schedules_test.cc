// Runs the minimized failing schedules of planted bugs against a real cluster. This shows that the failures which
// fuzzing finds in the simulator also happen with real processes.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/system/program.h"

namespace system_test {
namespace {

struct Planted {
  const char* bug;
  const char* anomaly;  // the anomaly's name in the verdict
};
void PrintTo(const Planted& planted, std::ostream* out) { *out << planted.bug; }

class ShrunkSchedules : public testing::TestWithParam<Planted> {};

TEST_P(ShrunkSchedules, SLOW_ShowTheSameAnomalyAmongRealProcesses) {
  const std::string file =
      (std::filesystem::path(SCHEDULES) / "planted" / (std::string(GetParam().bug) + ".txt")).string();
  const Workshop workshop;
  const Ended ended = workshop.run({"run", "--schedule", file, "--bug", GetParam().bug});
  ASSERT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find(GetParam().anomaly), std::string::npos) << ended.output;
}

INSTANTIATE_TEST_SUITE_P(Each, ShrunkSchedules,
                         testing::Values(Planted{"no-anti-entropy", "replicas differ"},
                                         Planted{"forget-hints", "lost addition"},
                                         Planted{"reuse-actor", "lost addition"}),
                         [](const auto& test) {
                           std::string name = test.param.bug;
                           for (char& c : name) c = c == '-' ? '_' : c;
                           return name;
                         });

// --schedule accepts the folder of a run, also if a Windows editor has saved its schedule.txt.
TEST(ScheduleOfAFolder, IsTheOneInIt) {
  const Workshop workshop;
  const std::filesystem::path folder = workshop.path() / "a run";
  std::filesystem::create_directory(folder);
  const std::string line = "@0.200s p0 set.add set:1 ada via n1";
  std::ofstream(folder / "schedule.txt") << "\xEF\xBB\xBF# workload=set nodes=3 seed=7 time-limit=1s\r\n"
                                         << line << "\r\n";
  const Ended ended = workshop.run({"run", "--sim", "--schedule", folder.string()});
  EXPECT_NE(ended.output.find("cluster      3 nodes"), std::string::npos) << ended.output << ended.errors;
  std::stringstream executed;
  executed << std::ifstream(workshop.store() / "latest" / "schedule.txt").rdbuf();
  EXPECT_NE(executed.str().find(line), std::string::npos) << executed.str();

  // An empty or missing schedule is refused, and no run is started.
  const std::filesystem::path latest = std::filesystem::read_symlink(workshop.store() / "latest");
  std::ofstream(folder / "schedule.txt", std::ios::trunc).close();
  for (const std::filesystem::path& path : {folder, workshop.path()}) {
    const Ended refused = workshop.run({"run", "--sim", "--schedule", path.string()});
    EXPECT_EQ(refused.exit_code, 254) << refused.output;
    EXPECT_NE(refused.errors.find("schedule.txt"), std::string::npos) << refused.errors;
  }
  EXPECT_EQ(std::filesystem::read_symlink(workshop.store() / "latest"), latest);
}

// Shrinking also works with real processes: it removes the lines that the failure does not need.
TEST(ShrinkReal, SLOW_TakesLinesAwayAndSaysHowOftenTheRestFails) {
  const Workshop workshop;
  std::ifstream planted(std::filesystem::path(SCHEDULES) / "planted" / "reuse-actor.txt");
  std::stringstream text;
  text << planted.rdbuf() << "@0.200s p2 set.add set:1 ada via n1\n@0.300s p3 set.add set:1 bob via n3\n";
  const std::filesystem::path file = workshop.path() / "failing.txt";
  std::ofstream(file) << text.str();
  // The two added lines are gone after five runs of about 3 s each. Shrinking to the end would take minutes.
  const Ended ended = workshop.run({"shrink", file.string(), "--real", "--repeats", "2", "--time", "60s", "--bug",
                                    "reuse-actor", "--failure", "set:lost addition"});
  ASSERT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("reproduction rate"), std::string::npos) << ended.output;
  std::ifstream small(workshop.path() / "shrunk" / "schedule.txt");
  std::stringstream lines;
  lines << small.rdbuf();
  EXPECT_EQ(lines.str().find("set:1 "), std::string::npos) << lines.str();
  EXPECT_NE(lines.str().find("set:3"), std::string::npos) << lines.str();
  EXPECT_NE(lines.str().find("/2 runs"), std::string::npos) << lines.str();
  EXPECT_TRUE(std::filesystem::exists(workshop.path() / "shrunk" / "run" / "history.jsonl"));
  EXPECT_FALSE(std::filesystem::exists(workshop.path() / "shrunk" / "plays"));
}

TEST(ShrinkReal, SaysWhenItsTimeWasUp) {
  const Workshop workshop;
  const std::filesystem::path file = workshop.path() / "failing.txt";
  std::filesystem::copy_file(std::filesystem::path(SCHEDULES) / "planted" / "reuse-actor.txt", file);
  // A schedule of a few lines would count as finished.
  for (int line = 0; line < 40; ++line) {
    std::ofstream(file, std::ios::app) << "@0." << 500 + 10 * line << "s p2 set.add set:1 dennis via n1\n";
  }
  const Ended ended =
      workshop.run({"shrink", file.string(), "--real", "--repeats", "2", "--time", "1ms", "--bug", "reuse-actor"});
  EXPECT_EQ(ended.exit_code, 1) << ended.errors;
  EXPECT_NE(ended.output.find("ran out of time"), std::string::npos) << ended.output;
}

}  // namespace
}  // namespace system_test
