// Each fault records its measured effect (docs/reference/files.md, Faults).
#include <gtest/gtest.h>

#include "harness/dynamo/system/dynamo.h"
#include "harness/hosts/kind.h"
#include "harness/search/fuzz/play.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

// Plays a simulated run, and returns the details that the checker `faults` reports.
checkers::Value measured_in(RunSettings settings) {
  settings.sim = true;
  settings.cluster.spares = spares_needed(settings);
  PlayOptions options;
  options.only = "faults";
  const auto played = play(settings, *make_dynamo("dynamo-node", ""), options);
  EXPECT_TRUE(played) << played.error().message;
  return played ? played->judgement.results.at(0).details : checkers::Value();
}

// Plays a simulated run with the faults in `lines` and one write at 1.5 s. Returns the details that the checker
// `faults` reports.
checkers::Value measured_of(const std::string& lines, const std::string& storage = "lmdb") {
  RunSettings settings;
  settings.workload = "counter";
  settings.nodes = 3;
  settings.cluster.storage = parse_enum<Storage>("storage", storage).value();
  settings.time_limit = 4s;
  const auto schedule = nemesis::parse_schedule(lines + "@1.500s p0 counter.add k 1 via n1\n");
  EXPECT_TRUE(schedule) << schedule.error();
  if (!schedule) return {};
  settings.schedule = *schedule;
  return measured_in(settings);
}

// This test loops over all nemeses, so it covers a new nemesis automatically.
TEST(MeasuredFaults, NoNemesisLeavesAFaultWithoutAMeasurement) {
  for (const nemesis::Nemesis& each : nemesis::all_nemeses()) {
    // The nemesis `upgrade` is covered by tests/system/nemeses_test.cc.
    if (each.name == "none" || each.needs_old_program) continue;
    if (!nemesis::why_impossible(each, kSimulatedHosts.why_not).empty()) continue;
    RunSettings settings;
    settings.nemeses = {std::string(each.name)};
    if (each.needs_storage_server) settings.cluster.storage = Storage::kRedis;
    settings.cluster.seed = 1;
    settings.rate = 30;
    settings.time_limit = 10s;
    settings.nemesis_interval = 500ms;
    const checkers::Value faults = measured_in(settings);
    EXPECT_EQ(faults["unmeasured"].integer(), 0) << each.name;
    EXPECT_GT(faults["measured"].integer(), faults["without_effect"].integer()) << each.name;
  }
}

TEST(MeasuredFaults, ALastingFaultCountsWhatItMetAndNothingElse) {
  const struct {
    const char *begin, *end, *field, *storage;
  } faults[] = {
      {"slow-disk n1", "good-disk n1", "disturbed_writes", "lmdb"},
      {"hang-disk n1", "good-disk n1", "disturbed_writes", "lmdb"},
      {"fail-disk n1", "good-disk n1", "disturbed_writes", "lmdb"},
      {"stall-storage n1", "good-storage n1", "failed_tries", "redis"},
      {"slow-links 40 n1>n2", "fast-links", "delayed_messages", "lmdb"},
      {"bad-network 50 50", "good-network", "disturbed_messages", "lmdb"},
  };
  for (const auto& fault : faults) {
    const auto ending_at = [&fault](const std::string& time) {
      return measured_of(std::string("@1.234s ") + fault.begin + "\n" + time + " " + fault.end + "\n", fault.storage);
    };
    const checkers::Value met = ending_at("@2.000s"), idle = ending_at("@1.234s");
    EXPECT_GT(met[fault.field].integer(), 0) << fault.begin;
    EXPECT_EQ(met["without_effect"].integer(), 0) << fault.begin;
    EXPECT_TRUE(idle["none_had_any"].boolean()) << fault.begin;
  }
}

TEST(MeasuredFaults, FaultsOfSeveralDisksAreToldApart) {
  const checkers::Value faults =
      measured_of("@1.000s slow-disk n1\n@1.100s hang-disk n2\n@1.200s good-disk n2\n@2.000s good-disk n1\n");
  EXPECT_EQ(faults["measured"].integer(), 2);
  ASSERT_EQ(faults["idle"].list().size(), 1U);
  EXPECT_EQ(faults["idle"].list()[0]["text"].string(), "hang-disk of n2 at 1.100 s: no writes to disk disturbed");
}

TEST(MeasuredFaults, AnEvictionIsCountedAtTheHeal) {
  EXPECT_EQ(measured_of("@1.000s evict-storage n1\n", "redis")["evictions"].integer(), 1);
}

TEST(MeasuredFaults, OnlyTheFirstJoinOfANodeChangesTheMembers) {
  const checkers::Value faults = measured_of("@0.100s join n4\n@3.500s join n4\n");
  EXPECT_EQ(faults["changed_members"].integer(), 1);
  EXPECT_EQ(faults["without_effect"].integer(), 1);
}

}  // namespace
}  // namespace harness
