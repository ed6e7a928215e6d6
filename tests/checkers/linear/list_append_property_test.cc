// Compares the linearizability of list-append transactions with brute force, which executes them in all orders.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "checkers/operations.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

using Lists = std::map<std::string, List>;

// Executes the steps on `lists`, and returns them with the results of the reads filled in.
List executed(const List& steps, Lists& lists) {
  List done;
  for (const Value& step : steps) {
    List& list = lists[step.list()[1].string()];
    if (step.list()[0].string() == "append") list.push_back(step.list()[2]);
    done.push_back(step.list()[0].string() == "append" ? step : Value(List{"r", step.list()[1], list}));
  }
  return done;
}

// Removes an element from some of the reads.
void spoil(List& done, Random& random) {
  for (Value& step : done) {
    List list = step.list()[2].list();
    if (list.empty() || !random.one_in(4)) continue;
    list.erase(list.begin() + static_cast<ptrdiff_t>(random.below(static_cast<uint32_t>(list.size()))));
    step = List{"r", step.list()[1], list};
  }
}

// A random history of a correct store, with up to three concurrent transactions, each in its own process. Half of the
// histories are then corrupted a little.
History random_lists(Random& random) {
  constexpr int64_t kTransactions = 6;
  struct Open {
    int64_t process = 0;
    List steps, done;
  };
  Scenario s("");
  std::vector<Open> open;
  Lists lists;
  int64_t begun = 0, element = 0;
  const bool good = random.one_in(2);
  while (begun < kTransactions || !open.empty()) {
    if (begun < kTransactions && (open.empty() || (open.size() < 3 && random.one_in(2)))) {
      Open txn{begun++, {}, {}};
      for (uint32_t i = 0, count = 1 + random.below(3); i < count; ++i) {
        const Value key = random.one_in(2) ? "x" : "y";
        txn.steps.push_back(random.one_in(2) ? List{"r", key, Value()} : List{"append", key, ++element});
      }
      s.invoke(txn.process, "txn", "", txn.steps);
      open.push_back(std::move(txn));
      continue;
    }
    const size_t chosen = random.below(static_cast<uint32_t>(open.size()));
    Open& txn = open[chosen];
    if (txn.done.empty()) {  // the transaction takes effect now
      txn.done = executed(txn.steps, lists);
      if (!good) spoil(txn.done, random);
      continue;
    }
    random.one_in(6) ? s.info(txn.process) : s.ok(txn.process, txn.done);
    open.erase(open.begin() + static_cast<ptrdiff_t>(chosen));
  }
  return s.history;
}

// True if the transactions in `rest` can run in some order, starting from the state `lists`.
bool has_list_order(const std::vector<const Operation*>& rest, const Lists& lists) {
  if (std::none_of(rest.begin(), rest.end(), [](const Operation* txn) { return txn->ok(); })) return true;
  for (size_t next = 0; next < rest.size(); ++next) {
    const Operation& txn = *rest[next];
    if (std::any_of(rest.begin(), rest.end(), [&](const Operation* other) { return other->returned < txn.invoked; }))
      continue;
    Lists after = lists;
    const List done = executed(txn.argument().list(), after);
    if (txn.ok() && !(Value(done) == txn.result())) continue;
    std::vector<const Operation*> others = rest;
    others.erase(others.begin() + static_cast<ptrdiff_t>(next));
    if (has_list_order(others, after)) return true;
  }
  return false;
}

TEST(ListAppend, HasAnOrderExactlyIfOneOfAllOrdersFits) {
  const uint64_t cases = number_of_cases(4'000);
  uint64_t good = 0;
  for (uint64_t seed = 0; seed < cases; ++seed) {
    Random random(seed);
    const History history = random_lists(random);
    const Operations operations(history);
    std::vector<const Operation*> all;
    for (const Operation& operation : operations.all()) all.push_back(&operation);
    const bool expected = has_list_order(all, {});
    good += expected;
    const Result result = check(history, "linearizable");
    ASSERT_EQ(result.verdict == Verdict::kInvalid, !expected) << "seed " << seed << ": " << result.summary;
  }
  EXPECT_GT(good, cases / 10);
  EXPECT_LT(good, cases - cases / 10);
}

}  // namespace
}  // namespace checkers
