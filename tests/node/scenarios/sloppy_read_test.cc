// A sloppy read counts a fallback only when no further home can answer.
#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

struct SloppyRead : testing::Test {
  void SetUp() override { ASSERT_EQ(t.set(0, key, "v", {"W", "3"}), "OK"); }

  Cluster t;
  std::string key = t.key_with_homes({0, 1, 2});
};

TEST_F(SloppyRead, WaitsForHomesThatAreSlow) {
  for (const int home : {0, 1, 2}) t.pause(home);
  const World::Ticket read = t.submit(3, {"GET", key});
  t.run_for(300ms);
  EXPECT_EQ(t.answered(read), nullptr);
  for (const int home : {0, 1, 2}) t.resume(home);
  t.run_for(50ms);
  ASSERT_NE(t.answered(read), nullptr);
  EXPECT_EQ(*t.answered(read), "v");
}

TEST_F(SloppyRead, TimesOutIfItsDeadlineComesFirst) {
  for (const int home : {0, 1, 2}) t.pause(home);
  EXPECT_TRUE(t.get(3, key, {"TIMEOUT", "300"}).is("TIMEOUT"));
}

TEST_F(SloppyRead, OfANodeThatHasJustStartedTakesNobodyForDown) {
  t.crash(3);
  t.let_suspect();
  for (const int home : {0, 1, 2}) t.network().slow(home, 3, 150ms);
  t.start(3);
  EXPECT_EQ(t.get(3, key, {"R", "1"}), "v");
}

// A hint has only the writes that its home missed.
TEST_F(SloppyRead, DoesNotTakeAHintForTheWholeCart) {
  const std::string cart = "cart{" + key + "}";
  ASSERT_TRUE(t.call(0, {"CART.ADD", cart, "milk", "1", "W", "3"}).ok());
  t.crash(2);
  t.let_suspect();
  ASSERT_TRUE(t.call(0, {"CART.ADD", cart, "eggs", "1", "W", "3"}).ok());
  const int fallback = t.preference_list(cart)[3];
  EXPECT_EQ(t.cart(fallback, cart, {"R", "1"}).size(), 2u);
}

TEST_F(SloppyRead, IsAnsweredByFallbacksOnceAllHomesAreKnownToBeDown) {
  t.partition({0, 1, 2}, {3, 4});
  const Cluster::Told read = t.call_with_meta(3, {"GET", key});
  EXPECT_TRUE(read.answer.null());
  EXPECT_EQ(read.meta.at("down").size(), std::string("n1,n2,n3").size());
}

TEST_F(SloppyRead, AsksAHomeAgainThatHasRestartedMeanwhile) {
  t.crash(2);
  t.let_suspect();
  t.crash(1);
  const World::Ticket read = t.submit(0, {"GET", key});
  t.run_for(10ms);
  t.start(1);
  t.run_for(600ms);
  ASSERT_NE(t.answered(read), nullptr);
  EXPECT_EQ(*t.answered(read), "v");
}

}  // namespace
}  // namespace node::sim
