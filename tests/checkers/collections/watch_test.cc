// Compares the checker `watch` with brute force, and tests its rules for the end of a run.
#include "checkers/operations.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/collections/feeds.h"

namespace checkers {
namespace {

constexpr int64_t kMaxRevision = 5;

Value watch_request(int64_t from, int64_t until = 0) { return Map{{"from", from}, {"until", until}}; }

// A store that applies writes when they begin, and now and then gives a random answer.
History random_watches(Choices& choices) {
  Scenario s("watch");
  int64_t fresh = 10;
  std::vector<int64_t> processes = {0, 1, 2};
  std::vector<Value> changes;
  std::map<int64_t, int64_t> revisions;  // by process
  const auto blurred = [&](int64_t revision) { return choices.one_in(8) ? 1 + choices.below(kMaxRevision) : revision; };
  while (choices.more()) {
    int64_t& process = processes[choices.below(3)];
    if (!s.is_open(process) && (std::ssize(changes) == kMaxRevision - 1 || choices.one_in(2))) {
      s.invoke(process, "watch", "k", watch_request(1 + choices.below(3)));
    } else if (!s.is_open(process)) {
      changes.push_back(choices.one_in(2) ? Value() : Value("v" + std::to_string(changes.size())));
      revisions[process] = std::ssize(changes);
      s.invoke(process, changes.back().is_null() ? "delete" : "write", "k", changes.back());
    } else if (s.open(process).f == "watch") {
      List events;
      for (int64_t at = s.open(process).value["from"].integer(); at <= std::ssize(changes); ++at) {
        if (!choices.one_in(8)) events.emplace_back(List{blurred(at), changes[static_cast<size_t>(at - 1)]});
      }
      s.ok(process, Map{{"events", events}});
    } else if (!s.ends_badly(process, choices.one_in(3) ? 1 : choices.below(10), fresh)) {
      s.ok(process, Map{{"revision", blurred(revisions[process])}});
    }
  }
  return s.history;
}

TEST(Watches, AreInvalidExactlyIfNoSequenceOfChangesExplainsThem) {
  std::map<Verdict, int> verdicts;
  for_each_case(5'000, 70, [&](Choices& choices) {
    const History history = random_watches(choices);
    const Verdict verdict = check(history, "watch").verdict;
    ASSERT_EQ(verdict != Verdict::kInvalid, some_feed_explains(Operations(history).all()));
    ++verdicts[verdict];
  });
  EXPECT_GT(verdicts[Verdict::kValid], 0);
  EXPECT_GT(verdicts[Verdict::kInvalid], 0);
}

TEST(Watches, CannotDeliverTheSecondDeletionWhenOnlyOneHasBegun) {
  Scenario s("watch");
  s.invoke(0, "delete", "k")
      .invoke(1, "watch", "k", watch_request(2))
      .ok(1, Map{{"events", List(1, List{2, Value()})}});
  s.invoke(2, "delete", "k")
      .invoke(1, "watch", "k", watch_request(1))
      .ok(1, Map{{"events", List(1, List{1, Value()})}});
  EXPECT_EQ(check(s.history, "watch").verdict, Verdict::kInvalid);
}

TEST(Watches, ThatLagBehindDoNotHideARevisionThatGoesBack) {
  for (const int64_t revision : {3, 6}) {
    Scenario s("watch");
    s.invoke(0, "write", "k", "a").ok(0, Map{{"revision", 2}}).invoke(0, "write", "k", "b").ok(0, Map{{"revision", 5}});
    s.invoke(1, "watch", "k", watch_request(1)).ok(1, Map{{"events", List(1, List{2, "a"})}});
    s.invoke(0, "write", "k", "c").ok(0, Map{{"revision", revision}});
    EXPECT_EQ(check(s.history, "watch").verdict, revision < 5 ? Verdict::kInvalid : Verdict::kValid);
  }
}

// The key is written at revision 2, which a watch delivers, and deleted at revision 3.
Scenario written_and_deleted() {
  Scenario s("watch");
  s.invoke(0, "write", "k", "a").ok(0, Map{{"revision", 2}}).invoke(0, "delete", "k").ok(0, Map{{"revision", 3}});
  s.invoke(1, "watch", "k", watch_request(1, 3)).ok(1, Map{{"events", List(1, List{2, "a"})}});
  return s;
}

Verdict after_final_watch(Scenario& s, const char* node, const List& events, int64_t compacted = 0) {
  s.invoke(1, "watch", "k", watch_request(1, 3), Map{{"final", true}, {"node", node}});
  s.ok(1, Map{{"events", events}, {"compacted", compacted}});
  return check(s.history, "watch").verdict;
}

TEST(Watches, MustCatchUpAtTheLastAttemptThroughEachNode) {
  Scenario s = written_and_deleted();
  const List both = {List{2, "a"}, List{3, Value()}};
  EXPECT_EQ(check(s.history, "watch").verdict, Verdict::kValid);
  EXPECT_EQ(after_final_watch(s, "n1", {}), Verdict::kInvalid);
  EXPECT_EQ(after_final_watch(s, "n2", both), Verdict::kInvalid);
  EXPECT_EQ(after_final_watch(s, "n1", both), Verdict::kValid);
}

void compact(Scenario& s) {
  s.fault("begin", Map{{"fault", "compact"}}).fault("begin", Map{{"fault", "compact"}}, true);
}

TEST(Watches, AreNotValidIfNoCommandCanHaveCompactedWhatTheyLack) {
  Scenario late = written_and_deleted();
  EXPECT_EQ(after_final_watch(late, "n1", {}, 4), Verdict::kUnknown);
  compact(late);
  EXPECT_EQ(check(late.history, "watch").verdict, Verdict::kUnknown);

  Scenario early = written_and_deleted();
  compact(early);
  early.invoke(0, "write", "k", "b").ok(0, Map{{"revision", 5}});
  EXPECT_EQ(after_final_watch(early, "n1", {}, 5), Verdict::kValid);
  EXPECT_EQ(check(early.history, "watch").exemptions.at(0).count, 1);
  EXPECT_EQ(after_final_watch(early, "n2", {}, 6), Verdict::kUnknown);
}

TEST(Watches, MayLackOnlyWhatIsOlderThanTheCompaction) {
  Scenario s = written_and_deleted();
  compact(s);
  EXPECT_EQ(after_final_watch(s, "n1", {}, 4), Verdict::kValid);
  EXPECT_EQ(check(s.history, "watch").left_out.at(0).count, 2);
  EXPECT_EQ(after_final_watch(s, "n2", {}, 3), Verdict::kInvalid);
}

TEST(Watches, ThatFallShortOnABusyMachineProveNothing) {
  Scenario s = written_and_deleted();
  s.history.lateness = std::chrono::seconds(5);
  EXPECT_EQ(after_final_watch(s, "n1", {}), Verdict::kUnknown);
}

}  // namespace
}  // namespace checkers
