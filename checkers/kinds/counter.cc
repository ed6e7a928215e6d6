// Counters: clients add amounts to a key, and read its sum.
#include <fmt/format.h>

#include "checkers/kinds/shared.h"
#include "checkers/quorum_reads/quorum_reads.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct Increment : Semantics {
  Access access(const Operation&) const override { return Access::kIncrement; }
  Words name(const Operation& write) const override { return fmt::format("{:+}", write.argument().integer()); }
};

void define_counter_promises(const TestInfo&, const PromiseLimits& limits, Promises& promises) {
  const std::string once = promises.identified ? "once" : "once (or once per attempt, if the client retried)";
  promises.counter_total = {"counter", Promise::Status::kPromised,
                            promises.finals_complete
                                ? "the final value is the sum of all acknowledged increments and any subset of the "
                                  "indeterminate ones, each counted " +
                                      once + (promises.mended ? "; all nodes return that value" : "") + limits.of_writes
                                : "the final value is the sum of a subset of the increments, each counted " + once +
                                      ". It may miss acknowledged ones: " + limits.lag};
  promises.counter_bounds = {"counter", Promise::Status::kPromised,
                             "no read exceeds the sum of the increments that had started when it returned"};
}

void adapt_counter_promises(const TestInfo& test, const PromiseLimits& limits, Promises& promises) {
  promises.one_object = {
      "counter", status_of_one_object(test),
      "a read includes every increment that an earlier read included: the store promises to be linearizable" +
          limits.of_writes};
}

std::vector<Promise> counter_promises(const TestInfo&, const Promises& promises, const PromiseLimits&) {
  std::vector<Promise> rows = {promises.counter_total, promises.counter_bounds};
  if (promises.one_object.status == Promise::Status::kPromised) rows.push_back(promises.one_object);
  return rows;
}

// A set has the same operations, but its reads return lists.
std::optional<Recognition> recognise_counter(const Samples& samples) {
  if (!samples.has_only({"add", "read"}) || !samples.asked("add").is_int() || !samples.answered("read").is_int())
    return std::nullopt;
  const Recognition found{Recognition::kValues, "counter"};
  return asks_for_something(samples.asked("read"))
             ? with_unexpected_argument(found, "; pass --checker counter to ignore it")
             : found;
}

constexpr ValueForm kAmount = {"a 64-bit integer", [](const Value& value) { return value.is_int(); }};
constexpr ValueForm kSum = {kAmount.words, is_int_or_null};

}  // namespace

KindRules counter() {
  return {.name = "counter",
          .describe = describe_as<Increment, Op::kAdd>,
          .checkers = {"counter", "convergence", "quorum-reads", "quiet-writes"},
          .check_stale_reads = judge_counter_reads,
          .promises = counter_promises,
          .define_promises = define_counter_promises,
          .adapt_promises = adapt_counter_promises,
          .recognise = recognise_counter,
          .imported = {{.name = "counter",
                        .checkers = {"counter"},
                        .first_value = FirstValue::kAddedTo,
                        .holds = Holds::kWithoutFaults,
                        .quorum_reads = true}},
          .readers = {"counter"},
          .shapes = {{" add ", kAmount, kUnread}, {" read ", kAnything, kSum}},
          .replicated = true};
}

}  // namespace checkers::kinds
