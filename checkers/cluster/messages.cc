#include "checkers/cluster/messages.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/collections/checks.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

// The longest acceptable delay in the harness's delivery of messages. A longer delay adds latency and causes retries,
// so the measured latencies and message counts are unreliable.
constexpr Nanos kTooLateToMeasure = std::chrono::milliseconds(100);

}  // namespace

bool has_counted_messages(const CheckerInput& input) {
  return input.operations.last_record(kMessagesRecord) != nullptr;
}

Result check_messages(const CheckerInput& input) {
  Result result = result_of("messages", "messages per operation and stable latencies stay within the required limits");
  const Event* record = input.operations.last_record(kMessagesRecord);
  const std::vector<Operation>& all = input.operations.all();
  // Do not count Kafka-style offset commits as operations. Maelstrom treats a commit as part of the poll before it.
  const int64_t operations =
      std::count_if(all.begin(), all.end(), [](const Operation& each) { return !each.is(Op::kCommit); });
  if (record == nullptr || operations == 0) {
    result.summary =
        record == nullptr ? "the history does not record how many messages were sent" : "no operation was sent";
    return result;
  }
  const Value& counted = record->value;
  const int64_t servers = counted[kServerMessages].integer(), clients = counted[kClientMessages].integer();
  const double per_operation = static_cast<double>(servers) / static_cast<double>(operations);
  result.evidence = {
      {"operations", operations}, {"messages between servers", servers}, {"messages of clients", clients}};
  result.details.set("servers_msgs_per_op", per_operation);
  result.details.set("all_msgs_per_op", static_cast<double>(servers + clients) / static_cast<double>(operations));
  result.summary = fmt::format("the servers sent each other {:.2f} messages per client operation", per_operation);
  const bool sampled = std::any_of(
      all.begin(), all.end(), [](const Operation& each) { return each.is(Op::kRead) && each.ok() && !each.final(); });
  const Value stable = collection_of(input.history.test) == Collection::kSet && sampled
                           ? check_set_full(input).details["stable_after_ns"]
                           : Value();
  if (!stable.is_null()) {
    result.details.set("stable_latencies_ns", stable);
    result.summary += fmt::format("; time until a new element is visible to all reads: median {}, max {}",
                                  duration(Nanos(stable["p50"].integer())), duration(Nanos(stable["max"].integer())));
  }

  const auto in_ms = [&stable](const char* quantile) {
    return stable.is_null() ? Value() : Value(stable[quantile].number() / 1e6);
  };
  const struct {
    std::string_view field;
    Value figure;  // the measured figure, or null if it could not be measured
    Anomaly anomaly;
    const char *words, *unit;
  } limits[] = {
      {kMostMessagesPerOperation, per_operation, Anomaly::kTooManyMessages,
       "number of messages between servers per operation", ""},
      {kMostMedianLatency, in_ms("p50"), Anomaly::kTooSlow, "median stable latency", " ms"},
      {kMostLatency, in_ms("max"), Anomaly::kTooSlow, "largest stable latency", " ms"},
  };
  result.verdict = Verdict::kReported;
  Findings findings;
  for (const auto& limit : limits) {
    const Value& most = counted[limit.field];
    if (most.is_null()) continue;
    const bool exceeded = !limit.figure.is_null() && limit.figure.number() > most.number();
    if (limit.figure.is_null() || (exceeded && input.history.lateness > kTooLateToMeasure)) {
      exceeded ? result.doubt(Unknown::kBusyMachine, kAdviceForBusyMachine) : result.doubt();
      result.summary += fmt::format("; the {} could not be measured", limit.words);
      if (exceeded)
        result.summary += " on a machine so busy that messages were " + duration(input.history.lateness) + " late";
    } else if (exceeded) {
      result.summary += fmt::format("; the {} is above the limit of {:g}{}", limit.words, most.number(), limit.unit);
      findings.add([&] {
        return prove(limit.anomaly, {},
                     fmt::format("The {0} is {1:.2f}{3}, but the limit is {2:g}{3}.", limit.words,
                                 limit.figure.number(), most.number(), limit.unit),
                     {.events = {record->index}});
      });
    } else if (result.verdict == Verdict::kReported) {
      result.conclude({"operations", operations});
    }
  }
  findings.move_into(result);
  return result;
}

}  // namespace checkers
