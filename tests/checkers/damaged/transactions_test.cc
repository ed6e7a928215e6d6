// Damaged histories of transactions, at every isolation level that is checked directly.
#include "checkers/transactions/decide.h"
#include "tests/checkers/damaged/damage.h"
#include "tests/checkers/transactions/stores.h"
#include "tests/checkers/transactions/version_orders.h"

namespace checkers::damaged {
namespace {

using transactions::Level;
using transactions::Tried;

Store transaction_store(bool on_lists) {
  const auto request = [on_lists](Random& random, int unique) {
    List steps;
    for (uint32_t count = 1 + random.below(4); steps.size() < count;) {
      const Value key = random.one_in(3) ? "y" : "x", value = int64_t{4} * unique + std::ssize(steps);
      steps.push_back(random.one_in(2) ? List{"r", key, Value()} : List{on_lists ? "append" : "w", key, value});
    }
    return call("txn", steps, {}, "");
  };
  const auto apply = [on_lists](Value& state, Event& event) {
    List steps = event.value.list();
    for (Value& step : steps) {
      const std::string key = step.list()[1].string();
      if (holds(step, "r")) {
        step = List{"r", key, on_lists ? state[key].list() : state[key]};
      } else {
        state.set(key, on_lists ? with(state[key], step.list()[2]) : step.list()[2]);
      }
    }
    event.value = steps;
    return true;
  };
  return {
      .request = request, .apply = apply, .parts = {"txn/r/2", on_lists ? "txn/r/2/*" : "txn/r/2"}, .operations = 4};
}

// Each list shows no element twice, and of each acknowledged transaction only the first appends, in their order.
// There is no answer for a repeated element that none of them wrote: it is a duplicate only if a failed one did.
std::optional<bool> has_only_possible_lists(const std::vector<Tried>& all) {
  std::vector<transactions::TriedStep> reads;
  for (const Tried& one : all)
    std::ranges::remove_copy_if(one.steps, std::back_inserter(reads), &transactions::TriedStep::write);
  bool repeats = false;
  for (const auto& read : reads) {
    repeats |= std::set(read.value.begin(), read.value.end()).size() < read.value.size();
    for (const Tried& writer : all) {
      std::vector<int> appended, shown = read.value;
      for (const auto& step : writer.steps) {
        if (step.write && step.key == read.key) appended.push_back(step.value[0]);
      }
      std::erase_if(shown, [&](int element) { return std::ranges::count(appended, element) == 0; });
      if (std::set(shown.begin(), shown.end()).size() < shown.size()) return false;
      if (writer.answered && std::ranges::mismatch(shown, appended).in1 != shown.end()) return false;
    }
  }
  return repeats ? std::nullopt : std::optional(true);
}

void compare_every_level(bool on_lists) {
  const Store store = transaction_store(on_lists);
  const std::string data = on_lists ? "list-append" : "multi-register";
  compare(store, {}, {.only = {"linearizable"}, .model = data}, by_execution(store));
  for (const transactions::Model& model : transactions::all_models()) {
    // No history of registers violates read uncommitted.
    if (!can_be_decided(model) || (!on_lists && model.level == Level::kReadUncommitted)) continue;
    const auto oracle = [&](const History& history, const Calls&) -> std::optional<bool> {
      const std::vector<Tried> all = transactions::tried(history);
      if (model.level == Level::kSerializable) return has_serial_order(all, on_lists, model.order);
      if (model.level == Level::kSnapshotIsolation) return has_snapshot_order(all, on_lists, model.order);
      if (model.level == Level::kReadUncommitted) {
        if (const auto possible = has_only_possible_lists(all); possible != true) return possible;
      }
      return !fit_some_version_order(all, on_lists, {model}).empty();
    };
    compare(
        store, {},
        {.only = {on_lists ? "list-append" : "rw-register"}, .model = data, .isolation = std::string(name_of(model))},
        oracle);
  }
}

TEST(Damaged, TransactionsOnLists) { compare_every_level(true); }
TEST(Damaged, TransactionsOnRegisters) { compare_every_level(false); }

// Only the long test comes upon these histories.
TEST(Damaged, RepeatedReadsOfOneKey) {
  const auto verdict = [](const char* model, bool on_lists, const std::vector<const char*>& all) {
    Scenario s("");
    for (const char* steps : all) transactions::commit(s, 0, steps, on_lists);
    return transactions::judged_as(s.history, model, on_lists).verdict;
  };
  EXPECT_EQ(verdict("repeatable-read", false, {"w x 1", "w x 2", "r x 2, r x 1, r x 2, w x 3"}), Verdict::kInvalid);
  EXPECT_EQ(verdict("cursor-stability", true, {"append x 1, append y 1, r x 1", "append x 2, r x, r y, append x 3"}),
            Verdict::kValid);
}

TEST(Damaged, FinalLists) {
  Store store = transaction_store(true);
  store.finals = {call("txn", List(1, List{"r", "x", Value()}), {}, "")};
  compare(store, run_of("append"), {.only = {"durability"}}, [](const History&, const Calls& calls) {
    const Value& shown = calls.back().result().list()[0].list()[2];
    List expected;
    for (const Operation& each : not_failed(calls, "txn")) {
      for (const Value& step : each.argument().list()) {
        if (holds(step, "append") && holds(step, "x") && (each.ok() || holds(shown, step.list()[2])))
          expected.push_back(step.list()[2]);
      }
    }
    return in_any_order(expected, shown);
  });
}

}  // namespace
}  // namespace checkers::damaged
