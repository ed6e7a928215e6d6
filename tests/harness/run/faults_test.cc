#include "harness/run/injection/faults.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/verdict.h"
#include "harness/run/injection/acker_kills.h"
#include "harness/simulation/world/prompt_worker.h"
#include "harness/simulation/world/sim_loop.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

using nemesis::FaultEvent;
using Action = nemesis::FaultEvent::Action;
using namespace std::chrono_literals;

FaultEvent fault(std::chrono::milliseconds at, Action action, std::vector<std::string> nodes = {}) {
  FaultEvent event;
  event.at = at;
  event.action = action;
  event.nodes = std::move(nodes);
  return event;
}

FaultEvent partition(std::chrono::milliseconds at) {
  FaultEvent event = fault(at, Action::kPartition);
  event.shape = "isolate-one";
  event.cuts = {{"n1", "n2"}, {"n2", "n1"}};
  event.sides = {{"n1"}, {"n2"}};
  return event;
}

// These tests run on virtual time. In real time, a slow machine could delay a fault until the next one is due.
class FaultsTest : public testing::Test {
 protected:
  // Plays the schedule. Meanwhile the nodes named in `acknowledged`, if any, acknowledge a write every 5 ms.
  void run(std::vector<FaultEvent> schedule, bool heal, const checkers::List& acknowledged = {}) {
    sim::PromptWorker worker(hosts_, loop_);
    Faults faults(loop_, worker, *recorder_, nemesis::Schedule{"", std::move(schedule), {}},
                  [this](const std::string& text) { notes_.push_back(text); });
    faults.add(std::make_unique<AckerKills>(faults));
    faults.start();
    int64_t writes = 0;
    Timer writer(loop_, [&] {
      faults.acknowledged(acknowledged, writes++);
      writer.arm(5ms);
    });
    if (!acknowledged.empty()) writer.arm(0ms);
    loop_.run_until([] { return false; }, loop_.now() + 60ms);
    writer.disarm();
    ASSERT_TRUE(loop_.run_until([&] { return faults.idle(); }, loop_.now() + 5s));
    before_heal_ = faults.current();
    if (heal) faults.heal();
    ASSERT_TRUE(loop_.run_until([&] { return faults.idle(); }, loop_.now() + 5s));
    EXPECT_TRUE(!heal || faults.current().empty());
    executed_ = faults.executed();
    failures_ = faults.failures();
  }
  const std::vector<checkers::Event>& events() { return recorder_->settled().events; }
  // Returns the details that the checker `faults` reports for the recorded history.
  checkers::Value reported() {
    return checkers::judge(recorder_->settled(), {.only = {"faults"}}).results.at(0).details;
  }

  sim::EventQueue queue_;
  sim::SimLoop loop_{queue_};
  fake::Scratch scratch_;
  fake::FakeHosts hosts_;
  std::unique_ptr<Recorder> recorder_ = fake::make_recorder(scratch_, loop_);
  std::vector<std::string> notes_;
  std::string before_heal_;
  std::vector<FaultEvent> executed_;
  std::vector<std::string> failures_;
};

TEST_F(FaultsTest, EachFaultIsRecordedWhenItIsCommandedAndWhenItIsInForce) {
  hosts_.measures = {{"heal", {{"dropped_packets", 17}}}};
  run({partition(10ms), fault(30ms, Action::kHeal)}, false);

  EXPECT_EQ(hosts_.log, (std::vector<std::string>{"partition", "heal"}));
  ASSERT_EQ(events().size(), 4u);
  EXPECT_EQ(events()[0].f, "start-partition");
  EXPECT_EQ(events()[0].process, checkers::kNemesisProcess);
  EXPECT_TRUE(events()[0].fields["done"].is_null());
  EXPECT_EQ(to_json(events()[0].value),
            R"({"shape":"isolate-one","sides":[["n1"],["n2"]],"cuts":[["n1","n2"],["n2","n1"]]})");
  EXPECT_EQ(events()[0].fields["effect"].string(), "cut");
  EXPECT_TRUE(events()[1].fields["done"].boolean());
  EXPECT_EQ(events()[2].f, "stop-partition");
  EXPECT_EQ(events()[3].value["dropped_packets"].integer(), 17);
  EXPECT_GE(executed_[0].at, 10ms);
}

TEST_F(FaultsTest, TheSecondRecordOfAFaultHasWhatWasMeasured) {
  hosts_.measures = {{"pause n2 n3", {{"stopped_processes", 7}}}};
  run({fault(5ms, Action::kPause, {"n2", "n3"})}, true);
  EXPECT_EQ(to_json(events()[0].value), R"({"nodes":["n2","n3"]})");
  EXPECT_EQ(to_json(events()[1].value), R"({"nodes":["n2","n3"],"stopped_processes":7})");
  const checkers::Value effects = reported();
  EXPECT_EQ(effects["measured"].integer(), 1);
  EXPECT_TRUE(effects["idle"].list().empty());
  EXPECT_FALSE(effects["none_had_any"].boolean());
}

TEST_F(FaultsTest, FaultsThatDidNothingAreNamed) {
  hosts_.measures = {{"heal", {{"dropped_packets", 0}}},
                     {"lose-disk n1", {{"killed_processes", 1}, {"lost_bytes", 0}}}};
  run({fault(1ms, Action::kHeal), partition(5ms), partition(10ms), fault(15ms, Action::kLoseDisk, {"n1"})}, true);
  const checkers::Value effects = reported();
  ASSERT_EQ(effects["idle"].list().size(), 2U);
  EXPECT_EQ(effects["idle"].list()[0]["text"].string(), "lose-disk of n1 at 0.015 s: no bytes of disk lost");
  EXPECT_EQ(effects["idle"].list()[1]["text"].string(), "partition at 0.005 s: no packets dropped");
  EXPECT_TRUE(effects["none_had_any"].boolean());
}

TEST_F(FaultsTest, AFaultWithoutAMeasurementIsNotSaidToHaveDoneNothing) {
  hosts_.measures = {{"heal", {{"dropped_packets", 0}}}};
  run({partition(5ms), fault(10ms, Action::kKill, {"n1"})}, true);
  const checkers::Value effects = reported();
  EXPECT_EQ(effects["idle"].list().size(), 1U);
  EXPECT_EQ(effects["unmeasured"].integer(), 1);
  EXPECT_FALSE(effects["none_had_any"].boolean());
}

TEST_F(FaultsTest, HealingUndoesEverythingThatIsInForce) {
  run({partition(5ms), fault(10ms, Action::kPause, {"n1"}), fault(15ms, Action::kKill, {"n2", "n3"}),
       fault(20ms, Action::kRestart, {"n3"})},
      true);

  EXPECT_EQ(before_heal_, "partition isolate-one, n1 paused, n2 down");
  EXPECT_EQ(hosts_.log, (std::vector<std::string>{"partition", "pause n1", "kill n2 n3", "restart n3", "heal",
                                                  "resume n1", "restart n2"}));
  EXPECT_EQ(executed_.size(), 4u) << "healing follows from the end of the main phase: no line of a schedule";
}

TEST_F(FaultsTest, HealingBringsBackDisksStorageAndReplies) {
  run({fault(5ms, Action::kLoseDisk, {"n1"}), fault(10ms, Action::kLoseStorage, {"n2"}),
       fault(15ms, Action::kDropAcks, {"n2", "n3"})},
      true);
  EXPECT_EQ(before_heal_, "replies from n2 n3 are dropped, n2 without storage, n1 down");
  EXPECT_EQ(hosts_.log, (std::vector<std::string>{"lose-disk n1", "lose-storage n2", "drop-acks n2 n3", "pass-acks",
                                                  "restart-storage n2", "restart n1"}));
}

TEST_F(FaultsTest, OneCanBeBegunBesideTheSchedule) {
  sim::PromptWorker worker(hosts_, loop_);
  Faults faults(loop_, worker, *recorder_, {}, [](const std::string&) {});
  faults.start();
  faults.begin(partition(0ms));
  faults.begin(fault(0ms, Action::kPause, {"n1"}));
  faults.begin(fault(0ms, Action::kKill, {"n1", "n2"}));
  ASSERT_TRUE(loop_.run_until([&] { return faults.idle(); }, loop_.now() + 5s));
  EXPECT_EQ(faults.sides(), (std::vector<std::vector<std::string>>{{"n1"}, {"n2"}}));
  EXPECT_EQ(faults.undone_by("n1"), (std::vector<std::string>{"resume", "restart"}));
  EXPECT_EQ(faults.undone_by("n2"), (std::vector<std::string>{"restart"}));

  faults.begin(fault(0ms, Action::kHeal));
  faults.begin(fault(0ms, Action::kRestart, {"n1"}));
  ASSERT_TRUE(loop_.run_until([&] { return faults.idle(); }, loop_.now() + 5s));
  EXPECT_TRUE(faults.sides().empty());
  EXPECT_EQ(faults.undone_by("n1"), (std::vector<std::string>{"resume"}));
  EXPECT_EQ(hosts_.log, (std::vector<std::string>{"partition", "pause n1", "kill n1 n2", "heal", "restart n1"}));
}

TEST_F(FaultsTest, LostRepliesAreCounted) {
  hosts_.measures = {{"pass-acks", {{"lost_replies", 3}}}};
  run({fault(5ms, Action::kDropAcks, {"n1"}), fault(10ms, Action::kPassAcks)}, false);
  EXPECT_EQ(events().back().f, "stop-drop-acks");
  EXPECT_EQ(events().back().value["lost_replies"].integer(), 3);
}

TEST_F(FaultsTest, AckersAreKilledUponTheNextAcknowledgementAndComeBack) {
  FaultEvent ackers = fault(20ms, Action::kKillAckers);
  ackers.victims = 1;
  run({fault(1ms, Action::kPause, {"n2"}), ackers, fault(40ms, Action::kRestartAckers)}, false, {"n2", "n3"});
  EXPECT_EQ(hosts_.log, (std::vector<std::string>{"pause n2", "kill n3", "restart n3"})) << "n2 is paused already";
  const auto kill = std::find_if(events().begin(), events().end(), [](const auto& event) { return event.f == "kill"; });
  ASSERT_NE(kill, events().end());
  EXPECT_TRUE(kill->value["acknowledged"].is_int());
  EXPECT_EQ(executed_[1].action, Action::kKillAckers) << "whom it hit is a result: no schedule has it";
}

TEST_F(FaultsTest, WithoutAcknowledgementsNobodyIsKilledForThem) {
  FaultEvent ackers = fault(1ms, Action::kKillAckers);
  ackers.victims = 1;
  run({ackers, fault(20ms, Action::kRestartAckers)}, true);
  EXPECT_TRUE(hosts_.log.empty());
}

TEST_F(FaultsTest, FaultsThatComeAfterTheHealAreNotCarriedOut) {
  run({fault(10s, Action::kKill, {"n1"})}, true);
  EXPECT_TRUE(hosts_.log.empty());
  EXPECT_TRUE(events().empty());
}

TEST_F(FaultsTest, ALineThatTheEndOfTheRunOvertakesIsStillCarriedOut) {
  sim::PromptWorker worker(hosts_, loop_);
  Faults faults(loop_, worker, *recorder_, {"", {fault(5ms, Action::kPause, {"n1"}), partition(6ms)}, {}},
                [](const std::string&) {});
  faults.start();
  faults.catch_up(5ms);
  loop_.run_until([] { return false; }, loop_.now() + 60ms);
  EXPECT_EQ(faults.current(), "n1 paused");
}

TEST_F(FaultsTest, AFaultThatFailsIsSaidAndRecorded) {
  hosts_.failure = "no such process";
  run({fault(1ms, Action::kPause, {"n1"})}, false);

  ASSERT_EQ(failures_.size(), 1u);
  EXPECT_EQ(failures_[0], "pause n1: no such process");
  ASSERT_EQ(events().size(), 3u);
  EXPECT_EQ(events()[1].fields["error"].string(), "no such process");
  EXPECT_EQ(events()[2].f, "skipped");
  EXPECT_EQ(to_json(events()[2].value), R"({"action":"pause n1","why":"no such process"})");
}

}  // namespace
}  // namespace harness
