// A removal counts if it has surely found its target. The rules are the same for a member of a set and a register.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

class SureRemovals : public testing::TestWithParam<std::string> {
 protected:
  SureRemovals() {
    TestInfo& test = s_.history.test;
    if (!is_set()) test.drawn_by = "register-delete";
    test.guarantees = Guarantees{};
    test.convergence_limit = std::chrono::seconds(2);
  }

  static bool is_set() { return GetParam() == "set"; }
  static Value shown(bool there) { return !there ? List{} : List{is_set() ? Value(Map{{"member", "a"}}) : Value("a")}; }
  void put_in() {
    s_.invoke(0, is_set() ? "add" : "write", "k", is_set() ? Value(Map{{"member", "a"}, {"tag", "a"}}) : "a",
              through("n1"))
        .ok(0);
  }
  Scenario& begin_removal(int64_t process = 0) {
    return s_.invoke(process, is_set() ? "remove" : "delete", "k", is_set() ? Value(Map{{"member", "a"}}) : Value(),
                     through("n2"));
  }
  void read(bool there) { s_.invoke(1, "read", "k", {}, through("n3")).ok(1, shown(there)); }
  void settle() { s_.wait(std::chrono::seconds(4)); }

  // What becomes of a final read that shows the target.
  std::string if_it_is_back() {
    Scenario back = s_, gone = s_;
    const std::string checker = is_set() ? "set" : "deletions";
    const bool is_violation =
        check(back.final_read(2, "k", "n1", shown(true)).history, checker).verdict == Verdict::kInvalid;
    const Result otherwise = check(gone.final_read(2, "k", "n1", shown(false)).history, checker);
    const bool is_counted = std::ranges::count(otherwise.gaps, Gap::kUnsureRemovals, &Untested::gap) > 0;
    EXPECT_NE(otherwise.verdict, Verdict::kInvalid);
    EXPECT_NE(is_violation, is_counted);
    return is_violation ? "invalid" : "not tested";
  }

  Scenario s_ = foreign_run(GetParam());
};

TEST_P(SureRemovals, OneSoonAfterTheWriteMayMissUnlessReadsAreFresh) {
  put_in();
  begin_removal().ok(0);
  EXPECT_EQ(if_it_is_back(), "not tested");
  s_.history.test.guarantees = {.order = Guarantees::Order::kReadAfterWrite};
  EXPECT_EQ(if_it_is_back(), "invalid");
}

TEST_P(SureRemovals, OneFindsAWriteThatHasSettled) {
  put_in();
  settle();
  begin_removal().ok(0);
  EXPECT_EQ(if_it_is_back(), "invalid");
}

TEST_P(SureRemovals, OneDuringAFaultMayMissUnlessItsAnswerSaysOtherwise) {
  put_in();
  settle();
  s_.fault("start-partition", Map{});
  begin_removal().ok(0);
  EXPECT_EQ(if_it_is_back(), "not tested");
  s_.history.events.back().fields.set("found", true);
  EXPECT_EQ(if_it_is_back(), "invalid");
}

TEST_P(SureRemovals, OnlyASettledReadIsACheckpoint) {
  put_in();
  begin_removal().ok(0);
  read(false);
  EXPECT_EQ(if_it_is_back(), "not tested");
  settle();
  read(false);
  EXPECT_EQ(if_it_is_back(), "invalid");
}

TEST_P(SureRemovals, AnUnansweredOneMayBeLostAfterItWasRead) {
  put_in();
  begin_removal().ok(0);
  begin_removal(5).info(5);
  settle();
  read(false);
  EXPECT_EQ(if_it_is_back(), "not tested");
}

TEST_P(SureRemovals, WhatACheckpointShowsAsGoneIsNotReadEvenForAWhile) {
  put_in();
  begin_removal().ok(0);
  settle();
  read(false);
  read(true);
  EXPECT_EQ(finding_of(s_, is_set() ? "quorum-reads" : "deletions"), is_set() ? "stale read" : "deleted value");
}

INSTANTIATE_TEST_SUITE_P(Of, SureRemovals, testing::Values("set", "register"));

}  // namespace
}  // namespace checkers
