// Compares the bounds that the checker computes for a counter with brute force, which tries every subset of the adds
// that may have counted.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <set>

#include "checkers/operations.h"
#include "tests/checkers/counter/brute_sums.h"
#include "tests/checkers/draws.h"
#include "tests/checkers/scenario.h"
#include "tests/generators.h"

namespace checkers {
namespace {

constexpr int64_t kCounterProcesses = 4;

Scenario random_counter(Choices choices) {
  Scenario s("counter", "strict");
  int64_t fresh = kCounterProcesses;
  std::vector<int64_t> processes = {0, 1, 2, 3};
  int adds = 0;
  while (choices.more()) {
    int64_t& process = processes[choices.below(kCounterProcesses)];
    if (!s.is_open(process)) {
      if (choices.below(2) == 0 || adds >= 10) {
        s.invoke(process, "read", "k");
      } else {
        const auto delta = static_cast<int64_t>(choices.below(9)) - 3;
        s.invoke(process, "add", "k", Value(delta == 0 ? 1 : delta));
        ++adds;
      }
      continue;
    }
    const uint32_t end = choices.below(6);
    if (s.open(process).f == "read") {
      s.ok(process, Value(static_cast<int64_t>(choices.below(40)) - 10));
    } else if (!s.ends_badly(process, end, fresh)) {
      s.ok(process);
    }
  }
  return s;
}

bool is_within(const std::set<int64_t>& sums, int64_t value) {
  return *sums.begin() <= value && value <= *sums.rbegin();
}

// Reads of such a counter are judged by exact sums, and not by bounds. 1 and 4 are the powers of four that are drawn.
bool is_traceable(const Operations& operations) {
  std::set<int64_t> unused = {1, 4};
  for (const Operation& add : operations.all()) {
    if (add.f() == "add" && unused.erase(std::abs(add.argument().integer())) == 0) return false;
  }
  return true;
}

RC_GTEST_PROP(CounterReads, AreStaleExactlyIfNoSubsetOfTheOpenIncrementsExplainsThem, ()) {
  const Scenario s = random_counter(Choices(*draws()));
  const Operations operations(s.history);
  const bool traceable = is_traceable(operations);
  int64_t stale = 0, impossible = 0;
  for (const Operation& read : operations.all()) {
    if (read.f() != "read" || !read.ok()) continue;
    const int64_t value = read.result().integer();
    const BruteSums sums = brute_sums(read, operations);
    if (!is_within(sums.attempted, value)) continue;  // the checker `counter` reports such impossible values
    if (!traceable) {
      stale += !is_within(sums.fresh, value);
    } else if (sums.attempted.contains(value)) {
      stale += !sums.fresh.contains(value);
    } else {
      ++impossible;  // it may be stale too, if it counts one update twice and lacks another
    }
  }
  if (impossible > 0) RC_ASSERT(check(s.history, "counter").violations > 0);
  const int64_t reported = check(s.history, "quorum-reads").violations;
  RC_ASSERT(reported >= stale);
  RC_ASSERT(reported <= stale + impossible);
}

RC_GTEST_PROP(CounterFinals, AreRejectedExactlyIfNoSubsetOfTheIndeterminateIncrementsAddsUp, ()) {
  Scenario s = random_counter(Choices(*draws()));
  const auto value = *generators::in_range<int64_t>(-12, 30);
  s.final_read(1'000, "k", "n1", Value(value));
  const Operations operations(s.history);
  const bool possible = brute_sums(operations.all().back(), operations).fresh.contains(value);
  // The checker judges earlier reads too. Mark those reads as failed, so that only the final read is compared with
  // brute force.
  History last = s.history;
  for (Event& event : last.events) {
    if (event.f == "read" && event.process != 1'000 && event.type == EventType::kOk) event.type = EventType::kFail;
  }
  RC_ASSERT((check(last, "counter").violations == 0) == possible);
}

}  // namespace
}  // namespace checkers
