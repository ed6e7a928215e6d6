#include "checkers/cluster/assertions.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/cluster/checks.h"
#include "checkers/cluster/disk_exits.h"
#include "checkers/cluster/signatures.h"
#include "checkers/common/looks.h"

namespace checkers {
namespace {

constexpr std::string_view kAssertionStates[] = {"awaited", "reached", "failed", "undecided"};

Witness witness_of_assertion(const Assertion& assertion, Nanos time) {
  const Text details = assertion.details.empty() ? Text() : Text("\nDetails: {}", assertion.details);
  Witness witness = prove(
      Anomaly::kFailedAssertion, {},
      Text("The assertion \"{}\" failed on {} at {}.{}", assertion.name, assertion.process, seconds(time), details),
      {.replicas = {assertion.process}});
  witness.signature = assertion.name;
  return witness;
}

}  // namespace

Value Assertion::to_value() const {
  return Map{{"name", name},
             {"state", kAssertionStates[static_cast<size_t>(state)]},
             {"process", process},
             {"details", details}};
}

Assertion Assertion::in(const Value& value) {
  const auto* found = std::ranges::find(kAssertionStates, value["state"].string());
  return {value["name"].string(), std::min(static_cast<State>(found - kAssertionStates), State::kUndecided),
          value["process"].string(), value["details"].string()};
}

std::string failed_assertion_in(const Event& event) {
  if (event.process != kNemesisProcess || event.f != kAssertionRecord) return "";
  const Assertion assertion = Assertion::in(event.value);
  return assertion.state == Assertion::State::kFailed
             ? fmt::format("{} fails the assertion \"{}\"", assertion.process, assertion.name)
             : "";
}

bool has_assertions(const CheckerInput& input) {
  return std::ranges::count(input.operations.faults(), kAssertionRecord, &Event::f) > 0;
}

Result check_assertions(const CheckerInput& input) {
  using enum Assertion::State;
  Result result = result_of("assertions", "none of the store's own assertions fails");
  std::map<std::string, bool> reached;
  std::vector<Witness> witnesses;
  std::string undecided;
  int64_t allowed = 0;
  for (const Event* record : input.operations.faults()) {
    if (record->f != kAssertionRecord) continue;
    const Assertion assertion = Assertion::in(record->value);
    reached[assertion.name] |= assertion.state == kReached || assertion.state == kFailed;
    if (assertion.state == kUndecided)
      undecided = fmt::format("; \"{}\" could not be evaluated: {}", assertion.name, assertion.details);
    if (assertion.state != kFailed) continue;
    if (is_explained_by_disk({.time = record->time, .node = assertion.process, .report = "an assertion failed"},
                             input)) {
      ++allowed;
    } else {
      witnesses.push_back(witness_of_assertion(assertion, record->time));
    }
  }
  // Assertions that hold say nothing about the store's guarantees, so they make no run valid.
  result.verdict = Verdict::kReported;
  result.examined = {"assertions", std::ranges::count_if(reached, [](const auto& each) { return each.second; })};
  result.details.set("reached", Map(reached.begin(), reached.end()));
  result.leave_out(Gap::kDiskExits, allowed);
  add_by_signature(std::move(witnesses), result);
  result.summary = fmt::format("{} of {} reached, with {}{}", result.examined.count,
                               count(std::ssize(reached), "assertion"), count(result.violations, "failure"), undecided);
  if (!undecided.empty()) result.doubt(Unknown::kSetUp, "fix the command of [integrity] in the target file");
  return result;
}

}  // namespace checkers
