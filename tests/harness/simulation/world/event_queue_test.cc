#include "harness/simulation/world/event_queue.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

namespace harness::sim {
namespace {

using namespace std::chrono_literals;

class EventQueueTest : public testing::Test {
 protected:
  struct Letter final : EventQueue::Event {
    Letter(std::string& text, char letter) : text_(text), letter_(letter) {}
    void happen() override { text_ += letter_; }
    std::string& text_;
    char letter_;
  };
  EventQueue::Call writes(char letter) {
    return [this, letter] { ran_ += letter; };
  }

  EventQueue queue_;
  std::string ran_;
};

TEST_F(EventQueueTest, RunsEventsInTheOrderOfTimeHoweverFarAheadTheyWereScheduled) {
  Letter a(ran_, 'a'), b(ran_, 'b'), c(ran_, 'c');
  queue_.schedule(1000ms, b);
  queue_.run_for(998ms);
  queue_.schedule(1001ms, c);
  queue_.schedule(999ms, a);
  EXPECT_EQ(queue_.next(), 999ms);
  queue_.run_for(2ms);
  EXPECT_EQ(ran_, "ab");
  EXPECT_TRUE(queue_.advance(1h));
  EXPECT_EQ(ran_, "abc");
  EXPECT_EQ(queue_.now(), 1001ms);
  EXPECT_EQ(queue_.next(), Instant::max());
}

TEST_F(EventQueueTest, BreaksTiesByRankAndThenByTheOrderOfScheduling) {
  Letter d(ran_, 'd'), e(ran_, 'e');
  EventQueue::Timer c(queue_, writes('c')), b(queue_, writes('b')), a(queue_, writes('a'), 1);
  queue_.schedule(1s, d);
  b.arm(1s);
  c.arm(1s);
  queue_.schedule(1s, e);
  a.arm(1s);
  queue_.run_for(1s);
  EXPECT_EQ(ran_, "abcde");
}

TEST_F(EventQueueTest, OnlyTheLatestArmingOfATimerFires) {
  EventQueue::Timer moved(queue_, writes('m')), disarmed(queue_, writes('d'));
  moved.arm(1s);
  moved.arm(3s);
  disarmed.arm(1s);
  disarmed.disarm();
  EXPECT_TRUE(queue_.await([this] { return !ran_.empty(); }, 1min));
  EXPECT_EQ(queue_.now(), 3s);
  queue_.run_for(1min);
  EXPECT_EQ(ran_, "m");
}

TEST_F(EventQueueTest, ANewTimerInheritsNothingFromADestroyedOne) {
  std::optional<EventQueue::Timer> timer(std::in_place, queue_, writes('a'));
  timer->arm(1s);
  timer.emplace(queue_, writes('b'));
  queue_.run_for(2s);
  EXPECT_EQ(ran_, "");
}

TEST_F(EventQueueTest, ATimerMayDestroyItself) {
  std::optional<EventQueue::Timer> timer;
  timer.emplace(queue_, [&, words = std::string(100, 'x')] {
    timer.reset();
    ran_ = words;
  });
  timer->arm(1s);
  queue_.run_for(1s);
  EXPECT_EQ(ran_, std::string(100, 'x'));
}

TEST_F(EventQueueTest, TimeNeverRunsBackwards) {
  queue_.run_for(2s);
  EXPECT_FALSE(queue_.advance(1s));
  EXPECT_EQ(queue_.now(), 2s);
  Letter late(ran_, 'l');
  queue_.schedule(1s, late);
  EXPECT_TRUE(queue_.advance(3s));
  EXPECT_EQ(queue_.now(), 2s);
}

TEST_F(EventQueueTest, TheHashDependsOnTheOrderOfNotesButNotOnATracer) {
  std::vector<std::string> lines;
  queue_.trace([&lines](const std::string& line) { lines.push_back(line); });
  queue_.run_for(5ns);
  EventQueue same, swapped;
  for (const uint64_t fact : {1u, 2u}) {
    queue_.note("send", {fact, 7});
    same.note("send", {fact, 7});
    swapped.note("send", {3 - fact, 7});
  }
  EXPECT_EQ(queue_.hash(), same.hash());
  EXPECT_NE(queue_.hash(), swapped.hash());
  EXPECT_EQ(lines, (std::vector<std::string>{"5 send 1 7", "5 send 2 7"}));
}

}  // namespace
}  // namespace harness::sim
