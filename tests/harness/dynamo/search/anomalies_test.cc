// Short runs show which anomalies each mode of the store allows. A mode that allows an anomaly
// must show it. In the other modes, the checkers must look for the anomaly and not find it.
#include "harness/dynamo/search/anomalies.h"

#include <gtest/gtest.h>

#include <algorithm>
#include "harness/dynamo/system/settings.h"
#include "harness/systems/all.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

Played played_under_partitions(RunSettings& settings, uint64_t seed) {
  const auto system = make_system("dynamo", "/bin/sh");
  settings.sim = true;
  settings.nemeses = {"partition"};
  settings.nemesis_interval = 2s;
  settings.time_limit = 10s;
  settings.cluster.seed = seed;
  auto played = play(settings, **system);
  EXPECT_TRUE(played) << played.error().message;
  return played ? std::move(*played) : Played{};
}

AnomalyCounts under_partitions(RunSettings settings, uint64_t seed = 1) {
  const Played played = played_under_partitions(settings, seed);
  return count_anomalies(played, settings);
}

RunSettings of(const std::string& workload, Mode mode = Mode::kSloppy) {
  RunSettings settings;
  settings.workload = workload;
  settings.cluster.set_mode(mode);
  return settings;
}

TEST(Anomalies, LastWriteWinsLosesAdditionsUnionBringsItemsBackAndObservedRemoveDoesNeither) {
  RunSettings settings = of("cart");
  const AnomalyCounts observed = under_partitions(settings);
  settings.cluster.merge = Merge::kUnion;
  const AnomalyCounts united = under_partitions(settings);
  settings.cluster.merge = Merge::kLastWriteWins;
  const AnomalyCounts last = under_partitions(settings);
  EXPECT_GT(last[Family::kLoss].count, 0);
  EXPECT_GT(united[Family::kRevival].count, 0);
  EXPECT_EQ(united[Family::kLoss].count, 0);
  EXPECT_EQ(observed[Family::kLoss].count, 0);
  EXPECT_EQ(observed[Family::kRevival].count, 0);
  for (const AnomalyCounts& counts : {observed, united, last}) {
    EXPECT_GT(counts[Family::kLoss].of, 100);
    EXPECT_GT(counts[Family::kRevival].of, 10);
    EXPECT_EQ(counts[Family::kRepetition], Frequency{}) << "carts have no such thing";
  }
}

TEST(Anomalies, AnIncrementThatIsCountedAgainWhenItIsRepeatedIsTwice) {
  RunSettings settings = of("counter");
  EXPECT_EQ(under_partitions(settings)[Family::kRepetition].count, 0);
  settings.cluster.dynamo.bug = "double-increment";
  EXPECT_GT(under_partitions(settings)[Family::kRepetition].count, 0);
}

TEST(Anomalies, QuorumsThatNeedNotMeetShowStaleReadsAndLeaveKeysWithoutAnOrder) {
  RunSettings settings = of("register", Mode::kStrict);
  settings.cluster.plain = true;
  settings.cluster.read_quorum = settings.cluster.write_quorum = 1;
  const AnomalyCounts one = under_partitions(settings);
  EXPECT_GT(one[Family::kStaleness].count, 0);
  EXPECT_GT(one[Family::kOrder].count, 0);
  const AnomalyCounts linear = under_partitions(of("register", Mode::kLin));
  for (const Family anomaly : {Family::kStaleness, Family::kSession, Family::kOrder}) {
    EXPECT_EQ(linear[anomaly].count, 0);
    EXPECT_GT(linear[anomaly].of, 0);
  }
  EXPECT_LT(one[Family::kAvailability].count, linear[Family::kAvailability].count) << "what it is paid with";
}

// Sloppy quorums show stale reads although R+W > N. These stale reads are no violation, and
// the verdict names the mode.
TEST(Anomalies, SloppyQuorumsShowStaleReadsAndTheVerdictNamesTheMode) {
  RunSettings settings = of("register");
  const Played played = played_under_partitions(settings, 1);
  EXPECT_EQ(played.judgement.verdict, checkers::Verdict::kValid);
  const auto reads = std::find_if(played.judgement.results.begin(), played.judgement.results.end(),
                                  [](const checkers::Result& result) { return result.checker == "quorum-reads"; });
  ASSERT_NE(reads, played.judgement.results.end());
  EXPECT_EQ(reads->verdict, checkers::Verdict::kValid);
  EXPECT_NE(reads->promise.find("with sloppy quorums"), std::string::npos) << reads->promise;
  EXPECT_GT(count_anomalies(played, settings)[Family::kStaleness].count, 0);
  settings = of("register", Mode::kStrict);
  EXPECT_EQ(count_anomalies(played_under_partitions(settings, 1), settings)[Family::kStaleness].count, 0);
}

TEST(Anomalies, CountsOfSeveralRunsAddUp) {
  AnomalyCounts sum = under_partitions(of("cart"), 1);
  const AnomalyCounts first = sum, second = under_partitions(of("cart"), 2);
  sum += second;
  for (const AnomalyInfo& info : all_anomalies()) {
    EXPECT_EQ(sum[info.anomaly].count, first[info.anomaly].count + second[info.anomaly].count);
    EXPECT_EQ(sum[info.anomaly].of, first[info.anomaly].of + second[info.anomaly].of);
  }
}

}  // namespace
}  // namespace harness
