// Every kind of background transfer crosses a link of little bandwidth once, and leaves room for requests.
#include <set>

#include "tests/node/sim/changing.h"

namespace node::sim {
namespace {

struct Link {
  int kilobits_per_second = 0;
  size_t value_bytes = 0;
  bool serves = true;  // one value crosses it well within a request's timeout
};

class SlowLink : public testing::TestWithParam<Link> {
 protected:
  static constexpr int kKeys = 40, kBehind = 2;

  static void write(Cluster& t) {
    for (int i = 0; i < kKeys; ++i)
      ASSERT_EQ(t.set(0, std::to_string(i), std::string(GetParam().value_bytes, 'v')), "OK");
    t.run_for(1s);
  }

  // Limits the links to the node, and runs until it has all keys. Each of the `senders` may send each key once.
  static void expect_one_crossing(Cluster& t, int node, size_t senders = 1) {
    std::set<harness::sim::NarrowLinks::Direction> directions;
    for (int from = 0; from < t.size(); ++from) directions.emplace(from, node);
    t.narrow_links().set(directions, GetParam().kilobits_per_second);
    size_t bytes = 0;
    t.watch([&](int, int to, const Packet& packet) {
      if (to == node && kind_of(packet) != "HEARTBEAT") bytes += packet.size();
    });
    t.restart(node);
    for (const Instant end = t.now() + 600s; t.stat(node, "records") < kKeys && t.now() < end; t.run_for(200ms)) {
      const Answer read = t.get(node, "absent");
      EXPECT_TRUE(read.null() || !GetParam().serves || t.status(node)["epoch"] == "0") << read;
    }
    t.watch(nullptr);
    EXPECT_EQ(t.stat(node, "records"), size_t{kKeys});
    EXPECT_LT(bytes, (senders * kKeys + kKeys / 4) * GetParam().value_bytes);
    EXPECT_EQ(t.stat(node, "suspicions"), 0u);
  }

  static void fall_behind(Cluster& t) {
    t.crash(kBehind);
    t.let_suspect();
    write(t);
  }
};

TEST_P(SlowLink, CarriesHintsOnce) {
  Cluster t({.nodes = 3, .anti_entropy = false});
  fall_behind(t);
  expect_one_crossing(t, kBehind);
}

TEST_P(SlowLink, CarriesRepairsOnce) {
  Cluster t({.nodes = 3, .hints = false});
  fall_behind(t);
  t.crash(1);
  expect_one_crossing(t, kBehind);
}

TEST_P(SlowLink, RefillsALostDiskOnceFromEachOwner) {
  Cluster t({.nodes = 3, .anti_entropy = false});
  write(t);
  t.crash(kBehind);
  t.lose_disk(kBehind);
  expect_one_crossing(t, kBehind, 2);
}

TEST_P(SlowLink, FillsANewOwnerOnceFromEachOwner) {
  Changing t({.nodes = 2, .spares = 1, .anti_entropy = false});
  write(t);
  t.join_through(2, 0);
  expect_one_crossing(t, 2, 2);
}

INSTANTIATE_TEST_SUITE_P(Links, SlowLink,
                         testing::Values(Link{32'000, 200'000}, Link{1'024, 10'000}, Link{1'024, 300'000, false}));

TEST(LargeWrites, DoNotDelayHeartbeats) {
  Cluster t({.nodes = 3});
  t.narrow_links().set({{0, 1}}, 256);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(t.set(0, "k", std::string(100'000, 'v')), "OK");
  t.run_for(5s);
  EXPECT_EQ(t.stat(1, "suspicions"), 0u);
}

}  // namespace
}  // namespace node::sim
