// Tests that each fault of the simulated Redis exposes a planted bug in the node's storage code, and that the correct
// node survives the same fault.
#include <gmock/gmock.h>

#include "harness/dynamo/system/dynamo.h"
#include "harness/dynamo/system/settings.h"
#include "harness/search/fuzz/campaign.h"
#include "node/testing/bugs.h"

namespace harness {
namespace {

using testing::HasSubstr;

// Runs a single node on a simulated Redis with these faults. A client adds to carts before, during and after the
// faults. Returns the explanations of all violations.
std::string violations_on_redis(const std::string& faults, const std::string& bug = "") {
  const auto dynamo = make_dynamo("dynamo-node", "");
  RunSettings settings = default_settings(*dynamo);
  settings.sim = true;
  settings.nodes = settings.cluster.replicas = settings.cluster.read_quorum = settings.cluster.write_quorum = 1;
  settings.cluster.storage = Storage::kRedis;
  settings.cluster.dynamo.bug = bug;
  settings.time_limit = std::chrono::seconds(30);
  std::string lines;
  for (int cart = 0; cart < 100; ++cart) lines += "@0.000s p0 cart.add cart:" + std::to_string(cart) + " milk 1\n";
  lines += faults + "\n@4.000s p0 cart.add door eggs 1\n@20.000s good-storage n1\n@25.000s p0 cart.add door tea 1\n";
  settings.schedule = nemesis::parse_schedule(lines).value();
  const Played played = play(settings, *dynamo).value();
  std::string all;
  for (const checkers::Result& result : played.judgement.results) {
    if (result.verdict != checkers::Verdict::kInvalid) continue;
    all += result.summary + "\n";
    for (const checkers::Witness& witness : result.witnesses) all += witness.explanation + "\n";
  }
  return all;
}

void expect_to_bite(const std::string& faults, const std::string& bug, const std::string& told) {
  EXPECT_EQ(violations_on_redis(faults), "") << faults;
  EXPECT_THAT(violations_on_redis(faults, bug), HasSubstr(told)) << faults;
  EXPECT_THAT(violations_on_redis("", bug), testing::Not(HasSubstr(told))) << "without " << faults;
}

constexpr const char* kNotHeld = "does not have on disk";

TEST(RedisBeneath, ThatComesBackBadlySetIsWrittenNothing) {
  expect_to_bite("@2.000s lru-storage n1", "trust-any-redis", kNotHeld);
  expect_to_bite("@2.000s lazy-storage n1", "trust-any-redis", kNotHeld);
}

TEST(RedisBeneath, ThatIsBadlySetKeepsTheNodeFromStarting) {
  expect_to_bite("@2.000s kill n1\n@2.500s lazy-storage n1\n@3.000s restart n1", "trust-any-redis", kNotHeld);
}

TEST(RedisBeneath, GetsBackWhatItHasLost) {
  expect_to_bite("@2.000s evict-storage n1", "no-write-back", kNotHeld);
  expect_to_bite("@2.000s lose-storage n1\n@3.000s restart-storage n1", "no-write-back", kNotHeld);
}

TEST(RedisBeneath, NeedsNoRoomForASecondImage) { expect_to_bite("@2.000s tight-storage n1", "second-image", "OOM"); }

TEST(RedisBeneath, ThatRefusesIsWaitedForLongerThanASilentOne) {
  expect_to_bite("@2.000s stall-storage n1", "give-up-early", "exited on a Redis error");
}

TEST(RedisBeneath, IsTakenOverFromAHostWithoutPower) {
  expect_to_bite("@2.000s unplug n1\n@3.000s restart n1", "wait-for-dead", "in use by another node");
}

TEST(RedisBeneath, ThatStaysAwayEndsTheNodeAndLosesNothing) {
  EXPECT_EQ(violations_on_redis("@2.000s kill-storage n1"), "");
}

TEST(RedisBeneath, SLOW_HasItsPlantedBugsFoundByASearchThatIsToldNothing) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  for (const node::BugName& bug : node::all_bugs()) {
    if (!node::needs_redis(bug.bug)) continue;
    SwarmFrame frame;
    frame.bug = bug.name;
    bool found = false;
    for (uint64_t seed = 1; seed <= 500 && !found; ++seed) {
      const RunSettings settings = draw_swarm(frame, *search_strategy(*dynamo), seed);
      found = settings.cluster.storage == Storage::kRedis && !play(settings, *dynamo).value().failures.empty();
    }
    EXPECT_TRUE(found) << bug.name;
  }
}

}  // namespace
}  // namespace harness
