// The exemptions are sound, and the workloads leave evidence in spite of them. RC_PARAMS can set another seed, and more
// cases: RC_PARAMS="seed=7 max_success=100000".
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <cstdlib>
#include <iostream>

#include "checkers/history_file.h"
#include "checkers/verdict.h"
#include "tests/checkers/weak/weak_run.h"
#include "tests/generators.h"

namespace weak {
namespace {

using checkers::Guarantees;
using checkers::Verdict;

// Without RC_PARAMS, every run of the tests has the same cases.
void for_all(int cases, const std::function<void(workloads::Random&)>& property) {
  rc::detail::TestParams parameters = rc::detail::configuration().testParams;
  if (std::getenv("RC_PARAMS") == nullptr) {
    parameters.seed = 1;
    parameters.maxSuccess = cases;
  }
  const auto from_a_seed = [&property] {
    workloads::Random random(*rc::gen::noShrink(generators::any_bits<uint64_t>()));
    property(random);
  };
  const rc::detail::TestResult result = rc::detail::checkTestable(from_a_seed, rc::detail::TestMetadata(), parameters);
  rc::detail::printResultMessage(result, std::cout);
  std::cout << '\n';
  EXPECT_TRUE(result.is<rc::detail::SuccessResult>());
}

void demand_no_violation(const checkers::History& history, const checkers::Judgement& judgement) {
  for (const checkers::Result& result : judgement.results) {
    if (result.verdict != Verdict::kInvalid) continue;
    RC_FAIL(result.checker + ": " + result.witnesses.front().explanation + "\n" + to_line(history.test));
  }
}

struct PlantedBug {
  const char* name;
  Bug bug;
  bool (*shows_in)(const Design&);  // true if the bug breaks what this design declares
};
void PrintTo(const PlantedBug& planted, std::ostream* out) { *out << planted.name; }

bool has_items(const Design& design) { return design.has_items(); }
// A register's deletion through a node that holds no copy may get too low a version.
bool removes(const Design& design) {
  return design.removes() &&
         (design.has_items() || design.resolution != Resolution::kVersions || design.copies == design.nodes);
}
// It takes a replica that is cut off while others remove something. A declared merge or logical clocks allow what
// follows.
bool removes_surely_during_faults(const Design& design) {
  const bool can_leave_one_out = design.copies > (design.quorums ? 2 : 1);
  const bool keeps_all = design.resolution == Resolution::kKeepAll;
  const bool is_sure = design.tells_found || design.has_fresh_reads() || (keeps_all && design.workload != "set");
  return design.removes() && can_leave_one_out && is_sure &&
         (keeps_all || (design.deletes && design.resolution != Resolution::kVersions));
}
bool any_design(const Design& /*design*/) { return true; }
// A register's writer that holds no copy may lose every write but the first.
bool orders_by_versions(const Design& design) {
  return design.resolution == Resolution::kVersions && (design.has_items() || design.copies == design.nodes);
}

const PlantedBug kBugs[] = {
    {"AdditionReplacesAll", Bug::kAdditionReplacesAll, has_items},
    {"RemovalEmpties", Bug::kRemovalEmpties, has_items},
    {"RemovalIgnored", Bug::kRemovalIgnored, removes},
    {"RemovalsNotLogged", Bug::kRemovalsNotLogged, removes},
    {"PurgesTombstones", Bug::kPurgesTombstones, removes_surely_during_faults},
    {"VersionsComparedAsText", Bug::kVersionsComparedAsText, orders_by_versions},
    {"OwnVersionsOnly", Bug::kOwnVersionsOnly, [](const Design& d) { return orders_by_versions(d) && d.nodes > 1; }},
    {"ClockBeyondItsError", Bug::kClockBeyondItsError,
     [](const Design& d) { return d.resolution == Resolution::kWallClock && !d.has_items() && d.nodes > 1; }},
    {"NoSync", Bug::kNoSync, any_design},
    {"DropsSomeWrites", Bug::kDropsSomeWrites, any_design},
    {"CountsTwice", Bug::kCountsTwice, [](const Design& d) { return d.workload == "counter"; }},
    {"CacheOutlivesSettleTime", Bug::kCacheOutlivesSettleTime, [](const Design& d) { return d.caches; }},
    {"ReadsOneReplica", Bug::kReadsOneReplica, [](const Design& d) { return d.has_fresh_reads() && d.copies > 2; }},
};

Design design_with(const PlantedBug& planted, workloads::Random& random) {
  Design design = random_design(random);
  while (!planted.shows_in(design)) design = random_design(random);
  design.bug = planted.bug;
  return design;
}

TEST(WeakStores, SLOW_ACorrectOneIsNeverInvalidAndSeldomUnknown) {
  int runs = 0, unknown = 0;
  std::set<std::string> allowed;
  for_all(3000, [&](workloads::Random& random) {
    const Design design = random_design(random);
    const checkers::History history = run(design, random.next());
    const checkers::Judgement judgement = judge(history);
    demand_no_violation(history, judgement);
    ++runs;
    unknown += judgement.verdict == Verdict::kUnknown;
    for (const checkers::Result& result : judgement.results) {
      if (result.verdict == Verdict::kUnknown) RC_TAG(result.checker + " is unknown");
      for (const checkers::Exemption& each : result.exemptions) allowed.insert(each.witness.anomaly);
    }
  });
  EXPECT_LT(unknown, runs / 10);
  EXPECT_EQ(allowed, (std::set<std::string>{"deleted value", "lost addition", "lost write", "returned item",
                                            "stale read", "unchecked write"}));
}

// Each takes one step towards a weaker declaration.
constexpr void (*kWeakenings[])(checkers::TestInfo&) = {
    [](checkers::TestInfo& test) { test.guarantees->order = Guarantees::Order::kEventual; },
    [](checkers::TestInfo& test) { test.convergence_limit *= 2; },
    [](checkers::TestInfo& test) { test.guarantees->clock_error = std::chrono::seconds(2); },
    [](checkers::TestInfo& test) { test.guarantees->survives_power_loss = false; },
    [](checkers::TestInfo& test) { test.guarantees->copies = 1; },
    [](checkers::TestInfo& test) {
      Guarantees& declared = *test.guarantees;
      if (test.workload == "cart" || test.workload == "set") {
        declared.merge = declared.merge == Guarantees().merge ? "union" : "last-write-wins";
      } else if (!test.has("contexts")) {
        declared.logical_clocks = std::exchange(declared.last_write_wins, true);
      }
    },
};

// Stores that keep their declaration would pass anyway. So these have a bug, or have declared too much.
TEST(WeakStores, SLOW_AWeakerDeclarationIsNeverWorse) {
  for_all(500, [](workloads::Random& random) {
    const bool is_faulty = random.chance(50);
    const Design design =
        is_faulty ? design_with(kBugs[random.below(std::size(kBugs))], random) : random_design(random);
    checkers::History history = run(design, random.next());
    if (!is_faulty) history.test.guarantees = {.order = Guarantees::Order::kReadAfterWrite, .survives_lost_disks = 0};
    bool has_passed = false;
    for (size_t step = 0; step < std::size(kWeakenings); ++step) {
      history.test.promises = derive_promises(history.test);
      const checkers::Judgement judgement = judge(history);
      if (has_passed) demand_no_violation(history, judgement);
      has_passed = judgement.verdict != Verdict::kInvalid;
      kWeakenings[random.below(std::size(kWeakenings))](history.test);
    }
  });
}

class Planted : public testing::TestWithParam<PlantedBug> {};

TEST_P(Planted, IsFoundInEveryDesignByAShortSearch) {
  for_all(40, [](workloads::Random& random) {
    const Design design = design_with(GetParam(), random);
    int runs = 1;
    for (; judge(run(design, random.next())).verdict != Verdict::kInvalid; ++runs) RC_ASSERT(runs < 100);
    RC_CLASSIFY(runs == 1, "by the first run");
  });
}
INSTANTIATE_TEST_SUITE_P(WeakStores, Planted, testing::ValuesIn(kBugs));

}  // namespace
}  // namespace weak
