// The checkers `causal` (CC) and `causal-convergent` (CCv). causal_order.h finds the flaws; this file explains them.
#include <fmt/format.h>

#include <cassert>

#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/sessions/causal_order.h"
#include "checkers/sessions/checks.h"
#include "checkers/sessions/session_history.h"

namespace checkers {
namespace {

using Pattern = CausalFlaw::Pattern;

class Causal {
 public:
  Causal(const CheckerInput& input, std::string name, bool convergent)
      : convergent_(convergent),
        input_(input),
        history_(input),
        result_(result_of(std::move(name),
                          convergent ? "every session sees causes before effects, and all sessions agree on one order "
                                       "of concurrent writes"
                                     : "every session sees causes before effects: its own writes, the writes it has "
                                       "read, and everything that preceded those")) {}

  Result check();

 private:
  void report_thin_air();
  void report(const CausalFlaw& flaw);
  Witness cyclic_co(const CausalFlaw& flaw) const;
  Witness not_latest(const CausalFlaw& flaw) const;
  Witness cyclic_cf(const CausalFlaw& flaw) const;
  const Operation& operation(uint32_t step) const { return *history_.steps[step].operation; }
  Text why_before(uint32_t from, uint32_t to, const Text& a, const Text& b,
                  std::vector<const Operation*>& mentioned) const;

  const bool convergent_;
  const CheckerInput& input_;
  const SessionHistory history_;
  Result result_;
  Findings findings_;
};

// Returns a sentence such as "A happened before B, because process 2's read … read what A wrote, and process 2 then did
// B".
Text Causal::why_before(uint32_t from, uint32_t to, const Text& a, const Text& b,
                        std::vector<const Operation*>& mentioned) const {
  const std::vector<uint32_t> chain = causal_chain(history_, from, to);
  const auto process = [&](uint32_t step) { return operation(step).invocation->process; };
  if (chain.size() == 2) {
    if (history_.steps[from].session == history_.steps[to].session)
      return Text("{} happened before {}, because process {} did {} after {}", a, b, process(from), b, a);
    return Text("{} happened before {}, because {} read what {} wrote", a, b, b, a);
  }
  std::vector<Text> links;
  constexpr size_t kTold = 4;
  for (size_t i = 1; i + 1 < chain.size(); ++i) {
    if (links.size() == kTold) {
      links.push_back(Text("so on over {} further steps", chain.size() - 2 - kTold));
      break;
    }
    const bool same = history_.steps[chain[i]].session == history_.steps[chain[i - 1]].session;
    mentioned.push_back(&operation(chain[i]));
    links.push_back(Text("{} {}", with_outcome(operation(chain[i])),
                         same ? Text("followed in process {}", process(chain[i])) : "read what was written there"));
  }
  const bool same = history_.steps[to].session == history_.steps[chain[chain.size() - 2]].session;
  return Text("{} happened before {}, because after {} {}, and {} {}", a, b, a, joined(links, ", then "), b,
              same ? "followed there" : "read that");
}

Witness Causal::cyclic_co(const CausalFlaw& flaw) const {
  std::vector<Cited> cited;
  Text links;
  constexpr size_t kTold = 6;
  for (size_t i = 0; i < flaw.steps.size() && i < kTold; ++i) cited.emplace_back(&operation(flaw.steps[i]));
  for (size_t i = 0; i + 1 < cited.size(); i += 2) {
    const bool last = i + 2 >= flaw.steps.size();
    const Text next = last ? "{A}" : i + 2 < cited.size() ? letter(i + 2) : "a further such read";
    links += Text("{}{} read what {} wrote, and {} came after {} in its session", i == 0 ? "" : "; ", letter(i),
                  letter(i + 1), letter(i + 1), next);
  }
  return prove(Anomaly::kCyclicCO, cited,
               links + ": that is a cycle, in which each would have happened before itself.");
}

Witness Causal::not_latest(const CausalFlaw& flaw) const {
  const bool initial = flaw.pattern == Pattern::kWriteCOInitRead;
  const uint32_t write = flaw.steps[initial ? 0 : 1], read = flaw.steps.back();
  std::vector<const Operation*> operations;
  for (const uint32_t step : flaw.steps) operations.push_back(&operation(step));
  if (initial) {
    const Text why = why_before(write, read, "{A}", "{B}", operations);
    return prove(Anomaly::kWriteCOInitRead, {&operation(write), &operation(read)},
                 Text("{}; yet {B} shows the value from before any write.", why), {.also = operations});
  }
  const Text first = why_before(flaw.steps[0], write, "{A}", "{B}", operations);
  const Text second = why_before(write, read, "{B}", "{C}", operations);
  return prove(Anomaly::kWriteCORead, {&operation(flaw.steps[0]), &operation(write), &operation(read)},
               Text("{}.\nAnd {}; yet {C} shows {A}'s value, which {B} had replaced.", first, second),
               {.also = operations});
}

Witness Causal::cyclic_cf(const CausalFlaw& flaw) const {
  std::vector<const Operation*> operations;
  std::vector<Cited> cited;
  Text links;
  constexpr size_t kTold = 4;
  for (size_t i = 0; i < flaw.steps.size() && i < kTold; ++i) cited.emplace_back(&operation(flaw.steps[i]));
  const size_t told = cited.size();
  for (size_t i = 0; i < told; ++i) {
    const Text next = i + 1 == flaw.steps.size() ? "{A}" : i + 1 < told ? letter(i + 1) : "the next";
    links += i == 0 ? "" : "; ";
    if (flaw.reads[i] == CausalFlaw::kNoStep) {
      const uint32_t to = flaw.steps[(i + 1) % flaw.steps.size()];
      links += why_before(flaw.steps[i], to, letter(i), next, operations);
      continue;
    }
    const Operation& read = operation(flaw.reads[i]);
    operations.push_back(&read);
    links += Text("{} must come before {}, because {} had seen {}, yet showed {}'s value", letter(i), next,
                  with_outcome(read), letter(i), next);
  }
  return prove(Anomaly::kCyclicCF, cited, links + ": no order of these writes is consistent with all reads.",
               {.also = operations});
}

void Causal::report(const CausalFlaw& flaw) {
  findings_.add([&] {
    switch (flaw.pattern) {
      case Pattern::kCyclicCO:
        return cyclic_co(flaw);
      case Pattern::kCyclicCF:
        return cyclic_cf(flaw);
      default:
        return not_latest(flaw);
    }
  });
}

void Causal::report_thin_air() {
  for (const ThinAir& thin : history_.thin_air) {
    findings_.add([&] {
      if (thin.failed == nullptr)
        return prove(Anomaly::kThinAir, {thin.read}, Text("{A} shows {}, which nobody wrote.", thin.value));
      return prove(Anomaly::kThinAir, {thin.failed, thin.read},
                   "{A} failed and must have no effect, yet {B} shows its value.");
    });
  }
}

Result Causal::check() {
  if (!history_.unfit.empty() || !history_.siblings.empty()) {
    result_.summary = history_.unfit.empty()
                          ? "reads return several siblings, but this checker handles only single-value registers"
                          : history_.unfit;
    result_.doubt(history_.obstacle);
    return std::move(result_);
  }
  const CausalAnswer answer = find_causal_flaws(history_, convergent_, input_.options);
  report_thin_air();
  for (const CausalFlaw& flaw : answer.flaws) report(flaw);
  const auto thin = static_cast<int64_t>(history_.thin_air.size());
  result_.evidence = {{"reads judged", answer.reads},
                      {"writes", static_cast<int64_t>(history_.writes.size())},
                      {"sessions", history_.sessions}};
  const std::pair<const char*, int64_t> patterns[] = {{"ThinAir", thin},
                                                      {"CyclicCO", answer.cyclic_co},
                                                      {"WriteCOInitRead", answer.init_reads},
                                                      {"WriteCORead", answer.co_reads},
                                                      {"CyclicCF", answer.cyclic_cf}};
  int64_t all = 0;
  std::vector<std::string> found;
  for (const auto& [name, count] : patterns) {
    if (count > 0) found.push_back(fmt::format("{} {}", count, name));
    all += count;
    if (convergent_ || std::string_view(name) != "CyclicCF") result_.details.set(name, count);
  }
  result_.conclude({"reads that could have missed a write", history_.writes.empty() ? 0 : answer.reads});
  if (answer.stopped) result_.doubt(answer.out_of_memory ? Unknown::kBudget : Unknown::kInterrupted);
  result_.summary = answer.reads + thin == 0 ? "no read succeeded"
                    : all > 0                ? "causal anomalies: " + join(found)
                    : answer.out_of_memory ? fmt::format("the check is incomplete: it needs more than {} MiB of memory",
                                                         input_.options.memory_budget_bytes >> 20)
                    : answer.stopped       ? "the check was stopped before it was complete"
                                     : fmt::format("{} of {} checked, no causal anomaly", count(answer.reads, "read"),
                                                   count(history_.sessions, "session"));
  if (thin > 0 && !input_.options.initial && input_.history.test.workload.empty())
    result_.summary += "; if keys had an initial value, pass it with --initial";
  const int64_t told = findings_.count();
  assert(told <= all);
  findings_.move_into(result_);
  result_.violations += all - told;  // also count the violations for which no explanation was written
  return std::move(result_);
}

}  // namespace

Result check_causal(const CheckerInput& input) { return Causal(input, "causal", false).check(); }
Result check_causal_convergent(const CheckerInput& input) { return Causal(input, "causal-convergent", true).check(); }

}  // namespace checkers
