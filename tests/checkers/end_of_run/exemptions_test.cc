// An anomaly is exempted only if the history has a cause that the declaration allows, and the result names it.
#include <gtest/gtest.h>

#include <set>

#include "checkers/durability/recovery.h"
#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
constexpr auto kFresh = Guarantees::Order::kReadAfterWrite;

// A store that settles within 2 s.
Scenario store_of(const std::string& workload, size_t nodes, const Guarantees& guarantees) {
  Scenario s = foreign_run(workload);
  s.history.test.nodes.resize(nodes);
  s.history.test.guarantees = guarantees;
  s.history.test.convergence_limit = seconds(2);
  s.history.test.promises = derive_promises(s.history.test);
  return s;
}

void inject(Scenario& s, const std::string& name, const std::string& effect,
            const std::vector<std::string>& nodes = {}) {
  for (const bool done : {false, true}) {
    s.fault(name, Map{{"nodes", texts(nodes)}, {"milliseconds", 5000}}, done);
    s.history.events.back().fields.set("effect", effect);
  }
}

Scenario& put_in(Scenario& s, const std::string& item, const std::string& node = "n1") {
  return s.invoke(0, "add", "k", addition(item, 1, item), through(node)).ok(0);
}
Scenario& take_out(Scenario& s, const std::string& item) {
  return s.invoke(0, "remove", "k", Map{{"item", item}}, Map{{"node", "n1"}, {"observed", texts({item})}})
      .ok(0, Map{{"item", item}, {"removed", texts({item})}});
}
Value cart_of(const std::set<std::string>& items) {
  std::vector<Line> lines;
  for (const std::string& item : items) lines.push_back({item, {{item, 1}}});
  return cart(lines);
}
void let_all_answer(Scenario& s) {
  for (const std::string& node : s.history.test.nodes) s.invoke(8, "read", "other", {}, through(node)).ok(8, List{});
}

// The first violation; or else the witness of the first exemption; or else the verdict.
std::string outcome_of(const Scenario& s, const std::string& checker) {
  const Result result = check(s.history, checker);
  if (result.verdict == Verdict::kInvalid || result.exemptions.empty()) return finding_of(s, checker);
  return result.exemptions.front().witness.explanation;
}
std::string ending_with(Scenario s, const std::set<std::string>& items) {
  return outcome_of(s.final_read(9, "k", "n1", cart_of(items)), "cart");
}
#define EXPECT_WITNESS(text, part) \
  EXPECT_PRED2([](const std::string& a, const char* b) { return a.find(b) != a.npos; }, text, part)

TEST(LastWriteWins, ExplainsALossOnlyByARivalThatWon) {
  Scenario s = store_of("cart", 1, {.merge = "last-write-wins"});
  s.invoke(1, "add", "k", addition("a", 1, "a"), through("n1"));
  put_in(s, "b").ok(1);
  put_in(s, "c");
  EXPECT_WITNESS(ending_with(s, {"a", "c"}), "the concurrent addition at event 0 may have overwritten it");
  EXPECT_EQ(ending_with(s, {"c"}), "lost addition") << "a and b cannot have replaced each other";
  EXPECT_EQ(ending_with(s, {"a", "b"}), "lost addition");
}

TEST(LastWriteWins, AWriteThatFailedIsNoRivalButOneOfUnknownOutcomeIs) {
  for (const bool fails : {true, false}) {
    Scenario s = store_of("cart", 1, {.merge = "last-write-wins"});
    put_in(s, "a").invoke(1, "remove", "k", Map{{"item", "x"}});
    fails ? s.fail(1) : s.info(1);
    EXPECT_WITNESS(ending_with(put_in(s, "b"), {"a"}), fails ? "lost addition" : "unanswered removal");
  }
}

TEST(LastWriteWins, ALaterWriteIsARivalOnlyIfItsReplicaCanHaveBeenBehind) {
  const auto outcome = [](size_t nodes, Guarantees guarantees, Nanos gap, bool partition = false) {
    guarantees.merge = "last-write-wins";
    Scenario s = store_of("cart", nodes, guarantees);
    put_in(s, "a").wait(gap);
    if (partition) inject(s, "start-partition", "cut");
    return ending_with(put_in(s, "b"), {"b"});
  };
  EXPECT_WITNESS(outcome(3, {}, seconds(1)), "(assumed)");
  EXPECT_WITNESS(outcome(3, {}, seconds(1), true), "because of a partition");
  EXPECT_WITNESS(outcome(3, {.copies = 2}, seconds(9), true), "because of a partition");
  EXPECT_EQ(outcome(3, {}, seconds(9), true), "lost addition") << "every node had it before the partition";
  EXPECT_EQ(outcome(3, {}, seconds(9)), "lost addition");
  EXPECT_EQ(outcome(1, {}, seconds(1)), "lost addition");
  EXPECT_EQ(outcome(3, {.copies = 1}, seconds(1)), "lost addition");
  // Reads ask a quorum, but a write may be based on the replica that the one before has not waited for.
  EXPECT_WITNESS(outcome(3, {.order = kFresh, .copies = 3}, seconds(1), true), "because of a partition");
  EXPECT_EQ(outcome(3, {.order = kFresh, .copies = 3}, seconds(9)), "lost addition");
  EXPECT_EQ(outcome(3, {.order = kFresh}, seconds(1), true), "lost addition");
}

TEST(LastWriteWins, AnEarlierWriteWinsOnlyByAWrongClockOrAcrossAFault) {
  const auto outcome = [](const std::string& fault, const std::string& effect, bool before) {
    Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
    for (const std::string key : {"1", "2", "3", "4", "5", "6", "7", "8"})  // these show that replicas are fast
      s.invoke(0, "add", key, addition("x", 1, "x"), through("n1"))
          .ok(0)
          .invoke(1, "read", key, {}, through("n2"))
          .ok(1, cart_of({"x"}));
    if (before) inject(s, fault, effect, {"n1"});
    put_in(s, "a").wait(seconds(1));
    put_in(s, "b", "n2");
    if (!before) inject(s, fault, effect, {"n1", "n2", "n3"});
    const Result result = check(Scenario(s).final_read(9, "k", "n1", cart_of({"a"})).history, "cart");
    return result.verdict == Verdict::kUnknown ? "unknown" : ending_with(s, {"a"});
  };
  EXPECT_WITNESS(outcome("skew-clock", "clock-off", true), "may have won, because of skew-clock of n1");
  EXPECT_WITNESS(outcome("start-partition", "cut", true), "the earlier addition");
  EXPECT_EQ(outcome("cut-clients", "clients-cut", true), "unknown");
  EXPECT_EQ(outcome("skew-clock", "clock-off", false), "unknown");
  EXPECT_EQ(outcome("cut-power", "down", false), "unknown");
}

TEST(LastWriteWins, ALagThatNoReadShowsMayBeRareButNotFrequent) {
  const auto verdict = [](int losses) {
    Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
    for (int number = 0; number < 8 + losses; ++number) {
      const std::string key = std::to_string(number);
      s.invoke(0, "add", key, addition("a", 1, "a"), through("n1")).ok(0);
      if (number < 8) s.invoke(1, "read", key, {}, through("n2")).ok(1, cart_of({"a"}));
      if (number >= 8) s.wait(seconds(1)).invoke(1, "add", key, addition("b", 1, "b"), through("n2")).ok(1);
      s.final_read(9, key, "n1", cart_of({"a"}));
    }
    return check(s.history, "cart").verdict;
  };
  EXPECT_EQ(verdict(3), Verdict::kUnknown);
  EXPECT_EQ(verdict(4), Verdict::kInvalid);
}

TEST(LastWriteWins, VersionsMayBeCountedUnlessReadsShowThatReplicasAreFast) {
  Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
  EXPECT_WITNESS(ending_with(put_in(put_in(s, "a").wait(seconds(1)), "b", "n2"), {"a"}), "(assumed)");
}

TEST(LastWriteWins, OnOneNodeAnUnansweredWriteIsOverOnceAReadShowsIt) {
  for (const bool shown : {true, false}) {
    Scenario s = store_of("cart", 1, {.merge = "last-write-wins"});
    s.invoke(1, "add", "k", addition("a", 1, "a")).info(1);
    if (shown) s.read(2, "k", cart_of({"a"}));
    EXPECT_WITNESS(ending_with(put_in(s, "b"), {"a"}), shown ? "lost addition" : "unanswered addition");
  }
}

TEST(LastWriteWins, ANodeWhoseReadsShowItsOwnWritesIsNotBehindThem) {
  for (const bool fresh : {true, false}) {
    Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
    for (const std::string item : {"a", "b", "c", "d", "e", "f", "g", "h"})
      put_in(s.wait(milliseconds(200)), item)
          .invoke(0, "read", "k", {}, through("n1"))
          .ok(0, fresh ? cart_of({item}) : cart_of({}));
    EXPECT_WITNESS(ending_with(s, {"h"}), fresh ? "lost addition" : "(assumed)");
    EXPECT_EQ(ending_with(s, {"a"}), "lost addition");
  }
}

TEST(LastWriteWins, AClockThatStaysWrongOrIsLongRightAgainSwapsNoWrites) {
  const auto outcome = [](size_t nodes, bool corrected, Nanos pause) {
    Scenario s = store_of("cart", nodes, {.order = kFresh, .merge = "last-write-wins"});
    inject(s, "skew-clock", "clock-off", {"n1"});  // by 5 s
    if (corrected) inject(s, "true-clock", "clock-true", {"n1"});
    return ending_with(put_in(put_in(s.wait(pause), "a"), "b"), {"a"});
  };
  EXPECT_EQ(outcome(1, false, seconds(1)), "lost addition");
  EXPECT_EQ(outcome(3, true, seconds(9)), "lost addition");
  EXPECT_WITNESS(outcome(3, true, seconds(1)), "skew-clock");
  EXPECT_WITNESS(outcome(3, false, seconds(9)), "skew-clock");
}

TEST(LastWriteWins, AClockThatHasDriftedMayStayWrong) {
  Scenario s = store_of("cart", 3, {.order = kFresh, .merge = "last-write-wins"});
  s.fault("drift-clock", Map{{"nodes", texts({"n1"})}, {"millionths", 200'000}});
  s.history.events.back().fields.set("effect", "clock-off");
  inject(s.wait(seconds(5)), "true-clock", "clock-true", {"n1"});
  EXPECT_WITNESS(ending_with(put_in(put_in(s.wait(seconds(9)), "a"), "b", "n2"), {"a"}), "drift-clock");
}

TEST(LastWriteWins, AQuietReadThatShowsAnAdditionRefutesItsRivals) {
  const auto outcome = [](size_t nodes, Nanos rest) {
    Scenario s = store_of("cart", nodes, {.merge = "last-write-wins"});
    s.invoke(1, "add", "k", addition("a", 1, "a"), through("n1"));
    put_in(s, "b").ok(1).wait(rest).read(2, "k", cart_of({"a", "b"}));
    return ending_with(s, {"b"});
  };
  EXPECT_EQ(outcome(1, seconds(0)), "lost addition");
  EXPECT_EQ(outcome(3, seconds(4)), "lost addition");
  EXPECT_WITNESS(outcome(3, seconds(1)), "the concurrent addition at event 1 may have overwritten it");
}

TEST(LastWriteWins, DoesNotExplainThatManyCartsLoseAtACrashWhatAllNodesHadShown) {
  const auto outcome = [](int carts, int losing, size_t readers, const std::string& effect) {
    Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
    for (int number = 0; number < carts; ++number) {
      const std::string key = std::to_string(number);
      s.invoke(0, "add", key, addition("a", 1, "a"), through("n1")).ok(0);
      for (size_t node = 0; node < readers; ++node)
        s.invoke(1, "read", key, {}, through(s.history.test.nodes[node])).ok(1, cart_of({"a"}));
    }
    inject(s, effect == "down" ? "cut-power" : "pause", effect, {"n1", "n2", "n3"});
    for (int number = 0; number < carts; ++number) {
      const std::string key = std::to_string(number);
      s.invoke(0, "add", key, addition("b", 1, "b"), through("n2")).ok(0);
      s.final_read(9, key, "n1", number < losing ? cart_of({"b"}) : cart_of({"a", "b"}));
    }
    return check(s.history, "cart");
  };
  const Result forgetful = outcome(6, 5, 3, "down");
  ASSERT_EQ(forgetful.verdict, Verdict::kInvalid);
  EXPECT_WITNESS(forgetful.witnesses.front().explanation, "in 5 of 6 cases");
  EXPECT_EQ(outcome(6, 3, 3, "down").verdict, Verdict::kReported) << "a few may be chance";
  EXPECT_EQ(outcome(25, 5, 3, "down").verdict, Verdict::kReported);
  EXPECT_EQ(outcome(6, 5, 2, "down").verdict, Verdict::kReported) << "n3 may have held another version";
  EXPECT_EQ(outcome(6, 5, 3, "paused").verdict, Verdict::kReported);
}

TEST(LastWriteWins, DoesNotExemptAStaleReadOfAStoreThatPromisesFreshOnes) {
  Scenario s = store_of("cart", 3, {.order = kFresh, .merge = "last-write-wins"});
  put_in(s, "a").read(1, "k", cart_of({}));
  EXPECT_EQ(outcome_of(s, "quorum-reads"), "stale read");
}

TEST(Union, BringsAnItemBackOnlyFromACopyThatTheRemovalHadNotReached) {
  const auto outcome = [](size_t nodes, Guarantees guarantees, const std::string& beside = "") {
    guarantees.merge = "union";
    Scenario s = store_of("cart", nodes, guarantees);
    put_in(s, "a");
    if (beside == "partition") inject(s, "start-partition", "cut");
    if (beside == "write") s.invoke(1, "add", "k", addition("b", 1, "b"));
    if (beside == "read") s.invoke(1, "read", "k");
    take_out(s, "a");
    if (beside == "read") s.ok(1, cart_of({"a"}));
    beside == "write" ? s.ok(1) : put_in(s, "b");
    return ending_with(s, {"a", "b"});
  };
  EXPECT_EQ(outcome(1, {}), "returned item");
  EXPECT_EQ(outcome(1, {}, "partition"), "returned item");
  EXPECT_EQ(outcome(3, {.order = kFresh}), "returned item");
  EXPECT_WITNESS(outcome(1, {}, "read"), "may have written the old version back");
  EXPECT_WITNESS(outcome(1, {}, "write"), "concurrent addition");
  EXPECT_WITNESS(outcome(3, {.order = kFresh}, "partition"), "because of a partition");
  EXPECT_WITNESS(outcome(3, {.order = kFresh, .copies = 3}), "(assumed)");
  EXPECT_WITNESS(outcome(3, {}), "(assumed)");
}

TEST(Union, BringsNothingBackThatAQuietReadLacks) {
  const auto outcome = [](Nanos rest, bool shown_meanwhile) {
    Scenario s = store_of("cart", 3, {.merge = "union"});
    take_out(put_in(s, "a"), "a").wait(rest / 2);
    if (shown_meanwhile) s.read(2, "k", cart_of({"a"}));
    return ending_with(s.wait(rest / 2).read(2, "k", cart_of({})), {"a"});
  };
  EXPECT_EQ(outcome(seconds(4), false), "returned item");
  EXPECT_WITNESS(outcome(seconds(2), false), "(assumed)");
  EXPECT_WITNESS(outcome(seconds(4), true), "(assumed)") << "that read may have written the item back";
}

TEST(Union, HasNoOtherCopyInAFreshStoreWithOneReplica) {
  for (const int copies : {1, 2}) {
    Scenario s = store_of("cart", 3, {.order = kFresh, .merge = "union", .copies = copies});
    inject(put_in(s, "a"), "start-partition", "cut");
    EXPECT_WITNESS(ending_with(take_out(s, "a"), {"a"}), copies == 1 ? "returned item" : "because of a partition");
  }
}

TEST(Union, AFaultThatIsLongOverBringsNothingBack) {
  for (const auto& [fault, effect, end, undone] :
       {std::tuple("start-partition", "cut", "stop-partition", "whole"),
        std::tuple("slow-links", "slow", "fast-links", "fast"), std::tuple("begin", "", "end", ""),
        std::tuple("skew-clock", "clock-off", "true-clock", "clock-true")}) {
    Scenario s = store_of("cart", 3, {.order = kFresh, .merge = "union"});
    inject(s, fault, effect, {"n2"});
    inject(s, end, undone, {"n2"});
    EXPECT_EQ(ending_with(take_out(put_in(s, "a").wait(seconds(9)), "a"), {"a"}), "returned item") << fault;
  }
}

struct StaleRead {
  std::string workload, checker, f;
  Value written, shown;
};

TEST(StaleReads, NeedAReplicaThatCanStillBeBehind) {
  for (const StaleRead& row : std::vector<StaleRead>{{"register", "quorum-reads", "write", "a", List{}},
                                                     {"counter", "quorum-reads", "add", 1, 0},
                                                     {"cart", "quorum-reads", "add", addition("a", 1, "a"), List{}},
                                                     {"log", "log", "append", "a", List{}}}) {
    SCOPED_TRACE(row.workload);
    const auto outcome = [&row](size_t nodes, const std::function<void(Scenario&)>& between) {
      Scenario s = store_of(row.workload, nodes, {});
      s.invoke(0, row.f, "k", row.written, through("n1")).ok(0);
      between(s);
      return outcome_of(s.invoke(1, "read", "k", {}, through("n1")).ok(1, row.shown), row.checker);
    };
    const auto restarted = [](Nanos ago, bool answers) {
      return [=](Scenario& s) {
        inject(s.wait(seconds(9)), "kill", "down", {"n2"});
        inject(s, "restart", "up", {"n2"});
        if (answers) let_all_answer(s);
        s.wait(ago);
      };
    };
    EXPECT_EQ(outcome(1, [](Scenario&) {}), "stale read");
    EXPECT_WITNESS(outcome(3, [](Scenario& s) { s.wait(seconds(2)); }), "(assumed)");
    EXPECT_EQ(outcome(3, [](Scenario& s) { s.wait(seconds(4)); }), "stale read");
    EXPECT_WITNESS(outcome(3, restarted(seconds(2), true)), "because of kill of n2");
    EXPECT_WITNESS(outcome(3, restarted(seconds(9), false)), "because of kill of n2");
    EXPECT_EQ(outcome(3, restarted(seconds(4), true)), "stale read");
  }
}

TEST(StaleReads, AreNotAllowedForEverByABackupOrByThePauseOfAKilledProcess) {
  const auto outcome = [](const std::vector<std::pair<std::string, std::string>>& faults, Nanos ago) {
    Scenario s = store_of("counter", 3, {});
    s.invoke(0, "add", "k", 1, through("n1")).ok(0).wait(seconds(9));
    for (const auto& [name, effect] : faults) inject(s, name, effect, {"n2"});
    let_all_answer(s);
    return outcome_of(s.wait(ago).invoke(1, "read", "k", {}, through("n1")).ok(1, 0), "quorum-reads");
  };
  EXPECT_EQ(outcome({{"copy-disk", ""}}, seconds(9)), "stale read");
  EXPECT_WITNESS(outcome({{"copy-disk", ""}}, seconds(1)), "because of copy-disk");
  EXPECT_EQ(outcome({{"pause", "paused"}, {"kill", "down"}, {"restart", "up"}}, seconds(9)), "stale read");
  EXPECT_WITNESS(outcome({{"pause", "paused"}, {"restart", "up"}}, seconds(9)), "because of pause");
}

TEST(StaleReads, AreUnknownOnABusyMachine) {
  Scenario s = store_of("counter", 3, {});
  s.invoke(0, "add", "k", 1).ok(0).wait(seconds(4)).read(1, "k", 0);
  s.history.lateness = milliseconds(500);
  const Result result = check(s.history, "quorum-reads");
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_WITNESS(result.advice, "less busy");
}

TEST(BusyMachine, CastsDoubtOnlyOnWhatHappensDuringAStallOrSoonAfter) {
  const auto verdict = [](const std::string& checker, Nanos stall) {
    Scenario s = store_of("counter", 3, {});
    s.invoke(0, "add", "k", 1).ok(0).wait(seconds(20)).read(1, "k", 0);
    s.phase("heal").wait(seconds(30)).phase(std::string(kRecoveryLimit));
    for (const std::string& node : s.history.test.nodes) s.invoke(9, "read", "k", {}, finally_through(node)).fail(9);
    s.history.lateness = seconds(2);
    s.history.stalls = {{stall, seconds(2)}};
    return check(s.history, checker).verdict;
  };
  EXPECT_EQ(verdict("quorum-reads", seconds(1)), Verdict::kInvalid);
  EXPECT_EQ(verdict("quorum-reads", seconds(15)), Verdict::kUnknown);
  EXPECT_EQ(verdict("quorum-reads", seconds(30)), Verdict::kInvalid);
  EXPECT_EQ(verdict("recovery", seconds(1)), Verdict::kInvalid);
  EXPECT_EQ(verdict("recovery", seconds(17)), Verdict::kUnknown);
  EXPECT_EQ(verdict("recovery", seconds(30)), Verdict::kUnknown);
}

TEST(LostData, APowerCutCountsOnlyIfTheStoreDoesNotSurviveOne) {
  const auto outcome = [](const std::string& fault, bool survives) {
    Scenario s = store_of("cart", 1, {.survives_lost_disks = 0, .survives_power_loss = survives});
    if (fault == "tear-disk") inject(s, fault, "disk-bad", {"n1"});
    inject(put_in(s, "a"), fault == "tear-disk" ? "kill" : fault, "down", {"n1"});
    return ending_with(put_in(s, "b"), {"b"});
  };
  EXPECT_WITNESS(outcome("tear-disk", false), "wiped the data of n1 at");
  EXPECT_WITNESS(outcome("cut-power", false), "wiped the data of n1 at");
  EXPECT_EQ(outcome("cut-power", true), "lost addition");
  EXPECT_EQ(outcome("kill", false), "lost addition");
}

TEST(LostData, DoesNotReachAKeyThatIsFirstUsedLater) {
  for (const std::string key : {"old", "new"}) {
    Scenario s = store_of(
        "register", 1, {.order = Guarantees::Order::kLinearizable, .survives_kill = false, .survives_lost_disks = 0});
    inject(s.invoke(0, "write", "old", "a").ok(0).read(0, "old", texts({"a"})), "kill", "down", {"n1"});
    s.invoke(0, "write", key, "b").ok(0).read(0, key, texts({}));
    EXPECT_EQ(check(s.history, "linearizable").verdict, key == "new" ? Verdict::kInvalid : Verdict::kValid);
  }
}

TEST(LostData, HidesAMemberFromALaterRemovalOnlyOnAnotherNode) {
  const auto outcome = [](size_t nodes, bool before_removal, const std::string& checker) {
    Scenario s = store_of("set", nodes, {.order = kFresh, .survives_lost_disks = 0, .survives_power_loss = false});
    const Value a = Map{{"member", "a"}}, b = Map{{"member", "b"}};
    s.invoke(0, "add", "k", Map{{"member", "a"}, {"tag", "a"}}).ok(0);
    if (before_removal) inject(s, "cut-power", "down", s.history.test.nodes);
    s.invoke(0, "remove", "k", a).ok(0);
    if (!before_removal) inject(s, "cut-power", "down", s.history.test.nodes);
    s.invoke(0, "add", "k", Map{{"member", "b"}, {"tag", "b"}}).ok(0);
    return check(s.read(1, "k", List{a, b}).final_read(9, "k", "n1", List{a, b}).history, checker).verdict;
  };
  for (const std::string checker : {"set", "quorum-reads"}) {
    EXPECT_EQ(outcome(1, true, checker), Verdict::kInvalid);
    EXPECT_EQ(outcome(1, false, checker), Verdict::kValid) << "the removal was lost";
    EXPECT_EQ(outcome(3, true, checker), Verdict::kValid) << "only a node that the removal did not ask had kept it";
  }
}

TEST(Removals, MayMissWhatTheirNodeAcknowledgedOnlyAfterAFaultOfThatNode) {
  const auto outcome = [](const std::string& fault, const std::string& node, Nanos rest) {
    Scenario s = store_of("set", 3, {});
    const Value a = Map{{"member", "a"}}, b = Map{{"member", "b"}};
    for (const std::string name : {"a", "b"})
      s.invoke(0, "add", "k", Map{{"member", name}, {"tag", name}}, through("n1")).ok(0);
    inject(s, fault, fault == "kill" ? "down" : "", {node});
    inject(s, fault == "kill" ? "restart" : "end", fault == "kill" ? "up" : "", {node});
    let_all_answer(s);
    s.wait(rest).invoke(0, "remove", "k", a, through("n1")).ok(0);
    return finding_of(s.final_read(9, "k", "n1", List{a, b}), "set");
  };
  for (const std::string fault : {"kill", "begin"}) {
    EXPECT_EQ(outcome(fault, "n1", seconds(1)), "valid") << "n1 passed the removal on, or was wiped";
    EXPECT_EQ(outcome(fault, "n2", seconds(1)), "lost removal");
    EXPECT_EQ(outcome(fault, "n1", seconds(9)), "lost removal");
  }
}

TEST(LostData, LetsAnEarlierVersionWinOverOneThatAnEmptyQuorumWrote) {
  Scenario s = store_of("cart", 3, {.order = kFresh, .survives_lost_disks = 0, .merge = "last-write-wins"});
  inject(put_in(s, "a"), "lose-disk", "disk-lost", {"n1", "n2"});
  EXPECT_WITNESS(ending_with(put_in(s, "b"), {"a"}), "because of lose-disk of n1, n2");
}

TEST(Recovery, IsNotExcusedByAPowerCutAfterWhichTheStoreServed) {
  for (const bool served : {true, false}) {
    Scenario s = store_of("cart", 1, {.survives_lost_disks = 0, .survives_power_loss = false});
    inject(put_in(s, "a"), "cut-power", "down", {"n1"});
    if (served) put_in(s, "b");
    s.phase("heal").wait(seconds(30)).phase(std::string(kRecoveryLimit));
    s.invoke(9, "read", "k", {}, finally_through("n1")).fail(9);
    EXPECT_EQ(finding_of(s, "recovery"), served ? "no recovery" : "unknown");
  }
}

TEST(Recovery, IsExcusedOnlyByWhatCanKeepAStoreDown) {
  const auto result_after = [](size_t nodes, const std::string& fault, const std::string& effect, bool fails) {
    Scenario s = store_of("cart", nodes, {.survives_kill = false, .survives_lost_disks = 0});
    inject(put_in(s, "a"), fault, effect, {"n1"});
    if (fails) s.history.events.back().fields.set("error", "its command did not succeed");
    s.phase("heal").wait(seconds(30)).phase(std::string(kRecoveryLimit));
    for (const std::string& node : s.history.test.nodes) s.invoke(9, "read", "k", {}, finally_through(node)).fail(9);
    return check(s.history, "recovery");
  };
  EXPECT_EQ(result_after(3, "leave", "leaves", true).verdict, Verdict::kInvalid);
  EXPECT_EQ(result_after(3, "join", "joins", true).verdict, Verdict::kInvalid);
  EXPECT_EQ(result_after(1, "kill", "down", false).verdict, Verdict::kInvalid);
  EXPECT_WITNESS(result_after(3, "kill", "down", false).advice, "promises to survive");
  EXPECT_WITNESS(result_after(3, "end", "", true).advice, "undoes the fault");
}

}  // namespace
}  // namespace checkers
