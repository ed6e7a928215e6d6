// The checker `stats`. It reports counts and latencies per kind of operation. If some kind of operation never
// succeeded, the verdict is unknown, because that kind was not tested. This holds for imported histories too.
//
// In Jepsen, the verdict in that case is invalid. This checker follows Jepsen only if the history is imported and the
// user selects the checker by name.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/base/spelling.h"
#include "checkers/cluster/checks.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/semantics/register_writes.h"

namespace checkers {
namespace {

struct OutcomeCounts {
  int64_t ok = 0, fail = 0, info = 0;
  int64_t refused = 0;  // those that are ok, and whose answer says that their condition did not hold
  bool is_cas = false;
  std::vector<int64_t> latencies;  // the latencies of the ok operations, in nanoseconds
  uint32_t first = 0;              // the position of the first operation that is counted here

  int64_t all() const { return ok + fail + info; }
};

// Jepsen records a compare-and-set whose condition was false as failed. Others call it ok, with such an answer.
bool answers_no(const Operation& write) {
  const Value& answer = write.result();
  const bool shows_held = answer.map().size() == 1 && answer.map()[0].first == "held";
  return answer != write.argument() && (answer == Value(false) || answer == Value(0) || shows_held);
}

// In Jepsen's test of Kafka, `crash` tells a client to crash. It never completes.
bool never_succeeded(const std::string& f, const OutcomeCounts& counts) {
  return counts.ok == counts.refused && f != "crash";
}

Value to_value(OutcomeCounts& counts) {
  Value out;
  out.set("count", counts.all());
  out.set("ok", counts.ok);
  out.set("fail", counts.fail);
  out.set("info", counts.info);
  out.set("latency_ns", quantiles(counts.latencies));
  return out;
}

// If nothing succeeded in an imported history, add_advice() says more.
std::string advice_on_untested_kind(const CheckerInput& input, int64_t ok) {
  if (!input.history.test.workload.empty())
    return "look in the report for why one kind of operation never succeeded; if it was rarely tried, raise "
           "--time-limit";
  if (ok == 0) return "";
  return "record a history in which every kind of operation succeeds at least once, or name a checker with "
         "--checker to check only what did succeed";
}

}  // namespace

Result check_stats(const CheckerInput& input) {
  std::map<std::string, OutcomeCounts> by_f;
  int64_t ok = 0, refused_cas = 0, mismatches = 0, of_ageing = 0;
  std::vector<OutcomeCounts*> by_number;
  const bool all_seen = input.sweep.each("stats", [&](uint32_t position, const Operation& operation) {
    if (is_of_ageing(*operation.invocation)) {
      ++of_ageing;
      return true;
    }
    if (operation.name_number >= by_number.size()) by_number.resize(operation.name_number + 1);
    OutcomeCounts*& known = by_number[operation.name_number];
    if (known == nullptr) {
      known = &by_f[operation.f()];
      known->first = position;
      // Only the user's own model knows what the answers that it gets mean.
      known->is_cas = key_value_verb(operation.f()) == KeyValueVerb::kCas && !input.options.step_model;
    }
    OutcomeCounts& counts = *known;
    // Count the recorded type, not Operation::outcome, which treats an unanswered read as failed.
    const EventType type = operation.completion != nullptr ? operation.completion->type : EventType::kInfo;
    if (type == EventType::kOk) {
      ++ok;
      ++counts.ok;
      counts.refused += counts.is_cas && answers_no(operation);
      counts.latencies.push_back((operation.end() - operation.start()).count());
    } else {
      ++(type == EventType::kFail ? counts.fail : counts.info);
      refused_cas += operation.is(Op::kCas) && operation.field("refused").boolean();
      mismatches += is_mismatch(operation);
    }
    return true;
  });
  Result result = result_of("stats", "reports operation counts and latencies; this does not affect the verdict");
  const auto all = static_cast<int64_t>(input.sweep.size()) - of_ageing;
  result.verdict = ok > 0 ? Verdict::kReported : Verdict::kUnknown;
  result.evidence = {{"operations", all}, {"ok", ok}};
  result.frequencies[Family::kAvailability] = {all - ok, all};
  result.summary =
      ok > 0 ? fmt::format("{}, {} ok", count(all, "operation"), percent(ok, all)) : "no operation succeeded";
  const auto& named = input.options.only;
  const bool asked =
      input.history.test.workload.empty() && std::find(named.begin(), named.end(), "stats") != named.end();
  Findings findings;
  std::string never;
  for (auto& [f, counts] : by_f) {
    if (never_succeeded(f, counts)) {
      never += fmt::format("no {0} succeeded, so that kind of operation was not tested; ", f);
      if (asked && counts.ok == 0 && ok > 0 && all_seen)
        findings.add([&input, &name = f, &seen = counts] {
          const Operation& first = input.sweep.at(seen.first);
          return prove(Anomaly::kNeverSucceeded, {},
                       Text("None of {} succeeded.\nThe first of them: {}.", count(seen.all(), name + " operation"),
                            with_outcome(first)),
                       {.also = {&first}});
        });
    }
    const Value& latency = result.details.set(f, to_value(counts))["latency_ns"];
    if (counts.ok > 0) {
      result.summary += fmt::format("; latency of {}: p50 {}, p99 {}", f, duration(Nanos(latency["p50"].integer())),
                                    duration(Nanos(latency["p99"].integer())));
    }
  }
  // A client that reports mismatches has other reasons for its other failures. Maelstrom's error codes always say so.
  if (input.promises.store.is_external() && by_f.contains("cas") && mismatches == 0)
    result.leave_out(Gap::kFailedCas, input.history.test.has("standard-streams") ? refused_cas : by_f["cas"].fail);
  if (input.history.test.has(kNoFinalReads) && by_f.contains("txn"))
    result.leave_out(Gap::kDurabilityOfCommits, by_f["txn"].ok);
  if (ok > 0) result.summary.insert(0, never);
  if (!never.empty()) result.doubt(advice_on_untested_kind(input, ok));
  findings.move_into(result);
  return result;
}

}  // namespace checkers
