// Tests the library as its users see it.
#include <gmock/gmock.h>

#include "docs/examples/reconcile/set.h"
#include "harness/reconcile/gtest.h"

namespace harness::reconcile {
namespace {

using Status = Result::Status;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

const Options kQuick{.seed = 1, .histories = 150};

Adapter<Set> set_adapter() {
  return {.kind = "add-wins-set",
          .update =
              [](Set& set, const Json& update) {
                update["op"] == "add" ? set.add(update["item"], update["tag"]) : set.remove(update["item"]);
              },
          .merge = [](Set& set, const Set& other) { set.merge(other); },
          .read = [](const Set& set) -> Json { return set.items(); }};
}

// Its tags are the items, so a removal also undoes later additions. It throws if it is given "tea".
Adapter<Set> set_with_two_bugs() {
  Adapter<Set> adapter = set_adapter();
  adapter.update = [](Set& set, const Json& update) {
    if (update["item"] == "tea") throw std::runtime_error("no room for item 17");
    update["op"] == "add" ? set.add(update["item"], update["item"]) : set.remove(update["item"]);
  };
  return adapter;
}

std::vector<std::string> names_of(const Result& result) {
  std::vector<std::string> names;
  for (const Result::Found& each : result.findings) names.push_back(each.name);
  return names;
}

TEST(ReconcileLibrary, ACorrectSetPasses) { EXPECT_TRUE(reconciles(set_adapter(), kQuick)); }

TEST(ReconcileLibrary, EachSymptomIsOneShrunkFindingWithoutAdvice) {
  const Result result = check(set_with_two_bugs(), kQuick);
  EXPECT_EQ(result.status, Status::kInvalid);
  EXPECT_THAT(names_of(result), testing::IsSupersetOf({"add-wins-set: exception: no room for item",
                                                       "add-wins-set: missing value after an update"}));
  EXPECT_THAT(result.text,
              AllOf(HasSubstr("3.  milk is added at r1\n      shows {}\nthen r1 must show {milk}, but it shows {}"),
                    HasSubstr("throws: no room for item 17"), Not(HasSubstr("passes this history"))));
  EXPECT_THAT(reconciles(set_with_two_bugs(), kQuick).message(), HasSubstr("must show {milk}"));
}

TEST(ReconcileLibrary, KnownFindingsDoNotCount) {
  Options options = kQuick;
  options.known = {"*: missing value after *"};
  EXPECT_THAT(names_of(check(set_with_two_bugs(), options)),
              testing::ElementsAre("add-wins-set: exception: no room for item"));
  options.known.emplace_back("add-wins-set: exception: *");
  EXPECT_EQ(check(set_with_two_bugs(), options).status, Status::kValid);
}

TEST(ReconcileLibrary, KnownFindingsThatEndEveryHistoryLeaveNoVerdict) {
  Adapter<Set> adapter = set_adapter();
  adapter.merge = [](Set&, const Set&) { throw 1; };
  EXPECT_EQ(check(adapter, {.seed = 1, .histories = 50, .known = {"*: exception: *"}}).status, Status::kUnknown);
}

TEST(ReconcileLibrary, AFindingIsARegressionTest) {
  for (const Result::Found& found : check(set_with_two_bugs(), kQuick).findings) {
    EXPECT_THAT(names_of(check(set_with_two_bugs(), {.replay = found.history})), testing::ElementsAre(found.name));
    EXPECT_TRUE(reconciles(set_adapter(), {.replay = found.history}));
  }
}

TEST(ReconcileLibrary, ALimitThatExplainsAFailureIsNamed) {
  Adapter<Set> adapter = set_adapter();
  adapter.read = [](const Set& set) -> Json { return set.items().size() > 20 ? std::set<std::string>() : set.items(); };
  EXPECT_THAT(check(adapter, {.seed = 1, .first_only = true}).text,
              AllOf(HasSubstr("passes this history"), HasSubstr(R"({"max_items":20})")));
  adapter.description = {{"limits", {{"max_items", 20}}}};
  EXPECT_TRUE(reconciles(adapter, kQuick));
}

TEST(ReconcileLibrary, AFailureThatDoesNotRepeatSaysSo) {
  Adapter<Set> adapter = set_adapter();
  int reads = 0;
  adapter.read = [&reads](const Set& set) { return ++reads == 500 ? Json::array({"ghost"}) : Json(set.items()); };
  const Result result = check(adapter, kQuick);
  EXPECT_EQ(result.status, Status::kInvalid);
  EXPECT_THAT(result.text, HasSubstr("did not fail like this when it was replayed"));
}

// It has no default constructor, knows its actor, and its deltas have a type of their own.
struct OwnedCounter {
  using Entry = std::pair<std::string, std::pair<int, int64_t>>;  // an actor, its increments, and their sum

  explicit OwnedCounter(std::string owner) : actor(std::move(owner)) {}
  void apply(const Entry& entry) { sums[entry.first] = std::max(sums[entry.first], entry.second); }

  std::string actor;
  std::map<std::string, std::pair<int, int64_t>> sums;
};

Adapter<OwnedCounter, OwnedCounter::Entry> counter_adapter() {
  return {.kind = "counter",
          .merge =
              [](OwnedCounter& counter, const OwnedCounter& other) {
                for (const auto& entry : other.sums) counter.apply(entry);
              },
          .read = [](const OwnedCounter& counter) -> Json {
            int64_t total = 0;
            for (const auto& entry : counter.sums) total += entry.second.second;
            return total;
          },
          .description = {{"deltas", "any"}},
          .create = [](const std::string& actor) { return OwnedCounter(actor); },
          .update_with_delta =
              [](OwnedCounter& counter, const Json& update) {
                auto& own = counter.sums[counter.actor];
                own = {own.first + 1, own.second + update["amount"].get<int64_t>()};
                return OwnedCounter::Entry(counter.actor, own);
              },
          .apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) { counter.apply(entry); }};
}

TEST(ReconcileLibrary, ATypeMayKnowItsActorAndHaveDeltas) {
  auto adapter = counter_adapter();
  EXPECT_TRUE(reconciles(adapter, kQuick));
  adapter.apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) {
    counter.sums[entry.first] = entry.second;
  };
  EXPECT_THAT(names_of(check(adapter, kQuick)), testing::Contains("counter: wrong value after a delta"));
}

TEST(ReconcileLibrary, WhatIsWrongWithAnAdapterOrItsOptionsIsSaid) {
  const auto refusal = [](const auto& change, const Options& options = {}) {
    Adapter<Set> adapter = set_adapter();
    change(adapter);
    const Result result = check(adapter, options);
    return result.status == Status::kRefused ? result.text : "";
  };
  EXPECT_THAT(refusal([](auto& adapter) { adapter.read = nullptr; }), HasSubstr("needs `read`"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.merge = nullptr; }), HasSubstr("needs `merge`"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.kind = "set"; }), HasSubstr("there are values, cart"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.kind = "laws"; }), HasSubstr("needs `operations`"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.description["deltas"] = "any"; }), HasSubstr("for deltas"));
  EXPECT_THAT(refusal([](auto&) {}, {.replicas = 0}), HasSubstr("from 1 to 100, not 0"));
  EXPECT_THAT(refusal([](auto&) {}, {.replay = "[]"}), HasSubstr("this is not a history"));
}

// RapidCheck reads its variable once, so this needs a process of its own.
TEST(ReconcileLibraryDeathTest, RapidChecksParametersApply) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto run = [] {
    setenv("RC_PARAMS", "seed=7 max_success=3", 1);
    const std::string text = check(set_with_two_bugs()).text;
    const bool same = check(set_with_two_bugs(), {.seed = 7, .histories = 30}).findings.at(0).history ==
                      check(set_with_two_bugs()).findings.at(0).history;
    std::fputs(text.c_str(), stderr);
    std::_Exit(same && check(set_adapter()).histories == 30 ? 0 : 1);
  };
  EXPECT_EXIT(run(), testing::ExitedWithCode(0), "again: RC_PARAMS=seed=7\n");
}

}  // namespace
}  // namespace harness::reconcile
