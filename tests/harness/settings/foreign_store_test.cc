// N, R and W do not apply to an external store. So their values must never conflict with the other settings, and must
// not appear in any description of the run.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/scratch.h"
#include "harness/session/introduction.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/all.h"

namespace harness {
namespace {

class ForeignStore : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const auto file = scratch_.path() / "store.toml";
    std::ofstream(file) << "nodes = 3\nworkloads = [\"register\"]\npromises = \"" << GetParam()
                        << "\"\n[node]\ncommand = [\"true\"]\n[client]\ncommand = [\"true\"]\n";
    auto made = GetParam() == "maelstrom" ? make_system("maelstrom", "") : make_system(file.string(), "");
    ASSERT_TRUE(made) << made.error();
    store_ = std::move(*made);
  }

  std::expected<RunSettings, std::string> settings(TypedFlags flags) const {
    if (GetParam() == "maelstrom") flags["bin"] = "/bin/true";
    return settings_of(flags, *store_);
  }

  Scratch scratch_{"foreign"};
  std::unique_ptr<System> store_;
};

TEST_P(ForeignStore, RunsOnAnyNumberOfNodesAndIsNotDescribedByQuorums) {
  for (const char* nodes : {"1", "2", "3", "7"}) {
    const auto made = settings({{"nodes", nodes}});
    ASSERT_TRUE(made) << made.error();
    EXPECT_EQ(made->cluster.replicas, made->nodes);
    EXPECT_THAT(cluster_text(*made, *store_) + command_line(*made, *store_),
                testing::Not(testing::ContainsRegex("quorum|replicas|sloppy|N=")));
  }
}

TEST_P(ForeignStore, NoNemesisIsRefusedBecauseOfQuorums) {
  for (const char* nodes : {"1", "3"}) {
    for (const nemesis::Nemesis& nemesis : nemesis::all_nemeses()) {
      const auto drawn =
          settings({{"nodes", nodes}, {"nemesis", std::string(nemesis.name)}}).and_then([](const RunSettings& made) {
            return nemesis::draw_schedule(nemesis_settings(made));
          });
      EXPECT_THAT(drawn ? "" : drawn.error(), testing::Not(testing::ContainsRegex("quorum|replicas|sloppy")))
          << nemesis.name;
    }
  }
}

TEST_P(ForeignStore, APlantedBugIsRefused) {
  const auto made = settings({{"bug", "forget-hints"}});
  ASSERT_FALSE(made);
  EXPECT_THAT(made.error(), testing::StartsWith("--bug forget-hints has no effect: the target is "));
}

TEST_P(ForeignStore, AFlagThatDoesNothingIsRefusedUnlessASchedulesHeaderHasIt) {
  const TypedFlags idle = {{"no-hints", ""},    {"no-anti-entropy", ""},  {"background-repair", ""},
                           {"rare-paths", "1"}, {"merge", "union"},       {"storage", "lmdb"},
                           {"replicas", "3"},   {"cart-layout", "object"}};
  const std::string file = scratch_.path() / "schedule.txt";
  for (const auto& [flag, value] : idle) {
    const auto made = settings({{flag, value}});
    EXPECT_THAT(made ? "" : made.error(), testing::StartsWith("--" + flag + " has no effect"));
    std::ofstream(file) << "# " << flag << (value.empty() ? "" : "=") << value << "\n@0.100s pause n1\n";
    EXPECT_TRUE(settings({{flag, value}, {"schedule", file}})) << flag;
  }
}

TEST_P(ForeignStore, HasNoExcuseOfClocksUnlessItIsDeclared) {
  EXPECT_FALSE(declared_guarantees(settings({{"workload", "register"}}).value())->last_write_wins);
  const auto made = settings({{"workload", "register"}, {"conflicts", "last-write-wins"}});
  EXPECT_EQ(made && declared_guarantees(*made)->last_write_wins, GetParam() != "linearizable");
}

TEST_P(ForeignStore, AllNamesTheNemesesThatWouldExcuseEverythingAndLeavesThemOut) {
  const RunSettings made = settings({{"nemesis", "all"}}).value();
  EXPECT_FALSE(nemesis::any_of(made.nemeses, &nemesis::Nemesis::loses_disks));
  EXPECT_EQ(nemesis::any_of(made.nemeses, &nemesis::Nemesis::kills), GetParam() != "maelstrom");
  EXPECT_THAT(made.nemeses_left_out, testing::Contains(testing::HasSubstr("lose-many-disks")));
}

INSTANTIATE_TEST_SUITE_P(Each, ForeignStore, testing::Values("linearizable", "eventual", "maelstrom"));

}  // namespace
}  // namespace harness
