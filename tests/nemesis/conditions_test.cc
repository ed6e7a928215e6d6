#include "nemesis/conditions.h"

#include <gtest/gtest.h>

namespace nemesis {
namespace {

using namespace std::chrono_literals;

std::vector<FaultEvent> faults_in(std::string text) {
  std::ranges::replace(text, ';', '\n');
  return parse_schedule(text).value().faults;
}

Settings three_replicas() {
  return {.nemeses = {}, .nodes = {"n1", "n2", "n3"}, .custom_faults = {{"restore", true}, {"compact", false}}};
}

TEST(Conditions, NameWhatASubsetOfLinesBreaks) {
  const std::pair<const char*, std::set<std::string>> cases[] = {
      {"@1s join n4 n5; @2s leave n1; @3s remove n2; @4s leave n1", {}},
      {"@1s join n4; @2s leave n1; @3s remove n2", {"too few members, by 1"}},
      {"@1s leave n1; @2s join n4", {"too few members, by 1"}},
      {"@1s leave at-ack; @2s leave at-ack", {"too few members, by 1", "too few members, by 2"}},
      {"@1s kill n1; @1s begin restore n1; @2s end restore n1; @3s begin compact n2", {}},
      {"@1s kill n2; @1s begin restore n1", {"restore begins on a running node"}},
      {"@2s end compact n1", {"compact ends without having begun"}},
      {"@1s copy-disk n1; @4s old-disk n1", {}},
      {"@1.5s copy-disk n1; @4s old-disk n1", {"a restored backup is not old enough"}},
      {"@1s flip-bit n1; @2s restart n1; @3s restart n1", {}},
      {"@1s flip-bit n1; @2s restart n1", {"a file stays damaged"}},
      {"@1s lose-disk n1 n2 n3", {"all disks are lost"}},
  };
  for (const auto& [lines, broken] : cases)
    EXPECT_EQ(broken_conditions(three_replicas(), faults_in(lines)), broken) << lines;
}

TEST(Conditions, HoldInWhatTheNemesesGenerate) {
  for (const char* name : {"membership", "change-at-ack", "custom", "old-disk", "damaged-files", "lose-many-disks"}) {
    for (uint64_t seed = 1; seed <= 100; ++seed) {
      Settings settings = three_replicas();
      settings.nemeses = {name, "kill", "partition"};
      if (find_nemesis(name)->changes_members) settings.spares = {"n4", "n5"};
      settings.seed = seed;
      settings.time_limit = 60s;
      const Schedule schedule = draw_schedule(settings).value();
      ASSERT_EQ(broken_conditions(settings, schedule.faults), std::set<std::string>()) << to_text(schedule);
    }
  }
}

TEST(Conditions, AFaultLastsLongerWithoutTheLineThatEndsOrReplacesIt) {
  const auto original =
      faults_in("@1s kill n1 n2; @2s restart n1 n2; @3s partition a n1>n2; @4s partition b n2>n3; @5s heal");
  const auto is_longer = [&](const char* lines, Millis end = 9s) {
    return lasts_longer(faults_in(lines), original, end);
  };
  EXPECT_FALSE(is_longer("@1s kill n2; @2s restart n2; @4s partition b n2>n3; @5s heal"));
  EXPECT_FALSE(is_longer("@1s kill n1", 2s));
  EXPECT_TRUE(is_longer("@1s kill n1"));
  EXPECT_TRUE(is_longer("@1s kill n1 n2; @2s restart n1"));
  EXPECT_TRUE(is_longer("@0s kill n1; @2s restart n1"));
  EXPECT_TRUE(is_longer("@3s partition a n1>n2; @5s heal"));
}

TEST(Conditions, ADiskErrorRemainsUntilItsNodeIsKilledOnAGoodDisk) {
  const std::pair<const char*, bool> cases[] = {
      {"@1s slow-disk n1", false},
      {"@1s fail-disk n1; @2s good-disk n1", true},
      {"@1s fill-disk n1; @2s good-disk n1; @3s kill n1", false},
      {"@1s fill-disk n1; @2s kill n1; @3s good-disk n1", true},
      {"@1s fail-disk n1 n2; @2s good-disk n1 n2; @3s kill n1", true},
      {"@1s fail-disk n1; @2s good-disk n1; @3s kill n1 after sync", true},  // it may never get there
      {"@1s fail-disk leader; @2s good-disk leader; @3s kill n1", true},
      {"@1s fail-disk leader; @2s good-disk leader; @3s kill n1 n2 n3", false},
  };
  for (const auto& [lines, remains] : cases) EXPECT_EQ(leaves_disk_error(faults_in(lines)), remains) << lines;
}

}  // namespace
}  // namespace nemesis
