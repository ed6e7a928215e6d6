#include "harness/run/replicas/convergence.h"

#include <gtest/gtest.h>

#include "harness/systems/client.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

class QuietTest : public testing::Test {
 protected:
  // Waits for two fake nodes to converge. `first` and `second` supply the nodes' answers to each request for a dump.
  Convergence wait(fake::Node::Answer first, fake::Node::Answer second, std::chrono::milliseconds limit) {
    fake::Node n1(loop_, std::move(first));
    fake::Node n2(loop_, std::move(second));
    std::vector<Host> hosts = fake::hosts_of({&n1, &n2});
    fake::FakeSystem system;
    SocketConnector connector(loop_);
    const Roster all;
    Replicas replicas(loop_, connector, system, hosts, all, std::chrono::seconds(1));
    ConvergenceOptions options;
    options.stage = "before-reads";
    options.deadline = SteadyClock::now() + limit;
    options.record_polls = true;
    options.stop = [] { return false; };
    return wait_for_convergence(loop_, replicas, *recorder_, options);
  }

  // Records an acknowledged write of key "a", because the convergence check ignores keys with no acknowledged write.
  void SetUp() override {
    checkers::Event event;
    event.f = "add";
    event.key = "a";
    event.value = 1;
    recorder_->add(event);
    event.type = checkers::EventType::kOk;
    recorder_->add(event);
  }

  EventLoop loop_;
  fake::Scratch scratch_;
  std::unique_ptr<Recorder> recorder_ = fake::make_recorder(scratch_, loop_);
};

const fake::Node::Answer kHoldsA = [](const Request&) { return "+a\r\n"; };

TEST_F(QuietTest, TwoEqualLooksRunningAreQuiet) {
  Convergence convergence = wait(kHoldsA, kHoldsA, 10s);
  EXPECT_TRUE(convergence.agreed);
  ASSERT_EQ(convergence.dumps.size(), 2u);
  EXPECT_EQ(convergence.dumps[1].node, "n2");
  EXPECT_EQ(convergence.dumps[1].stage, "before-reads");
  EXPECT_EQ(recorder_->settled().polls.size(), 2u);
}

TEST_F(QuietTest, AReplicaThatCatchesUpIsWaitedFor) {
  int looks = 0;
  Convergence convergence = wait(
      kHoldsA, [&looks](const Request&) { return ++looks < 4 ? "+\r\n" : "+a\r\n"; }, 10s);
  EXPECT_TRUE(convergence.agreed);
  const auto& polls = recorder_->settled().polls;
  ASSERT_EQ(polls.size(), 5u) << "three that differ, two that agree";
  EXPECT_EQ(polls[0].keys, std::vector<std::string>{"a"});
  EXPECT_EQ(polls[4].differing, 0);
  EXPECT_EQ(convergence.dumps[0].behind, (std::vector<int64_t>{0, 0, 0, 0, 0}));
  EXPECT_EQ(convergence.dumps[1].behind, (std::vector<int64_t>{1, 1, 1, 0, 0}));
}

TEST_F(QuietTest, AHintThatIsStillOnItsWayIsWaitedFor) {
  int looks = 0;
  Convergence convergence = wait(
      kHoldsA, [&looks](const Request&) { return ++looks < 4 ? "+a,a>n1\r\n" : "+a\r\n"; }, 10s);
  EXPECT_TRUE(convergence.agreed);
  EXPECT_EQ(recorder_->settled().polls.size(), 5u) << "three with the hint, two without";
}

TEST_F(QuietTest, ARecordThatIsOnItsWayToItsHomeIsWaitedFor) {
  int looks = 0;
  Convergence convergence = wait(
      kHoldsA, [&looks](const Request&) { return ++looks < 4 ? "+a!\r\n" : "+a\r\n"; }, 10s);
  EXPECT_TRUE(convergence.agreed);
  EXPECT_EQ(recorder_->settled().polls.size(), 5u) << "three with it, two without";
}

TEST_F(QuietTest, AReplicaThatStaysBehindEndsTheWaitAtItsLimit) {
  Convergence convergence = wait(
      kHoldsA, [](const Request&) { return "+\r\n"; }, 200ms);
  EXPECT_FALSE(convergence.agreed);
  EXPECT_EQ(convergence.dumps.size(), 2u) << "what was seen last is judged";
}

TEST_F(QuietTest, ANodeThatCannotBeDumpedIsNoAgreement) {
  Convergence convergence = wait(
      kHoldsA, [](const Request&) { return "-ERR no dump\r\n"; }, 100ms);
  EXPECT_FALSE(convergence.agreed);
  EXPECT_EQ(convergence.dumps[1].error, "ERR no dump");
}

}  // namespace
}  // namespace harness
