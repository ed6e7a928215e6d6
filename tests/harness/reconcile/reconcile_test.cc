// Unit tests of the reconcile search. reconcile_test.py tests the whole command with real programs.
#include <gtest/gtest.h>
#include <sched.h>

#include <future>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/edit_model.h"
#include "harness/reconcile/replay/replay.h"
#include "harness/reconcile/replay/story.h"
#include "harness/reconcile/search/causes.h"
#include "harness/reconcile/search/patterns.h"
#include "harness/reconcile/search/search.h"
#include "harness/reconcile/search/shrink.h"
#include "harness/reconcile_command/reconcilers.h"

namespace harness::reconcile {
namespace {

using Do = Step::Do;

Coverage covered(const Rules& rules, const Drawing& drawing = {.histories = 200}) {
  const Report found = search(*make_node_reconciler(), rules, drawing);
  for (const Finding& finding : found.findings) ADD_FAILURE() << story_of(finding.smallest);
  EXPECT_EQ(found.tried, drawing.histories);
  return found.coverage;
}

TEST(ReconcileCoverage, EveryReplicaMakesAFairShareOfTheUpdates) {
  for (const int replicas : {2, 3, 7}) {
    const Coverage coverage =
        covered({.kind = "counter", .replicas = replicas, .local = true, .limits = {.max_updates = 10}},
                {.histories = 200, .large = false});
    ASSERT_EQ(coverage.updates.at(replicas), 0);
    const auto [fewest, most] = std::minmax_element(coverage.updates.begin(), coverage.updates.begin() + replicas);
    EXPECT_GT(*fewest, 1000 / replicas);
    EXPECT_LT(*most, *fewest * 3 / 2);
  }
}

TEST(ReconcileCoverage, HasConcurrencyCrashesDozensOfActorsAndLargeAmounts) {
  const Coverage coverage = covered({.kind = "counter", .local = true});
  EXPECT_GT(coverage.concurrent_pairs, 2000);
  EXPECT_GT(coverage.merges, 500);
  EXPECT_GT(coverage.crashes, 50);
  EXPECT_GE(coverage.most_actors, 24);
  EXPECT_LT(coverage.amounts.value().first, -(int64_t{1} << 32));
  EXPECT_GT(coverage.amounts.value().second, int64_t{1} << 32);
}

TEST(ReconcileCoverage, HasEqualValuesAndRemovals) {
  EXPECT_GT(covered({.kind = "values"}).equal_writes, 50);
  EXPECT_GT(covered({.kind = "cart"}).removals, 150);
}

TEST(ReconcileCoverage, HasHundredsOfItemsAndUpdatesAndAwkwardNames) {
  const Coverage coverage = covered({.kind = "cart"}, {.histories = 1000});
  EXPECT_GT(coverage.most_items, 512);
  EXPECT_GT(coverage.most_updates, 256);
  EXPECT_GT(coverage.awkward_names, 400);
}

TEST(ReconcileCoverage, SmallAndLargeHistoriesGetEqualWork) {
  Mixture mixture({.kind = "counter"}, {});
  size_t work[2] = {};
  for (int i = 0; i < 10'000; ++i) {
    const HistoryId id = mixture.next();
    const size_t cost = id.large ? 5000 : 50;
    mixture.finish(id, cost);
    work[id.large] += cost;
  }
  EXPECT_NEAR(work[0], work[1], 5000);
}

TEST(ReconcileCoverage, AReplicaReturnsAfterHundredsOfUpdates) {
  int longest = 0;
  for (int index = 0; index < 12; ++index) {
    std::array<int, 3> missed = {};
    for (const Step& step : draw_history({.kind = "counter", .local = true}, {}, {index, true})) {
      for (int& each : missed) each += step.updates() ? step.count : 0;
      if (step.updates()) missed.at(step.replica) -= step.count;
      if (step.what == Do::kMerge) longest = std::max(longest, std::exchange(missed.at(step.replica), 0));
    }
  }
  EXPECT_GT(longest, 400);
}

TEST(ReconcileCoverage, EveryHistoryFitsInAFile) {
  const Rules rules{.kind = "list", .local = true, .features = {.live = true}};
  for (int index = 0; index < 300; ++index) {
    int updates = 0;
    for (const Step& step : draw_history(rules, {}, {index, true})) updates += step.updates() ? step.count : 0;
    EXPECT_LE(updates, 900);
  }
}

TEST(ReconcileCoverage, EveryPatternIsUsedBySomeKind) {
  const Features all{.live = true, .sync = true, .undo = true, .collect = true};
  PatternUse use;
  for (const char* kind : {"document", "text", "tree", "lww-map"}) {
    for (int index = 0; index < 150; ++index)
      draw_history({.kind = kind, .deltas = Deltas::kAny, .features = all}, {}, {index, index == 0}, &use);
  }
  for (size_t i = 0; i < patterns().size(); ++i) EXPECT_GT(use.histories.at(i), 0) << patterns()[i].name;
}

TEST(ReconcileCoverage, DeltasComeInTheOrderThatTheRulesAllow) {
  const Coverage any = covered({.kind = "cart", .deltas = Deltas::kAny});
  EXPECT_GT(any.deltas_out_of_order, 100);
  EXPECT_GT(any.deltas_repeated, 20);
  const Coverage causal = covered({.kind = "cart", .deltas = Deltas::kCausal});
  EXPECT_GT(causal.deltas, 500);
  EXPECT_EQ(causal.deltas_out_of_order + causal.deltas_repeated, 0);
}

TEST(ReconcileCoverage, LeavesOutWhatIsNotAskedFor) {
  const Coverage coverage = covered({.kind = "cart"}, {.histories = 100, .removals = false, .crashes = false});
  EXPECT_EQ(coverage.removals + coverage.crashes + coverage.deltas, 0);
  EXPECT_EQ(coverage.most_actors, 3);
}

// Two updates are concurrent if neither was known to the replica that made the other.
TEST(ReconcileCoverage, CountsConcurrentPairs) {
  Coverage coverage;
  replay(*make_node_reconciler(), {.kind = "counter", .local = true},
         {{Do::kUpdate, 0}, {Do::kUpdate, 1}, {Do::kMerge, 2, 0}, {Do::kUpdate, 2}, {Do::kUpdate, 2}}, &coverage);
  EXPECT_EQ(coverage.concurrent_pairs, 3);
}

// A faulty merge implementation: merge(a, b) just returns b. Its other operations are the same as the node's.
class Overwriter : public Reconciler {
 public:
  Json describe() override { return nullptr; }
  std::expected<Answer, NoAnswer> ask(const Request& request) override {
    if (request.op == "merge") return Answer{.state = std::string(request.argument)};
    return node_->ask(request);
  }
  void begin_history() override { node_->begin_history(); }

 private:
  std::unique_ptr<Reconciler> node_ = make_node_reconciler();
};

TEST(ReconcileReplay, TellsTheHistoryAndWhatWasExpected) {
  Overwriter overwriter;
  const Outcome outcome =
      replay(overwriter, {.kind = "cart"},
             {{Do::kUpdate, 0}, {Do::kMerge, 1, 0}, {Do::kRead, 0}, {Do::kRemove, 0}, {Do::kMerge, 0, 1}});
  EXPECT_EQ(story_of(outcome),
            "milk is added at r1 with tag r1:1\n"
            "r2 merges what r1 holds\n"
            "a client is shown by r1: {milk (r1:1)}\n"
            "milk with tags r1:1 is removed at r1\n"
            "r1 merges what r2 holds\n"
            "then r1 must show {}, but it shows {milk (r1:1)}\n");
}

TEST(ReconcileReplay, TellsWhatAnAuthorHadBeenShown) {
  Overwriter overwriter;
  const Outcome outcome =
      replay(overwriter, {.kind = "values"},
             {{Do::kUpdate, 0}, {Do::kRead, 0}, {Do::kMerge, 1, 0}, {Do::kUpdate, 0}, {Do::kMerge, 0, 1}});
  EXPECT_EQ(story_of(outcome),
            "v1 is written at r1; its author had been shown nothing\n"
            "a client is shown by r1: {v1}\n"
            "r2 merges what r1 holds\n"
            "v2 is written at r1; its author had been shown {v1}\n"
            "r1 merges what r2 holds\n"
            "then r1 must show {v2}, but it shows {v1}\n");
}

TEST(ReconcileSearch, OnlyStepsThatReachTheFailingReplicaAreItsCauses) {
  Overwriter overwriter;
  const Outcome failed =
      replay(overwriter, {.kind = "counter", .replicas = 4, .local = true, .deltas = Deltas::kCausal},
             {{.what = Do::kUpdate, .replica = 2, .number = 1},
              {.what = Do::kUpdate, .replica = 2, .number = 2},
              {.what = Do::kDeliver, .replica = 1, .source = 1, .number = 3},
              {.what = Do::kMerge, .replica = 3, .other = 1, .number = 4},
              {.what = Do::kUpdate, .replica = 0, .number = 5},
              {.what = Do::kMerge, .replica = 0, .other = 1, .number = 6}});
  ASSERT_TRUE(failed.failure);
  const auto numbers_after = [&failed](const auto& drop, int without) {
    std::vector<Step> steps = steps_of(failed);
    std::erase_if(steps, [without](const Step& step) { return step.number == without; });
    drop(failed, steps);
    std::vector<int> numbers(steps.size());
    std::ranges::transform(steps, numbers.begin(), &Step::number);
    return numbers;
  };
  EXPECT_EQ(numbers_after(drop_unreachable, 0), (std::vector{1, 3, 5, 6}));
  EXPECT_EQ(numbers_after(drop_idle_exchanges, 0), (std::vector{1, 2, 3, 4, 5, 6}));
  EXPECT_EQ(numbers_after(drop_idle_exchanges, 1), (std::vector{2, 5, 6}));
}

TEST(ReconcileDocument, DivergenceIsNamedAfterTheSortOfPartThatDiffers) {
  const auto model = make_document_model({.kind = "document"});
  const auto place = [&model](const char* one, const char* other) {
    return model->place_of_difference({}, Json::parse(one), Json::parse(other));
  };
  EXPECT_EQ(place(R"({"a":1})", R"({"a":[1]})"), "the entries of a map");
  EXPECT_EQ(place(R"({"a":1})", R"({"b":1})"), "the entries of a map");
  EXPECT_EQ(place(R"({"a":{"b":[1,2]}})", R"({"a":{"b":[2,1]}})"), "the order of a list");
  EXPECT_EQ(place(R"({"a":[1,2]})", R"({"a":[1]})"), "the elements of a list");
  EXPECT_EQ(place(R"({"a":[1,"xy"]})", R"({"a":[1,"yx"]})"), "the order of a text");
  EXPECT_EQ(place(R"({"a":"xy"})", R"({"a":"x"})"), "the characters of a text");
  EXPECT_EQ(place(R"({"a":{"b":[]}})", "{}"), "empty containers");
}

TEST(ReconcileModels, DivergenceOfMapsAndRegistersIsNamedAfterTheConflict) {
  const auto write = [](const char* value, Updates saw) {
    return Update{{{"op", "write"}, {"path", {"a"}}, {"value", value}}, saw, {}};
  };
  const Update first = write("v1", 0), rival = write("v2", 0), next = write("v3", 1);
  const auto place = [&](const char* kind, const char* other) {
    return make_model({.kind = kind})
        ->place_of_difference({{0, &first, false}, {1, &rival, true}, {2, &next, true}}, {{"a", "v1"}},
                              Json::parse(other));
  };
  EXPECT_EQ(place("lww-map", R"({"a":"v2"})"), "the winner of concurrent writes");
  EXPECT_EQ(place("lww-map", R"({"a":"v3"})"), "the winner of successive writes");
  EXPECT_EQ(place("lww-map", "{}"), "the winner of a write and a delete");
  EXPECT_EQ(place("map:register", R"({"a":"v2"})"), "the winner of concurrent writes");
  EXPECT_EQ(place("map:register", "{}"), "the keys of a map");
}

TEST(ReconcileModels, DivergenceOfTreesIsNamedAfterWhatDiffers) {
  const auto model = make_tree_model({.kind = "tree"});
  Json flat = model->empty();
  for (const int node : {1, 2})
    dynamic_cast<EditModel&>(*model).perform({{"op", "add"}, {"node", node}}, "r1", {}, flat);
  EXPECT_EQ(model->place_of_difference({}, flat, Json::parse(R"({"root":["n1"],"n1":["n2"]})")),
            "the parent of a node");
  EXPECT_EQ(model->place_of_difference({}, flat, Json::parse(R"({"root":["n1"]})")), "the nodes of a tree");
}

TEST(ReconcileModels, DivergenceOfAnyValueIsNamedAfterFieldsButNotAfterData) {
  const auto place = [](const char* initial, const char* one, const char* other) {
    return place_in_any_value(Json::parse(initial), Json::parse(one), Json::parse(other));
  };
  EXPECT_EQ(place("0", "1", "2"), "");
  EXPECT_EQ(place("{}", R"({"milk":1})", R"({"milk":2})"), "");
  EXPECT_EQ(place(R"(["",0])", R"(["ann",1])", R"(["ann",2])"), "the value at /1");
  EXPECT_EQ(place(R"({"a":{}})", R"({"a":{"milk":[1,2]}})", R"({"a":{"milk":[2,1]}})"), "the order of a list at /a");
  EXPECT_EQ(place("[]", "[1]", "[2]"), "the elements of a list");
}

TEST(ReconcileSearch, ShrinksADeliveryToAMerge) {
  Overwriter overwriter;
  const Rules rules{.kind = "counter", .local = true, .deltas = Deltas::kCausal};
  const Outcome failed = replay(overwriter, rules,
                                {{.what = Do::kUpdate, .number = 1},
                                 {.what = Do::kDeliver, .replica = 1, .source = 1, .number = 2},
                                 {.what = Do::kMerge, .replica = 1, .other = 2, .number = 3}});
  const auto is_at_step_3 = [](const Failure& failure) {
    return failure.origins.size() == 1 && failure.origins[0].step == 3;
  };
  ASSERT_TRUE(is_at_step_3(failed.failure.value()));
  const Outcome smallest = shrink(overwriter, rules, failed, is_at_step_3, [] { return false; });
  EXPECT_EQ(smallest.steps.at(1).step.what, Do::kMerge) << story_of(smallest);
}

TEST(ReconcileSearch, ShrinksToTheFirstReplicasAndTheSimplestOperation) {
  Overwriter overwriter;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    EXPECT_EQ(story_of(search(overwriter, {.kind = "cart"}, {.histories = 1, .seed = seed}, {.max_failures = 1})
                           .findings.at(0)
                           .smallest),
              "milk is added at r1 with tag r1:1\n"
              "then merge(r1, r2) must show {milk (r1:1)}, but it shows {}\n");
  }
}

TEST(ReconcileSearch, ShrinksAwkwardNamesAndSeriesAwayIfTheFailureDoesNotNeedThem) {
  Overwriter overwriter;
  const Rules rules{.kind = "cart"};
  for (int index = 50; index < 130; ++index) {
    Outcome failed = replay(overwriter, rules, draw_history(rules, {.removals = false, .crashes = false}, {index}));
    if (!failed.failure) continue;
    const Outcome smallest = shrink(
        overwriter, rules, std::move(failed), [](const Failure&) { return true; }, [] { return false; });
    EXPECT_TRUE(story_of(smallest).starts_with("milk is added at r")) << story_of(smallest);
    EXPECT_LE(smallest.steps.size(), 2) << story_of(smallest);
    EXPECT_EQ(smallest.steps[0].step.count, 1);
  }
}

TEST(ReconcileText, AStarStandsForAnyText) {
  for (const char* pattern : {"abcab", "*", "ab*", "*ab", "a*c*b", "ab**ab", "*c*"})
    EXPECT_TRUE(fits_pattern(pattern, "abcab")) << pattern;
  for (const char* pattern : {"", "abc", "abca*cab", "*c", "b*", "*c*c*", "a?cab"})
    EXPECT_FALSE(fits_pattern(pattern, "abcab")) << pattern;
}

TEST(ReconcileText, ASignatureLacksWhatDiffersBetweenFailures) {
  EXPECT_EQ(stable_words("/src/set.cc:17: KeyError at 0x7f00: 'milk' isn't there."),
            "set.cc:: KeyError at _ isn't there");
}

TEST(ReconcileLimits, WhatIsWrongWithThemIsSaid) {
  const auto error_of = [](const char* json) { return parse_limits(Json::parse(json)).error(); };
  EXPECT_EQ(error_of(R"({"max_items":-1})"), "the limit \"max_items\" must be an integer of at least 1");
  EXPECT_EQ(error_of(R"({"min_length":5,"max_length":4})"), "the limit \"min_length\" is 5, but must be at most 4");
  EXPECT_EQ(error_of(R"({"alphabet":"aa"})"),
            "the limit \"alphabet\" must be a string of two or more characters, all different");
  EXPECT_EQ(error_of(R"({"alphabet":"01","max_length":1,"reserved":["0","1"]})"),
            "no item name satisfies these limits");
}

TEST(ReconcileFile, EveryDrawnHistoryComesBackAsItWas) {
  const auto node = make_node_reconciler();
  for (const char* kind : {"values", "cart", "lww-register", "laws"}) {
    const bool local = kind_named(kind).value()->contexts == KindInfo::Contexts::kNever;
    const Rules rules{.kind = kind, .local = local, .deltas = Deltas::kAny};
    for (int index = 0; index < 130; index += 7) {
      const Outcome drawn = replay(*node, rules, draw_history(rules, {}, {index, index % 63 == 7}));
      const auto read = parse_history(to_file({rules, steps_of(drawn)}));
      ASSERT_TRUE(read) << read.error();
      EXPECT_EQ(story_of(replay_exactly(*node, *read)), story_of(drawn));
    }
  }
}

std::string file_with(const std::string& steps) {
  return R"({"format":"reconcile-history","version":1,"kind":"cart","replicas":2,"local":true,"steps":[)" + steps +
         "]}";
}

TEST(ReconcileFile, WhatIsWrongWithItIsSaid) {
  EXPECT_EQ(parse_history("[]").error(), "this is not a history saved by harness fuzz reconcile");
  EXPECT_TRUE(parse_history("{\"format\":").error().starts_with("parse error at line 1"));
  EXPECT_EQ(parse_history(std::string(100'000, '[')).error(), "the JSON is nested more than 1010 levels deep");
  EXPECT_EQ(parse_history(R"({"format":"reconcile-history","version":7,"steps":[]})").error(),
            "the file has format version 7, but this program supports only versions 1 to 6");
  EXPECT_EQ(parse_history(
                file_with(R"({"do":"update","at":1,"operation":1,"count":900},{"do":"update","at":1,"operation":1})"))
                .error(),
            "step 2: a history may have at most 900 updates");
  EXPECT_EQ(parse_history(file_with(R"({"do":"merge","at":1,"from":3})")).error(),
            "step 1: \"from\" must be a number from 1 to 2");
  EXPECT_EQ(parse_history(file_with(R"({"do":"persist","at":1},{"do":"update","at":1})")).error(),
            "step 2: \"operation\" is missing");
}

TEST(ReconcileFile, KeepsItsLimitsAndIsReadInEveryVersion) {
  const History limited{{.kind = "cart", .limits = {.max_items = 7, .alphabet = "xy", .reserved = {"x"}}}, {}};
  Json file = Json::parse(to_file(limited));
  EXPECT_EQ(file["version"], 6);
  for (int version = 2; version <= 6; ++version) {
    file["version"] = version;
    EXPECT_EQ(parse_history(file.dump()).value().rules.limits, limited.rules.limits);
  }
}

TEST(ReconcileFile, AStepThatIsNotPossibleIsNotReplacedByAnother) {
  for (const char* step : {R"({"do":"remove","at":1,"operation":{"op":"remove","item":"milk"}})",
                           R"({"do":"update","at":1,"operation":{"op":"add","item":7}})"}) {
    const Outcome outcome = replay_exactly(*make_node_reconciler(), parse_history(file_with(step)).value());
    EXPECT_EQ(outcome.failure.value().cause, Failure::Cause::kImpossible);
  }
}

TEST(ReconcileProgram, OneThatCannotBeStartedIsNamed) {
  EXPECT_EQ(make_program_reconciler({"/nowhere/merge"}).error(),
            "cannot start /nowhere/merge: No such file or directory");
}

// The request is too large for the pipe, so writing it blocks until the program reads.
TEST(ReconcileProgram, OneThatDoesNotReadTimesOut) {
  const auto program = make_program_reconciler({"sleep", "100"}, {.timeout = std::chrono::milliseconds(100)});
  ASSERT_TRUE(program);
  EXPECT_TRUE((*program)->ask({.op = "read", .kind = "counter", .state = std::string(1 << 20, '1')}).error().timed_out);
}

// Eight programs share one processor. Each needs 0.15 s of it, so its answer takes twice the timeout.
TEST(ReconcileProgram, OneThatWaitsForAProcessorDoesNotTimeOut) {
  const std::vector<std::string> argv{
      "taskset",
      "-c",
      std::to_string(sched_getcpu()),
      "sh",
      "-c",
      R"(until read -r stat </proc/$$/stat; set -- $stat; [ $((${14} + ${15})) -ge 15 ]; do :; done; echo {})"};
  const auto answers = [&argv] {
    const auto program = make_program_reconciler(argv, {.timeout = std::chrono::milliseconds(600), .describes = false});
    return program.value()->ask({.op = "read", .kind = "counter"}).has_value();
  };
  std::vector<std::future<bool>> all(8);
  for (auto& each : all) each = std::async(std::launch::async, answers);
  for (auto& each : all) EXPECT_TRUE(each.get());
}

}  // namespace
}  // namespace harness::reconcile
