// A write is acknowledged only if its effect is on a quorum, also if its coordinator sees nothing to change.
#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

struct Removal {
  Words add, remove, read;
};
void PrintTo(const Removal& removal, std::ostream* out) { *out << removal.remove.front(); }

class RemovalTest : public testing::TestWithParam<Removal> {
 protected:
  RemovalTest() {
    nothing_ = t_.call(0, GetParam().read);
    EXPECT_TRUE(t_.call(1, GetParam().add, {"W", "3"}).ok());
  }
  void lose_writes() { t_.intercept({.type = "WRITE", .links = {}}); }
  bool is_gone() {
    t_.isolate(0);
    return t_.call(1, GetParam().read) == nothing_;
  }

  Cluster t_{{.nodes = 3, .mode = Mode::kStrict, .hints = false, .anti_entropy = false}};
  Answer nothing_;
};

TEST_P(RemovalTest, ItRepeatsAnEarlierOneThatOnlyItsCoordinatorHas) {
  lose_writes();
  ASSERT_TRUE(t_.call(0, GetParam().remove).is("TIMEOUT"));
  t_.pass_messages();
  ASSERT_TRUE(t_.call(0, GetParam().remove).ok());
  EXPECT_TRUE(is_gone());
}

TEST_P(RemovalTest, OneThatFindsNothingStillNeedsItsQuorum) {
  Words of_another_key = GetParam().remove;
  of_another_key[1] = "absent";
  lose_writes();
  EXPECT_TRUE(t_.call(0, of_another_key).is("TIMEOUT"));
}

INSTANTIATE_TEST_SUITE_P(
    Of, RemovalTest,
    testing::Values(Removal{{"SET", "k", "v"}, {"DEL", "k"}, {"GET", "k"}},
                    Removal{{"SADD", "k", "a"}, {"SREM", "k", "a"}, {"SCARD", "k"}},
                    Removal{{"CART.ADD", "k", "a", "1"}, {"CART.REMOVE", "k", "a"}, {"CART.GET", "k"}}));

}  // namespace
}  // namespace node::sim
