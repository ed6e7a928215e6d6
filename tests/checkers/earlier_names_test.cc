// Tests backward compatibility: programs that use the library's former names must still compile and link. So this file
// uses only the former names.
#include <gtest/gtest.h>

#include <sstream>
#include <vector>

#include "checkers/headway.h"
#include "checkers/history_file.h"
#include "checkers/judging.h"
#include "checkers/subject.h"
#include "checkers/trial.h"

namespace checkers {
namespace {

TEST(EarlierNames, HeadwayReportsProgress) {
  std::vector<size_t> reported;
  const Headway::Progress progress = [&reported](std::string_view, size_t done, size_t) { reported.push_back(done); };
  const Judging judging{.progress = progress};
  Headway headway(judging, "work", 10);
  EXPECT_TRUE(headway.advance(3));
  headway.tell(7);
  EXPECT_EQ(reported, (std::vector<size_t>{0, 3, 7}));
}

TEST(EarlierNames, OfMembersShowTheSameValues) {
  std::istringstream in(R"({"type":"invoke","process":0,"f":"generate","value":null})");
  const History history = read_history(in).value();
  const Trial trial(history, Judging{.quorums = Quorums{5, 3, 3}});
  const Judging& judging = trial.judging;
  const Terms& terms = trial.terms;
  const Subject& subject = trial.subject;
  EXPECT_EQ(Terms(settings_of(history, judging)).replicas, 5);
  EXPECT_EQ(terms.replicas, 5);
  EXPECT_EQ(subject.name, "unique-ids");
  EXPECT_EQ(subject_of(history).name, "unique-ids");
  EXPECT_EQ(subject_of(history, trial.operations.names(), {}).name, "unique-ids");
  Judgement judgement;
  judgement = judge(history, judging);
  EXPECT_EQ(judgement.subject.name, "unique-ids");
}

TEST(EarlierNames, TrialDeclaresTheCheckersThatProgramsCallDirectly) {
  std::istringstream in(R"({"type":"invoke","process":0,"f":"generate","value":null}
{"type":"ok","process":0,"f":"generate","value":7}
)");
  const auto history = read_history(in);
  ASSERT_TRUE(history);
  const Trial trial(*history);
  EXPECT_EQ(check_unique_ids(trial).verdict, Verdict::kValid);
  for (const auto check : {check_convergence,  check_cart,
                           check_set,          check_set_full,
                           check_strong_set,   check_queue,
                           check_total_queue,  check_echo,
                           check_bank,         check_counter,
                           check_siblings,     check_sessions,
                           check_causal,       check_causal_convergent,
                           check_quorum_reads, check_linearizable,
                           check_list_append,  check_rw_register,
                           check_regular,      check_safe,
                           check_staleness,    check_availability,
                           check_crashes,      check_logs,
                           check_clock,        check_stats}) {
    EXPECT_FALSE(check(trial).checker.empty());
  }
}

}  // namespace
}  // namespace checkers
