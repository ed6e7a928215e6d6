#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <random>
#include <set>

#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

Value step(const char* f, Value value) { return List{f, 1, std::move(value)}; }

Scenario& final_txn(Scenario& s, const std::string& node, Value shown) {
  return s.invoke(9, "txn", "", List{step("r", {})}, finally_through(node)).ok(9, List{step("r", std::move(shown))});
}

// Clients write 1, 2, … to one register, in a random interleaving and with random outcomes.
Scenario random_writes(std::mt19937& random, int writes) {
  Scenario s = foreign_run("register");
  std::vector<int64_t> open;
  for (int64_t next = 1; next <= writes || !open.empty();) {
    if (next <= writes && (open.empty() || random() % 2 == 0)) {
      s.invoke(next, "write", "k", next, through("n1"));
      open.push_back(next++);
      continue;
    }
    std::shuffle(open.begin(), open.end(), random);
    const auto outcome = random() % 5;
    outcome == 0 ? s.fail(open.back()) : outcome == 1 ? s.info(open.back()) : s.ok(open.back());
    open.pop_back();
  }
  return s;
}

// Returns the possible final values of the register; 0 means no value. Tries every order of the writes that respects
// real time and includes all acknowledged writes.
std::set<int64_t> last_of_all_orders(const History& history, int writes) {
  std::map<int64_t, const Event*> began, ended;
  for (const Event& event : history.events) (event.type == EventType::kInvoke ? began : ended)[event.process] = &event;
  const auto is = [&](int64_t write, EventType type) { return ended[write]->type == type; };
  std::set<int64_t> last;
  std::vector<int64_t> order(static_cast<size_t>(writes));
  std::iota(order.begin(), order.end(), 1);
  do {
    for (auto end = order.begin();; ++end) {  // the writes before `end` took effect
      bool legal = std::none_of(end, order.end(), [&](int64_t write) { return is(write, EventType::kOk); });
      for (auto a = order.begin(); a != end; ++a) {
        const auto over_before = [&](int64_t b) { return is(b, EventType::kOk) && ended[b]->index < began[*a]->index; };
        legal = legal && !is(*a, EventType::kFail) && std::none_of(a + 1, end, over_before);
      }
      if (legal) last.insert(end == order.begin() ? 0 : *(end - 1));
      if (end == order.end()) break;
    }
  } while (std::next_permutation(order.begin(), order.end()));
  return last;
}

TEST(Durability, ARegisterMayEndWithExactlyWhatSomeOrderOfItsWritesLeaves) {
  std::mt19937 random(1);
  constexpr int kWrites = 4;
  int rejected = 0;
  for (int round = 0; round < 300; ++round) {
    const Scenario before = random_writes(random, kWrites);
    const std::set<int64_t> possible = last_of_all_orders(before.history, kWrites);
    for (int64_t shown = 0; shown <= kWrites + 1; ++shown) {
      Scenario s = before;
      s.final_read(9, "k", "n1", shown == 0 ? List{} : List{shown});
      const bool invalid = check(s.history, "durability").verdict == Verdict::kInvalid;
      ASSERT_EQ(invalid, !possible.contains(shown)) << "round " << round << ", read " << shown;
      rejected += invalid;
    }
  }
  EXPECT_GT(rejected, 600);
}

Scenario overwritten() {
  Scenario s = foreign_run("register");
  s.invoke(0, "write", "k", "a", through("n1")).ok(0).invoke(1, "write", "k", "b", through("n2")).ok(1);
  return s;
}

TEST(Durability, OneNodeThatIsBehindIsNamedUnlessTheHarnessWasStarved) {
  Scenario s = overwritten();
  s.final_read(9, "k", "n1", texts({"b"})).final_read(9, "k", "n3", texts({"a"}));
  EXPECT_EQ(finding_of(s, "durability"), "stale replica");
  EXPECT_EQ(check(s.history, "durability").witnesses.at(0).replicas, std::vector<std::string>{"n3"});
  EXPECT_EQ(check(s.history, "durability").witnesses.at(0).replicas.size(), 1U);
  s.history.lateness = std::chrono::seconds(2);
  EXPECT_EQ(finding_of(s, "durability"), "unknown");
}

TEST(Durability, WrongClocksMayChooseAnOlderWriteButNotLoseAll) {
  Scenario older = foreign_run("register");
  older.fault("skew-clock", Map{}).history.events.back().fields.set("effect", "clock-off");
  older.invoke(0, "write", "k", "a").ok(0).invoke(0, "write", "k", "b").ok(0);
  Scenario none = older;
  EXPECT_EQ(finding_of(older.final_read(9, "k", "n1", texts({"a"})), "durability"), "valid");
  EXPECT_EQ(check(older.history, "durability").details["lost writes"].integer(), 1);
  Scenario only_announced = overwritten();
  only_announced.history.test.effects = {"clock-off"};
  EXPECT_EQ(finding_of(only_announced.final_read(9, "k", "n1", texts({"a"})), "durability"), "lost write");
  EXPECT_EQ(finding_of(none.final_read(9, "k", "n1", List{}), "durability"), "lost write");
}

TEST(Durability, AKillExcusesOnlyAStoreThatPromisedNothing) {
  Scenario s = overwritten();
  s.history.test.nemesis = {"kill"};
  s.fault("kill", Map{{"nodes", texts({"n1"})}}).final_read(9, "k", "n1", List{});
  EXPECT_EQ(finding_of(s, "durability"), "lost write");
  s.history.test.storage = "memory";
  EXPECT_EQ(finding_of(s, "durability"), "unknown");
}

TEST(Durability, OfTwoWritesInOneTransactionTheSecondLasts) {
  Scenario first = foreign_run("txn-register");
  first.invoke(0, "txn", "", List{step("w", 1), step("w", 2)}).ok(0);
  Scenario second = first;
  EXPECT_EQ(finding_of(final_txn(first, "n1", 1), "durability"), "lost transaction");
  EXPECT_EQ(finding_of(final_txn(second, "n1", 2), "durability"), "valid");
}

TEST(Durability, AListHasWhatCommittedOnceAndMayHaveWhatIsUnknown) {
  const auto finding = [](Value shown) {
    Scenario s = foreign_run("append");
    s.invoke(0, "txn", "", List{step("append", 1)}).ok(0);
    s.invoke(0, "txn", "", List{step("append", 2)}).fail(0);
    s.invoke(0, "txn", "", List{step("append", 3)}).info(0);
    return finding_of(final_txn(s, "n1", std::move(shown)), "durability");
  };
  EXPECT_EQ(finding(List{1}), "valid");
  EXPECT_EQ(finding(List{3, 1}), "valid");
  EXPECT_EQ(finding({}), "lost transaction");
  EXPECT_EQ(finding(List{3}), "lost transaction");
  EXPECT_EQ(finding(List{1, 2}), "failed write kept");
  EXPECT_EQ(finding(List{1, 3, 3}), "applied twice");
  EXPECT_EQ(finding(List{1, 4}), "value from nowhere");
}

struct Transfer {
  int from, to, amount;
  EventType outcome;
};
using Accounts = std::array<int64_t, 8>;

// The accounts after the transfers, if transfer i takes effect times[i] times.
Accounts accounts_after(const std::vector<Transfer>& transfers, const std::vector<int>& times, int64_t opening = 100) {
  Accounts accounts;
  accounts.fill(opening);
  for (size_t i = 0; i < transfers.size(); ++i) {
    accounts.at(static_cast<size_t>(transfers[i].from - 1)) -= int64_t{times[i]} * transfers[i].amount;
    accounts.at(static_cast<size_t>(transfers[i].to - 1)) += int64_t{times[i]} * transfers[i].amount;
  }
  return accounts;
}

std::string finding_of_bank(const std::vector<Transfer>& transfers, const Accounts& shown) {
  Scenario s = foreign_run("bank");
  int64_t process = 0;
  for (const auto& [from, to, amount, outcome] : transfers) {
    s.invoke(++process, "transfer", "", Map{{"from", from}, {"to", to}, {"amount", amount}});
    outcome == EventType::kOk ? s.ok(process) : outcome == EventType::kFail ? s.fail(process) : s.info(process);
  }
  Value balances;
  for (size_t i = 0; i < shown.size(); ++i) balances.set(std::to_string(i + 1), shown.at(i));
  return finding_of(s.final_read(0, "", "n1", balances), "durability");
}

TEST(Durability, ABankMayEndWithExactlyWhatSomeOfTheUnknownTransfersLeave) {
  std::mt19937 random(1);
  const auto below = [&random](unsigned n) { return static_cast<int>(random() % n); };
  int rejected = 0;
  for (int round = 0; round < 1000; ++round) {
    std::vector<Transfer> transfers;
    std::vector<int> times;
    for (int i = 0; i < 6; ++i) {
      const int from = below(3);
      const EventType outcome = i == 0 ? EventType::kOk : static_cast<EventType>(1 + below(3));
      transfers.push_back({1 + from, 1 + (from + 1 + below(2)) % 3, 1 + below(2), outcome});
      times.push_back(below(8) == 0 ? below(3) : outcome == EventType::kInfo ? below(2) : outcome == EventType::kOk);
    }
    const Accounts shown = accounts_after(transfers, times);
    bool possible = false;
    for (int subset = 0; subset < 64; ++subset) {
      for (size_t i = 0; i < 6; ++i)
        times[i] = transfers[i].outcome == EventType::kInfo ? subset >> i & 1 : transfers[i].outcome == EventType::kOk;
      possible = possible || accounts_after(transfers, times) == shown;
    }
    ASSERT_EQ(finding_of_bank(transfers, shown) == "valid", possible) << "round " << round;
    rejected += !possible;
  }
  EXPECT_GT(rejected, 100);
}

TEST(Durability, ABankNamesTheCauseThatAloneExplainsItsBalances) {
  const std::vector<Transfer> transfers = {
      {1, 2, 3, EventType::kOk}, {3, 4, 5, EventType::kOk}, {5, 6, 1, EventType::kFail}, {7, 8, 2, EventType::kOk}};
  const auto finding = [&](const std::vector<int>& times, int64_t opening = 100) {
    return finding_of_bank(transfers, accounts_after(transfers, times, opening));
  };
  EXPECT_EQ(finding({1, 0, 0, 0}), "lost transfer");
  EXPECT_EQ(finding({1, 2, 0, 1}), "applied twice");
  EXPECT_EQ(finding({1, 1, 1, 1}), "failed transfer kept");
  EXPECT_EQ(finding({0, 1, 0, 2}), "wrong balance");
  EXPECT_EQ(finding({1, 1, 0, 1}, 1000), "valid") << "accounts that open with another sum";
}

TEST(Durability, AMemberOfASetIsGoneIfItsRemovalMustHaveFoundIt) {
  const auto finding = [](const std::string& remover, const std::string& mode) {
    Scenario s = foreign_run("set");
    s.history.test.mode = mode;
    s.invoke(0, "add", "k", Map{{"member", "a"}, {"tag", "s0:1"}}, through("n1")).ok(0);
    s.invoke(0, "add", "k", Map{{"member", "b"}, {"tag", "s0:2"}}, through("n1")).ok(0);
    s.invoke(1, "remove", "k", Map{{"member", "a"}}, through(remover)).ok(1);
    return finding_of(s.final_read(9, "k", "n1", List{Map{{"member", "a"}}, Map{{"member", "b"}}}), "set");
  };
  EXPECT_EQ(finding("n1", "sloppy"), "valid") << "n1 may have passed the removal on";
  EXPECT_EQ(finding("n2", "sloppy"), "valid") << "n2 may not have heard of the addition";
  EXPECT_EQ(finding("n2", "lin"), "lost removal");
}

}  // namespace
}  // namespace checkers
