// Tests invariants, refusals, lost updates, three-way merges and settings through the library.
#include <gmock/gmock.h>

#include "docs/examples/reconcile/cart.h"
#include "harness/reconcile/gtest.h"
#include "harness/reconcile/replay/ancestry.h"

namespace harness::reconcile {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

const Options kFewHistories{.seed = 1, .histories = 100, .large_histories = false};

std::vector<std::string> findings_in(const Result& result) {
  std::vector<std::string> names;
  for (const Result::Found& each : result.findings) names.push_back(each.name);
  return names;
}

template <typename Type>
Adapter<Type> cart_adapter() {
  return {
      .kind = "laws",
      .update =
          [](Type& cart, const Json& update) {
            if (!cart.update(update["actor"], update["operation"][0], update["operation"][1]))
              throw Refused("sold out");
          },
      .merge = [](Type& cart, const Type& other) { cart.merge(other); },
      .read =
          [](const Type& cart) {
            return Json{{"cart", cart.show().quantities}, {"wishes", cart.show().wishes}};
          },
      .description = {{"sequential", true}},
      .operations = [](const Type&) { return Json::parse(R"([["add","milk"],["add","tea"],["wish","milk"]])"); },
      .invariants = {{"no wish is in the cart", [](const Type& cart) { return cart.show().has_no_wish_in_cart(); }}}};
}

TEST(ReconcileApplications, TheFirstCartLosesAQuantityAndBreaksAnInvariantInAMerge) {
  const Result result = check(cart_adapter<Cart>(), kFewHistories);
  EXPECT_THAT(
      findings_in(result),
      testing::IsSupersetOf({"laws: lost update", R"(laws: invariant "no wish is in the cart" broken by a merge)"}));
  EXPECT_THAT(result.text, AllOf(HasSubstr("the merge itself is wrong"), Not(HasSubstr("coordination"))));
  for (const Result::Found& each : result.findings) {
    EXPECT_THAT(findings_in(check(cart_adapter<Cart>(), {.replay = each.history})), ElementsAre(each.name));
    EXPECT_TRUE(reconciles(cart_adapter<LoggedCart>(), {.replay = each.history}));
  }
}

TEST(ReconcileApplications, TheLoggedCartPassesWithAndWithoutCopies) {
  Adapter<LoggedCart> adapter = cart_adapter<LoggedCart>();
  const Result result = check(adapter, kFewHistories);
  EXPECT_THAT(result.text,
              AllOf(HasSubstr("no lost update was found"), HasSubstr(" refusals"), Not(HasSubstr("Only"))));
  adapter.copy = nullptr;
  EXPECT_EQ(check(adapter, kFewHistories).text, result.text);
}

TEST(ReconcileApplications, ARefusalMustChangeNothing) {
  Adapter<LoggedCart> adapter = cart_adapter<LoggedCart>();
  adapter.update = [](LoggedCart& cart, const Json& update) {
    if (cart.update(update["actor"], update["operation"][0], update["operation"][1])) return;
    cart.update(update["actor"], "wish", update["operation"][1]);
    throw Refused("sold out");
  };
  const Result result = check(adapter, kFewHistories);
  EXPECT_THAT(findings_in(result), ElementsAre("laws: change by a refused operation"));
  EXPECT_THAT(result.text, HasSubstr(R"(2.  ["add","tea"] is done at r1, but it is refused: sold out)"));
}

// Only its own actor knows the number of the next visit.
struct Visits {
  std::string actor;
  int next = 0;
  std::set<std::string> all = {};

  std::string add() { return *all.insert(actor + ":" + std::to_string(next++)).first; }
};

Adapter<Visits, std::string> visits_adapter() {
  return {.kind = "laws",
          .read = [](const Visits& visits) -> Json { return visits.all.size(); },
          .description = {{"sequential", true}},
          .create = [](const std::string& actor) { return Visits{actor}; },
          .update_with_delta = [](Visits& visits, const Json&) { return visits.add(); },
          .apply = [](Visits& visits, const std::string& visit) { visits.all.insert(visit); },
          .operations = [](const Visits&) { return Json::array({"visit"}); }};
}

TEST(ReconcileApplications, AnActorKeepsItsOwnDataWhenUpdatesAreRepeatedInARow) {
  Adapter<Visits, std::string> adapter = visits_adapter();
  const auto expect_no_doubt = [&adapter] {
    EXPECT_THAT(check(adapter, kFewHistories).text, AllOf(HasSubstr("no lost update was found"),
                                                          testing::ContainsRegex("\\s0 on which the orders differ")));
  };
  expect_no_doubt();
  adapter.merge = [](Visits& visits, const Visits& other) { visits.all.insert(other.all.begin(), other.all.end()); };
  expect_no_doubt();
}

TEST(ReconcileApplications, ARefusedUpdateHasNoDeltaAndIsUnknownToTheModel) {
  using Entries = std::map<std::string, int64_t>;  // the amounts, by actor and number
  const auto total = [](const Entries& entries) -> Json {
    int64_t sum = 0;
    for (const auto& [id, amount] : entries) sum += amount;
    return sum;
  };
  const auto join = [](Entries& entries, const Entries& other) { entries.insert(other.begin(), other.end()); };
  const Adapter<Entries> adapter{
      .kind = "counter",
      .merge = join,
      .read = total,
      .update_with_delta =
          [&](Entries& entries, const Json& update) {
            if (update["amount"] < 0) throw Refused();
            const Entries delta = {{update["actor"].dump() + std::to_string(entries.size()), update["amount"]}};
            join(entries, delta);
            return delta;
          },
      .apply = join};
  const Result result = check(adapter, kFewHistories);
  EXPECT_TRUE(result) << result.text;
  EXPECT_THAT(result.text, HasSubstr(" refusals"));
}

Adapter<int> three_way_counter() {
  return {.kind = "laws",
          .read = [](const int& count) -> Json { return count; },
          .description = {{"sequential", true}},
          .operations =
              [](const int&) {
                return Json::array({1, 10, -3});
              },
          .update_with_result = [](int& count, const Json& update) -> Json {
            return count += update["operation"].get<int>();
          },
          .merge_three_way = [](int& count, const int& other, const int& ancestor) { count += other - ancestor; }};
}

// The sum is right only if each merge gets an ancestor with exactly the updates that both sides know.
TEST(ReconcileApplications, AThreeWayCounterPassesAfterCrissCrossMerges) {
  const Result result = check(three_way_counter(), {.seed = 1, .histories = 200, .replicas = 5});
  EXPECT_TRUE(result) << result.text;
  EXPECT_THAT(result.text, testing::ContainsRegex("\\([1-9][0-9,]* criss-cross\\)"));
}

TEST(ReconcileApplications, AThreeWayMergeMustYieldTheSideThatHasChanged) {
  Adapter<int> adapter = three_way_counter();
  adapter.description = Json::object();
  adapter.merge_three_way = [](int& count, const int& other, const int&) { count = std::max(count, other); };
  const Result result = check(adapter, kFewHistories);
  EXPECT_THAT(findings_in(result), testing::Contains("laws: violation of identity"));
  EXPECT_THAT(result.text, HasSubstr("-3 is done at r1, and returns -3"));
}

TEST(ReconcileAncestry, TheAncestorsOfACrissCrossMergeAreMergedOnce) {
  Ancestry graph;
  const size_t root = graph.add("o", {0}), a = graph.add("a", {root}), b = graph.add("b", {root});
  const size_t ab = graph.add("ab", {a, b}), ba = graph.add("ba", {b, a});
  EXPECT_THAT(graph.latest_common(a, b), ElementsAre(root));
  EXPECT_THAT(graph.latest_common(ab, a), ElementsAre(a));
  EXPECT_THAT(graph.latest_common(ab, ba), ElementsAre(a, b));
  const auto merge = [](const auto& one, const auto& other, const auto& ancestor) { return one + other + ancestor; };
  const size_t joined = graph.joined({a, b}, merge);
  EXPECT_EQ(graph.state_of(joined), "abo");
  EXPECT_EQ(graph.joined({a, b}, merge), joined);
}

struct Seats {
  size_t capacity = 0;
  std::set<std::string> taken = {};
};

Adapter<Seats> seats_adapter(const char* settings) {
  return {.kind = "laws",
          .update =
              [](Seats& seats, const Json& update) {
                if (seats.taken.size() == seats.capacity) throw Refused();
                seats.taken.insert(update["operation"].get<std::string>());
              },
          .merge = [](Seats& seats, const Seats& other) { seats.taken.insert(other.taken.begin(), other.taken.end()); },
          .read = [](const Seats& seats) -> Json { return seats.taken; },
          .description = {{"settings", Json::parse(settings)}},
          .operations =
              [](const Seats&) {
                return Json::array({"ann", "bob"});
              },
          .invariants = {{"all fit", [](const Seats& seats) { return seats.taken.size() <= seats.capacity; }}},
          .configure = [](Seats& seats, const Json& setting) { seats.capacity = setting["capacity"]; }};
}

TEST(ReconcileApplications, AFindingKeepsTheSettingThatShowsIt) {
  const Adapter<Seats> large = seats_adapter(R"([{"capacity":100}])");
  EXPECT_TRUE(reconciles(large, kFewHistories));
  const Result result = check(seats_adapter(R"([{"capacity":100},{"capacity":1},{"capacity":50}])"), kFewHistories);
  ASSERT_THAT(findings_in(result), ElementsAre(R"(laws: invariant "all fit" broken by a merge)"));
  EXPECT_THAT(result.text, HasSubstr(R"(setting: {"capacity":1})"));
  EXPECT_EQ(findings_in(check(large, {.replay = result.findings[0].history})), findings_in(result));
}

TEST(ReconcileApplications, FunctionsThatDoNotFitTogetherAreRefused) {
  const auto refusal = [](const auto& change) {
    Adapter<int> adapter = three_way_counter();
    change(adapter);
    const Result result = check(adapter, kFewHistories);
    return result.status == Result::Status::kRefused ? result.text : "";
  };
  EXPECT_THAT(refusal([](auto& a) { a.merge = [](int&, const int&) {}; }), HasSubstr("either `merge` or"));
  EXPECT_THAT(refusal([](auto& a) { a.update = [](int&, const Json&) {}; }), HasSubstr("either `update` or"));
  EXPECT_THAT(refusal([](auto& a) { a.description["three_way"] = false; }), HasSubstr("`merge_three_way` for"));
  EXPECT_THAT(refusal([](auto& a) { a.configure = [](int&, const Json&) {}; }), HasSubstr("both `configure` and"));
  EXPECT_THAT(refusal([](auto& a) { a.kind = "counter"; }), HasSubstr("needs the kind laws"));
}

}  // namespace
}  // namespace harness::reconcile
