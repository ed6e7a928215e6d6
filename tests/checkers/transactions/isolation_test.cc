// The checkers of transactions against brute force: all orders of small random transactions.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "checkers/transactions/clocks.h"
#include "checkers/transactions/infer.h"
#include "checkers/transactions/models.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"
#include "tests/checkers/transactions/all_orders.h"

namespace checkers::transactions {
namespace {

// A store with a few keys that keeps all versions, and may show old ones.
class SloppyStore {
 public:
  SloppyStore(Random& random, bool on_lists) : random_(random), on_lists_(on_lists) {}

  History run(uint32_t transactions) {
    Scenario s("");
    std::vector<Open> open;
    // How bad it is: keeps its promise; old snapshots; each step by itself; old states at any time.
    const uint32_t kind = random_.below(4);
    int64_t begun = 0;
    while (begun < transactions || !open.empty()) {
      if (begun < transactions && (open.empty() || (open.size() < 3 && random_.one_in(2)))) {
        const int64_t process = next_process(open);
        open.push_back({process, steps(), {}});
        s.invoke(process, "txn", "", open.back().steps);
        ++begun;
        continue;
      }
      const size_t chosen = random_.below(static_cast<uint32_t>(open.size()));
      Open& one = open[chosen];
      if (one.done.size() < one.steps.size()) {
        const size_t snapshot = kind == 1 && random_.one_in(2) ? random_.below(3) : 0;
        do {
          take(one, kind == 3 && random_.one_in(3) ? random_.below(3) : snapshot);
        } while (kind != 2 && one.done.size() < one.steps.size());
        continue;
      }
      if (random_.one_in(8)) {
        s.info(one.process);
        processes_.push_back(++fresh_);
      } else {
        s.ok(one.process, one.done);
        processes_.push_back(one.process);
      }
      open.erase(open.begin() + static_cast<ptrdiff_t>(chosen));
    }
    return s.history;
  }

 private:
  struct Open {
    int64_t process = 0;
    List steps, done;
  };

  int64_t next_process(const std::vector<Open>&) {
    if (processes_.empty() || random_.one_in(3)) return ++fresh_;
    const int64_t process = processes_.back();
    processes_.pop_back();
    return process;
  }

  List steps() {
    List all;
    for (uint32_t i = 0, count = 1 + random_.below(3); i < count; ++i) {
      const Value key = random_.one_in(2) ? "x" : "y";
      all.push_back(random_.one_in(2) ? List{"r", key, Value()} : List{on_lists_ ? "append" : "w", key, ++written_});
    }
    return all;
  }

  // The next step; a read shows the state so many versions ago.
  void take(Open& one, size_t ago) {
    const List& step = one.steps[one.done.size()].list();
    std::vector<Value>& versions = versions_[step[1].string()];
    if (versions.empty()) versions.emplace_back(on_lists_ ? Value(List{}) : Value());
    if (step[0].string() == "r") {
      one.done.push_back(List{"r", step[1], versions[versions.size() - 1 - std::min(ago, versions.size() - 1)]});
      return;
    }
    List list = versions.back().list();
    list.push_back(step[2]);
    versions.push_back(on_lists_ ? Value(list) : step[2]);
    one.done.push_back(one.steps[one.done.size()]);
  }

  Random& random_;
  const bool on_lists_;
  std::map<std::string, std::vector<Value>> versions_;
  std::vector<int64_t> processes_;  // that are free
  int64_t fresh_ = -1;
  int written_ = 0;
};

// Does the checker leave the model standing?
bool holds(const Result& result, const Model& model) {
  const List& strongest = result.details["strongest_that_holds"].list();
  return std::any_of(strongest.begin(), strongest.end(),
                     [&](const Value& name) { return implies(*model_named(name.string()), model); });
}

struct Tally {
  uint64_t broken = 0, found = 0;
};

// Condemns nothing that has an order; returns how much of the rest it found, by model.
std::map<std::string, Tally> compare(bool on_lists, uint64_t cases, uint32_t transactions,
                                     const std::vector<Model>& models) {
  std::map<std::string, Tally> tallies;
  for (uint64_t seed = 0; seed < cases; ++seed) {
    Random random(seed);
    const History history = SloppyStore(random, on_lists).run(2 + random.below(transactions - 1));
    const Result result = judge(history, {.only = {on_lists ? "list-append" : "rw-register"},
                                          .model = on_lists ? "list-append" : "multi-register"})
                              .results.at(0);
    const std::vector<Tried> all = tried(history);
    for (const Model& model : models) {
      const bool has_order = model.level == Level::kSerializable ? has_serial_order(all, on_lists, model.order)
                                                                 : has_snapshot_order(all, on_lists, model.order);
      const bool stands = holds(result, model);
      Tally& tally = tallies[std::string(name_of(model))];
      tally.broken += !has_order;
      tally.found += !has_order && !stands;
      EXPECT_TRUE(stands || !has_order) << "seed " << seed << " has an order for " << name_of(model) << ": "
                                        << result.summary;
      if (testing::Test::HasFailure()) return tallies;
    }
  }
  for (const auto& [model, tally] : tallies) {
    std::cout << "  " << model << ": " << tally.found << " of " << tally.broken << " breaches found\n";
    EXPECT_GT(tally.broken, cases / 50) << model;
    EXPECT_LT(tally.broken, cases - cases / 50) << model;
  }
  return tallies;
}

const std::vector<Model> kSerialModels = {{Level::kSerializable, Order::kTime},
                                          {Level::kSerializable, Order::kProcess},
                                          {Level::kSerializable, Order::kFree}};
const std::vector<Model> kSnapshotModels = {{Level::kSnapshotIsolation, Order::kTime},
                                            {Level::kSnapshotIsolation, Order::kProcess},
                                            {Level::kSnapshotIsolation, Order::kFree}};

TEST(Isolation, OfListsIsSerialExactlyIfOneOfAllOrdersFits) {
  for (const auto& [model, tally] : compare(true, number_of_cases(4'000), 6, kSerialModels))
    EXPECT_EQ(tally.found, tally.broken) << model;
}

// Appends that nobody read may escape.
TEST(Isolation, OfListsHasSnapshotsIfAllOrdersSaySo) {
  for (const auto& [model, tally] : compare(true, number_of_cases(1'500), 5, kSnapshotModels))
    EXPECT_GE(20 * tally.found, 19 * tally.broken) << model;
}

// To find all is NP-complete: the rules do not promise it.
TEST(Isolation, OfRegistersIsSerialIfOneOfAllOrdersFits) {
  for (const auto& [model, tally] : compare(false, number_of_cases(4'000), 6, kSerialModels))
    EXPECT_GE(200 * tally.found, 199 * tally.broken) << model;
}

TEST(Isolation, OfRegistersHasSnapshotsIfAllOrdersSaySo) {
  for (const auto& [model, tally] : compare(false, number_of_cases(1'500), 5, kSnapshotModels))
    EXPECT_GE(20 * tally.found, 19 * tally.broken) << model;
}

// Large histories are judged by clocks, small ones by closure. Both follow the same rules.
TEST(Isolation, IsTheSameByClocksAndByClosure) {
  uint64_t broken = 0;
  const uint64_t cases = number_of_cases(5'000);
  for (uint64_t seed = 0; seed < cases; ++seed) {
    Random random(seed);
    const History history = SloppyStore(random, false).run(2 + random.below(9));
    const Trial trial(history);
    const Steps steps = read_steps(trial, false);
    std::vector<uint32_t> all(steps.all.size());
    std::iota(all.begin(), all.end(), 0);
    const bool contradicts = Inference(steps, all).contradicts({Level::kSerializable, Order::kTime});
    std::string why_not;
    const auto suspects = find_suspects(trial, steps, std::vector<bool>(all.size(), false), why_not);
    ASSERT_TRUE(suspects.has_value()) << why_not;
    if (!suspects->empty() && !contradicts) {
      // Clocks know one thing more: a read shows that its writer is over, even if it should have shown the reader's own
      // write.
      const Result result = judge(history, {.only = {"rw-register"}, .model = "multi-register"}).results.at(0);
      ASSERT_GT(result.details["anomalies"]["internal"].integer(), 0) << "seed " << seed;
      ASSERT_FALSE(has_serial_order(tried(history), false, Order::kTime)) << "seed " << seed;
      continue;
    }
    ASSERT_EQ(!suspects->empty(), contradicts) << "seed " << seed;
    broken += contradicts;
  }
  EXPECT_GT(broken, cases / 10);
  EXPECT_LT(broken, cases - cases / 10);
}

// A write that is under way all the time, among thousands: it is read after 500 others, and once more at the end.
Result judged_with_a_lasting_write(bool replaced_between) {
  Scenario s("");
  const auto whole = [&](int64_t process, const List& asked, const List& answered) {
    s.invoke(process, "txn", "", List(1, asked)).ok(process, List(1, answered));
  };
  s.invoke(1, "txn", "", List(1, List{"w", "x", -1}));
  for (int i = 0; i < 2'000; ++i) {
    if (i < 500 || replaced_between) whole(2, {"w", "x", i}, {"w", "x", i});
    if (i == 500 || i == 1'999) whole(3, {"r", "x", Value()}, {"r", "x", -1});
    whole(4, {"w", "y", i}, {"w", "y", i});
  }
  s.ok(1);
  return check(s.history, "rw-register");
}

TEST(Isolation, OfManyTransactionsIsJudgedByOneThatLastsToo) {
  EXPECT_EQ(judged_with_a_lasting_write(false).verdict, Verdict::kValid);
  const Result result = judged_with_a_lasting_write(true);
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  ASSERT_FALSE(result.witnesses.empty());
  EXPECT_NE(result.witnesses[0].anomaly, "no order") << "it has a short proof";
}

}  // namespace
}  // namespace checkers::transactions
