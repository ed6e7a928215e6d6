// The checker `sessions`. It counts the violations of each of the four session guarantees, and explains the first few.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <span>

#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/sessions/checks.h"
#include "checkers/sessions/session_guarantees.h"
#include "checkers/sessions/session_history.h"

namespace checkers {
namespace {

class Sessions {
 public:
  explicit Sessions(const CheckerInput& input)
      : input_(input),
        imported_(input.history.test.workload.empty()),
        history_(input),
        result_(result_of(
            "sessions",
            imported_ ? "every session has read your writes, monotonic reads, monotonic writes and writes follow reads"
                      : input.promises.sessions.text)) {}

  Result check();

 private:
  Witness witness(const SessionFlaw& flaw) const;
  const Operation& step(uint32_t number) const { return *history_.steps[number].operation; }
  const Operation& write(uint32_t number) const { return *history_.writes[number].operation; }
  Text why_older(const SessionFlaw& flaw) const;
  const Operation* first_to_show(uint32_t number) const;

  const CheckerInput& input_;
  // True if the history was imported. The user then chose this checker explicitly, so every violation makes the result
  // invalid.
  const bool imported_;
  const SessionHistory history_;
  Result result_;
};

// Returns a text that explains why the read returned something older than the write that it missed. The text calls the
// read B and the missed write A.
Text Sessions::why_older(const SessionFlaw& flaw) const {
  const SessionStep& read = history_.steps[flaw.read];
  if (read.write == kInitialWrite) return "{B} returned the initial state, as if nothing had been written";
  int64_t latest = history_.writes[read.write].happened;
  for (uint32_t k = 0; k < read.more_count; ++k)
    latest = std::max(latest, history_.writes[history_.siblings[read.more + k]].happened);
  return Text("{} {B} found is older than {A}: it was written no later than {}, and {A} began at {}",
              read.more_count == 0 ? "the value that" : "each value that", moment(latest),
              moment(write(flaw.write).invoked));
}

// Returns the earliest read (by time of return) that saw the write `number`, or null.
const Operation* Sessions::first_to_show(uint32_t number) const {
  for (const SessionStep& read : history_.steps) {
    if (read.is_write) continue;
    const auto more = std::span(history_.siblings).subspan(read.more, read.more_count);
    if (read.write == number || std::find(more.begin(), more.end(), number) != more.end()) return read.operation;
  }
  return nullptr;
}

Witness Sessions::witness(const SessionFlaw& flaw) const {
  const Operation &read = step(flaw.read), &known = step(flaw.known_by), &missed = write(flaw.write);
  for (const uint32_t number : {flaw.through, flaw.write}) {
    if (number == kInitialWrite || !began_after(write(number), read)) continue;
    // The supposedly missed write began only after the read returned. The session can know of such a write only if some
    // read returned its value before it was written. That is the real error, so report it instead of the session
    // guarantee.
    if (const Operation* early = first_to_show(number); early != nullptr && began_after(write(number), *early))
      return seen_too_early(Anomaly::kValueFromFuture, *early, "a value", write(number));
  }
  const int64_t process = read.invocation->process;
  const Anomaly anomaly = anomaly_named(kGuarantees[static_cast<size_t>(flaw.guarantee)]);
  if (flaw.read_before != kInitialWrite)
    return prove(anomaly, {&step(flaw.read_before), &known, &read},
                 Text("Process {} ran {A}, {B} and {C} in that order.\n{B} showed that {A}'s value had been "
                      "overwritten, yet {C} shows {A}'s value again.",
                      process));
  if (flaw.guarantee == Guarantee::kReadYourWrites)
    return prove(anomaly, {&missed, &read},
                 Text("Process {} made the write {A} before the read {B}; yet {}.", process, why_older(flaw)));
  if (flaw.guarantee == Guarantee::kMonotonicReads)
    return prove(anomaly, {&missed, &read, &known},
                 Text("Process {} saw {A}'s value in {C} and then ran {B}; yet {}.", process, why_older(flaw)));
  const Operation& later = write(flaw.through);
  return prove(anomaly, {&missed, &read, &later, &known == &read ? nullptr : &known},
               Text("Process {} wrote {C} after it had {}.\nProcess {} saw {C}'s value in {}; yet {}.",
                    later.invocation->process,
                    flaw.guarantee == Guarantee::kWritesFollowReads ? "read {A}'s value" : "written {A}", process,
                    &known == &read ? "{B}" : "{D} and then ran {B}", why_older(flaw)),
               {.key = read.key()});
}

Result Sessions::check() {
  if (!history_.unfit.empty()) {
    result_.summary = history_.unfit;
    result_.doubt(history_.obstacle);
    return std::move(result_);
  }
  const SessionAnswer answer = find_session_flaws(history_, input_.options);
  const bool judge = imported_ || input_.promises.sessions.status == Promise::Status::kPromised;
  int64_t judged = 0, violations = 0;
  std::vector<std::string> found;
  for (size_t g = 0; g < kGuarantees.size(); ++g) {
    const std::string name(kGuarantees[g]);
    result_.evidence.push_back({"reads judged by " + name, answer.judged[g]});
    result_.details.set(name, answer.violations[g]);
    judged += answer.judged[g];
    violations += answer.violations[g];
    // Only the first two guarantees are about what a client itself has seen.
    if (g == static_cast<size_t>(Guarantee::kMonotonicReads))
      result_.frequencies[Family::kSession] = {violations, judged};
    if (answer.violations[g] > 0)
      found.push_back(
          fmt::format(fmt::runtime(judge ? "{0} violated \"{1}\" ({2} checked)"
                                         : "{0} violated \"{1}\", which is not promised here ({2} checked)"),
                      count(answer.violations[g], "read"), name, answer.judged[g]));
  }
  result_.conclude({"reads that a guarantee applied to", judged});
  if (!judge && !history_.steps.empty()) result_.verdict = Verdict::kReported;
  result_.summary =
      judged == 0 ? "nothing to check: no session read a key that it had written or read before"
      : violations > 0
          ? join(found, "; ")
          : fmt::format("{} in {} kept all session guarantees",
                        count(static_cast<int64_t>(history_.steps.size() - history_.writes.size()), "read"),
                        count(history_.sessions, "session"));
  if (!judge || violations == 0) return std::move(result_);
  Findings findings;
  for (const SessionFlaw& flaw : answer.flaws) findings.add([&] { return witness(flaw); });
  const int64_t told = findings.count();
  assert(0 < told && told <= violations);
  findings.move_into(result_);
  result_.violations += violations - told;
  return std::move(result_);
}

}  // namespace

Result check_sessions(const CheckerInput& input) { return Sessions(input).check(); }

}  // namespace checkers
