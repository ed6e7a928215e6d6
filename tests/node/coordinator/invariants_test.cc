// The node's assertions are compiled into every build, and stop the process when an invariant is broken.
#include <gtest/gtest.h>

#include <memory>

#include "node/coordinator/requests.h"
#include "node/replica/replica.h"

namespace node {
namespace {

TEST(InvariantDeathTest, ANodeCountsOnlyOnceTowardsR) {
  Request request;
  ASSERT_TRUE(request.take(1, ""));
  EXPECT_DEATH(request.take(1, ""), "counts only once towards R");
}

TEST(InvariantDeathTest, ARequestEndsOnlyOnce) {
  Requests requests;
  auto request = std::make_unique<Request>();
  request->id.n = 7;
  requests.add(std::move(request));
  requests.take(7);
  EXPECT_DEATH(requests.take(7), "ends only once");
}

TEST(InvariantDeathTest, EpochsOnlyGrow) {
  Replica replica(Options{}, Actor::incarnation(1, 1), Instant{0});
  EXPECT_DEATH(replica.install(replica.table()), "epochs only grow");
}

}  // namespace
}  // namespace node
