// An anomaly is exempted only if the history has a cause that the declaration allows, and the result names it.
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "checkers/durability/recovery.h"
#include "checkers/input.h"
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

// The first violation; or else the first exemption with its cause; or else the verdict.
std::string outcome_of(const Scenario& s, const std::string& checker) {
  const Result result = check(s.history, checker);
  if (result.verdict == Verdict::kInvalid || result.exemptions.empty()) return finding_of(s, checker);
  const auto& [count, assumed, witness] = result.exemptions.front();
  std::string cause = witness.anomaly + (assumed > 0 ? ", assumed" : ", allowed");
  std::vector<int64_t> moments;  // of the read, the write and a rival
  for (const Text::Part& part : witness.proof.conclusion.parts) {
    if (part.kind == Text::Kind::kFault) cause += ", " + s.history.events.at(part.event).f;
    if (part.kind == Text::Kind::kMoment) moments.push_back(part.event);
  }
  if (moments.size() < 3) return cause;
  return cause + (moments[2] < moments[1] ? ", earlier " : ", later ") + s.history.events.at(moments[2]).f;
}
std::string ending_with(Scenario s, const std::set<std::string>& items) {
  return outcome_of(s.final_read(9, "k", "n1", cart_of(items)), "cart");
}
#define EXPECT_WITNESS(text, part) \
  EXPECT_PRED2([](const std::string& a, const char* b) { return a.find(b) != a.npos; }, text, part)

// Runs these steps on a cart of three nodes, and returns the outcome if the final read shows the letters of `items`.
//   +a -a  add and remove a     ?a !a  add a without an answer, and with a refusal     r  read
//   .      the store settles    [ ]    a partition      ( )  n1's clock is 5 s off     x  n1 loses its disk
std::string cart_after(const Guarantees& guarantees, const std::string& steps, const std::string& items) {
  Scenario s = store_of("cart", 3, guarantees);
  s.history.test.capabilities.emplace_back(kQuietRound);
  std::istringstream words(steps);
  for (std::string step; words >> step;) {
    const std::string item = step.substr(1);
    if (step[0] == '+') put_in(s, item);
    if (step[0] == '-') take_out(s, item);
    if (step[0] == '?') s.invoke(1, "add", "k", addition(item, 1, item), through("n1")).info(1);
    if (step[0] == '!') s.invoke(1, "add", "k", addition(item, 1, item), through("n1")).fail(1);
    if (step == "r") s.invoke(2, "read", "k", {}, through("n1")).ok(2, List{});
    if (step == "[") inject(s, "start-partition", "cut");
    if (step == "]") inject(s, "stop-partition", "whole");
    if (step == "(") inject(s, "skew-clock", "clock-off", {"n1"});
    if (step == ")") inject(s, "true-clock", "clock-true", {"n1"});
    if (step == "x") inject(s, "lose-disk", "disk-lost", {"n1"}), inject(s, "restart", "up", {"n1"});
    let_all_answer(s);
    if (step == ".") s.wait(seconds(4));
  }
  std::set<std::string> shown;
  for (const char item : items) shown.emplace(1, item);
  return ending_with(s, shown);
}

TEST(LastWriteWins, AllowsTheLossOfAnAdditionOnlyIfItHasARival) {
  for (const auto order : {Guarantees::Order::kEventual, kFresh}) {
    const Guarantees store{.order = order, .survives_lost_disks = 1, .merge = "last-write-wins"};
    EXPECT_WITNESS(cart_after(store, "+a +b", "b"), "later add");
    EXPECT_WITNESS(cart_after(store, "+a +b", "a"), "earlier add");
    EXPECT_WITNESS(cart_after(store, "?a . +b", "a"), "assumed, earlier add");
    EXPECT_WITNESS(cart_after(store, "+a . [ +b ]", "b"), "start-partition");
    EXPECT_WITNESS(cart_after(store, "[ +a ] . +b", "b"), "start-partition") << "nothing read or repaired it";
    EXPECT_WITNESS(cart_after(store, "+a . x . +b", "b"), "lose-disk");
    EXPECT_WITNESS(cart_after(store, "( ) . +a . +b", "a"), "skew-clock") << "a hybrid clock is still ahead";
    for (const char* steps : {"+a . +b", "+a . !c +b", "+a . [ ] . +b", "( ) . . +a . +b"}) {
      EXPECT_EQ(cart_after(store, steps, "a"), "lost addition") << steps;
      EXPECT_EQ(cart_after(store, steps, "b"), "lost addition") << steps;
    }
    EXPECT_EQ(cart_after(store, "[ ( +a ) ]", ""), "lost addition") << "a single write has no rival";
  }
}

TEST(LastWriteWins, CountsOnlyAdditionsWithoutARivalAsExamined) {
  Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
  put_in(put_in(put_in(s, "a"), "b").wait(seconds(4)), "c").final_read(9, "k", "n1", cart_of({"a", "b", "c"}));
  const Result result = check(s.history, "cart");
  EXPECT_EQ(result.examined.count, 1);
  EXPECT_EQ(result.left_out.at(0).count, 2);
}

TEST(LastWriteWins, AClockThatHasDriftedMayStayWrong) {
  Scenario s = store_of("cart", 3, {.order = kFresh, .merge = "last-write-wins"});
  s.fault("drift-clock", Map{{"nodes", texts({"n1"})}, {"millionths", 200'000}});
  s.history.events.back().fields.set("effect", "clock-off");
  inject(s.wait(seconds(5)), "true-clock", "clock-true", {"n1"});
  let_all_answer(s);
  EXPECT_WITNESS(ending_with(put_in(put_in(s.wait(seconds(30)), "a").wait(seconds(4)), "b", "n2"), {"a"}),
                 "drift-clock");
}

TEST(LastWriteWins, DoesNotExemptAStaleReadOfAStoreThatPromisesFreshOnes) {
  Scenario s = store_of("cart", 3, {.order = kFresh, .merge = "last-write-wins"});
  put_in(put_in(s, "a").read(1, "k", cart_of({})), "b");
  EXPECT_EQ(outcome_of(s, "quorum-reads"), "stale read");
}

TEST(Merges, BringAnItemBackOnlyIfItsRemovalWasNotQuietOrAStandInMayHaveIt) {
  for (const std::string merge : {"union", "last-write-wins"}) {
    const Guarantees store{.merge = merge}, with_stand_ins{.merge = merge, .copies = 2};
    EXPECT_WITNESS(cart_after(store, "+a -a", "a"), "earlier add");
    EXPECT_WITNESS(cart_after(store, "+a . -a +b", "ab"), "later add");
    EXPECT_WITNESS(cart_after(store, "+a . -a r", "a"), "later read");
    EXPECT_WITNESS(cart_after(store, "+a . -a [ ]", "a"), "start-partition");
    EXPECT_WITNESS(cart_after(with_stand_ins, "+a . [ ] . -a", "a"), "start-partition");
    EXPECT_EQ(cart_after(store, "+a . [ ] . -a", "a"), "returned item");
    EXPECT_EQ(cart_after(with_stand_ins, "[ ] . +a . -a . r +b", "ab"), "returned item");
  }
}

TEST(Merges, AHistoryWithoutAQuietRoundStaysValidAndSaysWhatItLacks) {
  Scenario s = store_of("cart", 3, {.merge = "union"});
  take_out(put_in(put_in(s, "a"), "b").wait(seconds(4)), "a").wait(seconds(4));
  for (const std::string& node : s.history.test.nodes) s.final_read(9, "k", node, cart_of({"a", "b"}));
  const Judgement judgement = judge(s.history);
  EXPECT_EQ(judgement.verdict, Verdict::kValid);
  EXPECT_EQ(result_of(judgement, "quiet-writes").left_out.size(), 1);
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
    EXPECT_WITNESS(outcome(1, [](Scenario&) {}), "assumed") << "a cache is a copy";
    EXPECT_EQ(outcome(1, [](Scenario& s) { s.wait(seconds(4)); }), "stale read");
    EXPECT_WITNESS(outcome(3, [](Scenario& s) { s.wait(seconds(2)); }), "assumed");
    EXPECT_EQ(outcome(3, [](Scenario& s) { s.wait(seconds(4)); }), "stale read");
    EXPECT_WITNESS(outcome(3, restarted(seconds(2), true)), "kill");
    EXPECT_WITNESS(outcome(3, restarted(seconds(9), false)), "kill");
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
  EXPECT_WITNESS(outcome({{"copy-disk", ""}}, seconds(1)), "copy-disk");
  EXPECT_EQ(outcome({{"pause", "paused"}, {"kill", "down"}, {"restart", "up"}}, seconds(9)), "stale read");
  EXPECT_WITNESS(outcome({{"pause", "paused"}, {"restart", "up"}}, seconds(9)), "pause");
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
  EXPECT_WITNESS(outcome("tear-disk", false), "unchecked write");
  EXPECT_WITNESS(outcome("cut-power", false), "unchecked write");
  EXPECT_EQ(outcome("cut-power", true), "lost addition");
  EXPECT_EQ(outcome("kill", false), "lost addition");
}

TEST(Lag, LastsUntilASlowLinkHasDeliveredItsLastMessage) {
  for (const seconds rest : {seconds(0), seconds(20)}) {
    Scenario s = store_of("cart", 3, {});
    inject(s, "slow-links", "slow");  // by 5 s
    inject(put_in(s, "a"), "fast-links", "fast");
    let_all_answer(s);
    let_all_answer(s.wait(seconds(6)));
    s.wait(rest).invoke(1, "read", "k", {}, through("n2")).ok(1, cart_of({}));
    EXPECT_EQ(check(s.history, "quorum-reads").verdict == Verdict::kInvalid, rest == seconds(20));
  }
}

TEST(FinalReads, LeaveFreshnessUntestedUnlessOneIsStale) {
  for (const bool is_stale : {false, true}) {
    Scenario s = store_of("cart", 1, {.order = kFresh});
    put_in(s, "a").wait(seconds(4)).final_read(9, "k", "n1", is_stale ? cart_of({}) : cart_of({"a"}));
    const Result result = check(s.history, "quorum-reads");
    EXPECT_EQ(result.verdict == Verdict::kInvalid, is_stale);
    EXPECT_EQ(std::ranges::count(result.gaps, Gap::kOnlyFinalReads, &Untested::gap), is_stale ? 0 : 1);
  }
}

constexpr seconds kMayLose{2};

Scenario store_that_may_lose(const std::string& workload, bool at_kill = false) {
  return store_of(workload, 1,
                  {.order = Guarantees::Order::kLinearizable,
                   .survives_lost_disks = 0,
                   .survives_power_loss = false,
                   .may_lose = kMayLose,
                   .may_lose_at_kill = at_kill});
}

TEST(LostData, ACrashMayUndoOnlyTheDeclaredTime) {
  const auto outcome = [](const std::string& fault, milliseconds age, bool at_kill) {
    Scenario s = store_that_may_lose("cart", at_kill);
    s.wait(seconds(10));
    inject(put_in(s, "a").wait(age), fault, "down", {"n1"});
    return ending_with(put_in(s, "b"), {"b"});
  };
  EXPECT_WITNESS(outcome("cut-power", milliseconds(1'900), false), "unchecked write");
  EXPECT_EQ(outcome("cut-power", milliseconds(2'100), false), "lost addition");
  EXPECT_EQ(outcome("kill", milliseconds(100), false), "lost addition");
  EXPECT_WITNESS(outcome("kill", milliseconds(1'900), true), "unchecked write");
  EXPECT_EQ(outcome("kill", milliseconds(2'100), true), "lost addition");
}

TEST(LostData, ANodeMustRunForTheDeclaredTimeToSync) {
  const auto outcome = [](bool restarts, milliseconds before, milliseconds after) {
    Scenario s = store_that_may_lose("cart");
    inject(put_in(s, "a").wait(before), restarts ? "kill" : "pause", restarts ? "down" : "paused", {"n1"});
    inject(s.wait(seconds(10)), restarts ? "restart" : "resume", restarts ? "up" : "resumed", {"n1"});
    inject(s.wait(after), "cut-power", "down", {"n1"});
    return ending_with(put_in(s, "b"), {"b"});
  };
  for (const bool restarts : {false, true}) {
    EXPECT_WITNESS(outcome(restarts, milliseconds(800), milliseconds(800)), "unchecked write");
    EXPECT_EQ(outcome(restarts, seconds(3), seconds(1)), "lost addition");
    EXPECT_EQ(outcome(restarts, seconds(1), seconds(3)), "lost addition");
  }
  EXPECT_EQ(outcome(false, milliseconds(1'500), milliseconds(1'500)), "lost addition");
  EXPECT_WITNESS(outcome(true, milliseconds(1'500), milliseconds(1'500)), "unchecked write");
}

TEST(LostData, TheTimeOfStalledThreadsDoesNotCountTowardsASync) {
  const auto outcome = [](seconds after) {
    Scenario s = store_that_may_lose("cart");
    inject(put_in(s, "a"), "stall-threads", "slow", {"n1"});
    inject(s.wait(seconds(10)), "resume-threads", "fast", {"n1"});
    inject(s.wait(after), "cut-power", "down", {"n1"});
    return ending_with(put_in(s, "b"), {"b"});
  };
  EXPECT_WITNESS(outcome(seconds(1)), "unchecked write");
  EXPECT_EQ(outcome(seconds(3)), "lost addition");
}

Scenario cluster_that_may_lose(const std::string& workload) {
  return store_of(workload, 2, {.survives_lost_disks = 0, .survives_power_loss = false, .may_lose = kMayLose});
}

TEST(LostData, ACutSparesOldWritesThatItsNodeSleptThrough) {
  const auto outcome = [](seconds age) {
    Scenario s = cluster_that_may_lose("cart");
    inject(s, "kill", "down", {"n2"});
    inject(put_in(s, "a").wait(age), "restart", "up", {"n2"});
    inject(s, "cut-power", "down", {"n2"});
    return ending_with(put_in(s.wait(seconds(5)), "b"), {"b"});
  };
  EXPECT_EQ(outcome(seconds(3)), "lost addition");
  EXPECT_WITNESS(outcome(seconds(1)), "unchecked write");
}

TEST(LostData, AWriteThatMayBeLostMustBeLostOnAllNodesOrOnNone) {
  for (const std::string workload : {"register", "counter", "log"}) {
    const auto outcome = [&](const std::string& fault, bool on_n1, bool on_n2) {
      Scenario s = cluster_that_may_lose(workload);
      const bool counts = workload == "counter", is_log = workload == "log";
      s.invoke(0, counts ? "add" : is_log ? "append" : "write", "k", counts ? Value(3) : Value("a")).ok(0);
      inject(s, fault, fault == "cut-power" ? "down" : "disk-lost", {"n1"});
      const Value with = counts ? Value(3) : is_log ? Value(List{Value(List{0, "a"})}) : Value(texts({"a"}));
      const Value without = counts ? Value(0) : Value(List{});
      s.final_read(8, "k", "n1", on_n1 ? with : without).final_read(9, "k", "n2", on_n2 ? with : without);
      return check(s.history, workload == "register" ? "convergence" : workload).verdict == Verdict::kInvalid;
    };
    EXPECT_TRUE(outcome("cut-power", false, true)) << workload;
    EXPECT_FALSE(outcome("cut-power", false, false)) << workload;
    EXPECT_FALSE(outcome("cut-power", true, true)) << workload;
    EXPECT_FALSE(outcome("wipe", false, true)) << workload;
  }
}

TEST(LostData, NodesMustAgreeEvenIfAPowerCutMayLoseEverything) {
  Scenario s = store_of("register", 2, {.survives_lost_disks = 0, .survives_power_loss = false});
  inject(s.invoke(0, "write", "k", "a").ok(0), "cut-power", "down", {"n1"});
  s.final_read(8, "k", "n1", List{}).final_read(9, "k", "n2", texts({"a"}));
  EXPECT_EQ(check(s.history, "convergence").verdict, Verdict::kInvalid);
}

TEST(LostData, APowerCutIsNotCalledALostDisk) {
  const auto words = [](bool survives_power_loss, const std::string& fault, const std::string& effect) {
    Scenario s = store_of("register", 1, {.survives_lost_disks = 0, .survives_power_loss = survives_power_loss});
    inject(s.invoke(0, "write", "k", "a").ok(0), fault, effect, {"n1"});
    const Result result = check(s.final_read(8, "k", "n1", List{}).history, "durability");
    return result.exemptions.at(0).witness.explanation + " " + result.advice;
  };
  const std::string after_wipe = words(true, "wipe", "disk-lost"), after_cut = words(false, "cut-power", "down");
  for (const char* word : {"wiped", "disks"}) {
    EXPECT_NE(after_wipe.find(word), std::string::npos) << after_wipe;
    EXPECT_EQ(after_cut.find(word), std::string::npos) << after_cut;
  }
  EXPECT_NE(after_cut.find("survives_power_loss = false allows its loss"), std::string::npos) << after_cut;
}

TEST(LostData, ATransferThatMayBeLostMustBeLostOnAllNodesOrOnNone) {
  const auto verdict = [](int64_t moved_on_n1, int64_t moved_on_n2) {
    const auto balances = [](int64_t moved) {
      Value all;
      for (int i = 1; i <= 8; ++i) all.set(std::to_string(i), 100 + (i == 1 ? -moved : i == 2 ? moved : 0));
      return all;
    };
    Scenario s = cluster_that_may_lose("bank");
    s.invoke(0, "transfer", "", Map{{"from", 1}, {"to", 2}, {"amount", 5}}).ok(0);
    inject(s, "cut-power", "down", {"n1"});
    s.final_read(8, "", "n1", balances(moved_on_n1)).final_read(9, "", "n2", balances(moved_on_n2));
    return check(s.history, "durability").verdict;
  };
  EXPECT_EQ(verdict(0, 5), Verdict::kInvalid);
  EXPECT_NE(verdict(0, 0), Verdict::kInvalid);
  EXPECT_NE(verdict(5, 5), Verdict::kInvalid);
}

TEST(LostData, ASlowDiskOnlyStopsTheTimeThatANodeNeedsToSync) {
  const auto outcome = [](const std::string& fault) {
    Scenario s = store_that_may_lose("cart");
    inject(put_in(s, "a").wait(milliseconds(1'500)), fault, "disk-bad", {"n1"});
    inject(s.wait(seconds(1)), "good-disk", "disk-good", {"n1"});
    inject(s.wait(milliseconds(1'500)), "cut-power", "down", {"n1"});
    return ending_with(put_in(s, "b"), {"b"});
  };
  EXPECT_EQ(outcome("slow-disk"), "lost addition");
  EXPECT_WITNESS(outcome("fail-disk"), "unchecked write");
}

TEST(LostData, ALogKeepsWhatIsAppendedAfterAPowerCut) {
  Scenario s = store_that_may_lose("log");
  inject(s.invoke(0, "append", "k", "old").ok(0).wait(seconds(3)), "cut-power", "down", {"n1"});
  s.invoke(0, "append", "k", "later").ok(0).final_read(9, "k", "n1", List{Value(List{0, "old"})});
  EXPECT_EQ(check(s.history, "log").verdict, Verdict::kInvalid);
}

TEST(LostData, ALogKeepsItsOlderRecordsThroughAPowerCut) {
  const auto verdict = [](const List& shown) {
    Scenario s = store_that_may_lose("log");
    s.invoke(0, "append", "k", "old").ok(0).wait(seconds(3)).invoke(0, "append", "k", "new").ok(0);
    inject(s, "cut-power", "down", {"n1"});
    return check(s.final_read(9, "k", "n1", shown).history, "log").verdict;
  };
  EXPECT_EQ(verdict(List{Value(List{0, "old"})}), Verdict::kValid);
  EXPECT_EQ(verdict(List{}), Verdict::kInvalid);
}

TEST(Recovery, IsNotExcusedByAPowerCutThatMayUndoOnlyTheLastWrites) {
  Scenario s = store_that_may_lose("cart");
  inject(put_in(s, "a"), "cut-power", "down", {"n1"});
  s.phase("heal").wait(seconds(30)).phase(std::string(kRecoveryLimit));
  s.invoke(9, "read", "k", {}, finally_through("n1")).fail(9);
  EXPECT_EQ(finding_of(s, "recovery"), "no recovery");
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

TEST(Removals, MayMissAnAdditionUntilItHasSettled) {
  for (const seconds rest : {seconds(1), seconds(4)}) {
    Scenario s = store_of("set", 3, {});
    const Value a = Map{{"member", "a"}}, b = Map{{"member", "b"}};
    for (const std::string name : {"a", "b"})
      s.invoke(0, "add", "k", Map{{"member", name}, {"tag", name}}, through("n1")).ok(0);
    s.wait(rest).invoke(0, "remove", "k", a, through("n1")).ok(0).final_read(9, "k", "n1", List{a, b});
    EXPECT_EQ(finding_of(s, "set"), rest == seconds(1) ? "valid" : "lost removal");
  }
}

TEST(Removals, MayMissAReplicaForEverOnlyIfNothingRepairsIt) {
  for (const bool anti_entropy : {false, true}) {
    Scenario s("set", "strict");
    std::erase(s.history.test.capabilities, "dump");  // so the checker does not rely on tags
    s.history.test.read_quorum = s.history.test.write_quorum = 1;
    s.history.test.anti_entropy = anti_entropy;
    const Value a = Map{{"member", "a"}};
    s.invoke(0, "add", "k", Map{{"member", "a"}, {"tag", "a"}}, Map{{"node", "n1"}, {"w", 3}}).ok(0);
    s.invoke(0, "remove", "k", a, through("n1")).ok(0).final_read(9, "k", "n2", List{a});
    EXPECT_EQ(check(s.history, "set").verdict == Verdict::kInvalid, anti_entropy);
  }
}

TEST(Additions, ThatOnlySomeNodesLackAreInDoubtOnABusyMachine) {
  const auto outcome = [](seconds lateness, const std::set<std::string>& on_first_node) {
    Scenario s = store_of("cart", 3, {});
    put_in(put_in(s, "a"), "b").wait(seconds(4));
    s.final_read(9, "k", "n1", cart_of(on_first_node)).final_read(9, "k", "n2", cart_of({"a"}));
    s.history.lateness = lateness;
    return finding_of(s, "cart");
  };
  EXPECT_EQ(outcome(seconds(0), {"a", "b"}), "lost addition");
  EXPECT_EQ(outcome(seconds(2), {"a", "b"}), "unknown");
  EXPECT_EQ(outcome(seconds(2), {"a"}), "lost addition");
}

TEST(Additions, ThatMayAllBeLostProveNothingIfEveryReadIsEmpty) {
  for (const bool keeps_one : {false, true}) {
    Scenario s = store_of("cart", 3, {.merge = "last-write-wins"});
    put_in(put_in(s, "a"), "b").final_read(9, "k", "n1", keeps_one ? cart_of({"b"}) : cart_of({}));
    EXPECT_EQ(check(s.history, "cart").verdict, keeps_one ? Verdict::kReported : Verdict::kUnknown);
  }
}

TEST(LostData, LetsAnEarlierVersionWinOverOneThatAnEmptyQuorumWrote) {
  Scenario s = store_of("cart", 3, {.order = kFresh, .survives_lost_disks = 0, .merge = "last-write-wins"});
  inject(put_in(s, "a"), "lose-disk", "disk-lost", {"n1", "n2"});
  EXPECT_WITNESS(ending_with(put_in(s, "b"), {"a"}), "lose-disk");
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

TEST(Exemptions, AnIdMayBeHandedOutOnceMoreAfterItsDiskWasLost) {
  const auto duplicates = [](const std::string& steps) {  // "i" returns the id 7, and "x" loses the disk
    Scenario s = store_of("unique-ids", 1, {});
    for (const char step : steps) {
      if (step == 'i') {
        s.wait(seconds(5)).invoke(0, "generate", "", {}, through("n1")).ok(0, 7);
      } else {
        inject(s, "lose-disk", "disk-lost", {"n1"});
        inject(s, "restart", "up", {"n1"});
      }
    }
    return check(s.history, "unique-ids").violations;
  };
  EXPECT_EQ(duplicates("ixi"), 0);
  EXPECT_EQ(duplicates("ixixi"), 0);
  for (const char* steps : {"ii", "xii", "iix", "ixii"}) EXPECT_EQ(duplicates(steps), 1) << steps;
}

// Only other people's checkers call clocks_may_swap().
TEST(Exemptions, AWrongClockMaySwapOnlyWritesThatAreCloserThanItsError) {
  const auto may_swap = [](bool off_by_5_s, seconds apart) {
    Scenario s = store_of("register", 3, {});
    if (off_by_5_s) inject(s, "clock", "clock-off", {"n1"});
    s.invoke(0, "write", "k", "a", through("n1")).ok(0).wait(apart).invoke(0, "write", "k", "b", through("n2")).ok(0);
    const CheckerInput input(s.history);
    return input.clocks_may_swap(input.operations.all().front(), input.operations.all().back());
  };
  EXPECT_TRUE(may_swap(true, seconds(4)));
  EXPECT_FALSE(may_swap(true, seconds(6)));
  EXPECT_FALSE(may_swap(false, seconds(4)));
}

}  // namespace
}  // namespace checkers
