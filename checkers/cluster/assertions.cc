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

constexpr std::string_view kAssertionStates[] = {"awaited",   "reached",    "failed",
                                                 "undecided", "empty-file", "unreadable-file"};

constexpr std::string_view kAssertionSources[] = {"", "invariant", "scenario"};

Text failure_of(const Assertion& assertion, Nanos time) {
  if (assertion.source == Assertion::Source::kScenario)
    return Text("{}{}The scenario failed at {}.", assertion.details, assertion.details.empty() ? "" : "\n",
                seconds(time));
  if (assertion.source == Assertion::Source::kInvariant)
    return Text("At {}, {} violates {}.\n{}", seconds(time), assertion.process, assertion.name, assertion.details);
  const Text details = assertion.details.empty() ? Text() : Text("\nDetails: {}", assertion.details);
  return Text("The assertion \"{}\" failed on {} at {}.{}", assertion.name, assertion.process, seconds(time), details);
}

// Adds to `result` why an assertion has neither held nor failed, if there is a reason. Returns a clause for the
// summary.
std::string note_open_assertion(const Assertion& assertion, Result& result) {
  if (assertion.source == Assertion::Source::kInvariant && assertion.state == Assertion::State::kAwaited) {
    Value unchecked = result.details["unchecked"];
    unchecked.set(assertion.name, assertion.details);
    result.details.set("unchecked", std::move(unchecked));
    return fmt::format("; {} was not checked: {}", assertion.name, assertion.details);
  }
  if (assertion.state != Assertion::State::kUndecided) return "";
  if (assertion.source == Assertion::Source::kScenario) {
    result.doubt(Unknown::kSetUp, "try the scenario with another --seed");
    result.details.set("missed", assertion.details);
    return "; the scenario did not happen: " + assertion.details;
  }
  result.doubt(Unknown::kSetUp, "fix the command of [integrity] in the target file");
  return fmt::format("; \"{}\" could not be evaluated: {}", assertion.name, assertion.details);
}

void leave_out_files(const std::vector<Assertion>& files, Result& result) {
  using enum Assertion::State;
  for (const auto state : {kEmptyFile, kUnreadableFile}) {
    const auto first = std::ranges::find(files, state, &Assertion::state);
    if (first == files.end()) continue;
    result.leave_out(state == kEmptyFile ? Gap::kEmptyAssertionFiles : Gap::kUnreadableAssertions,
                     std::ranges::count(files, state, &Assertion::state),
                     first->process + (first->details.empty() ? "" : ": " + first->details));
    result.doubt(Unknown::kSetUp,
                 "assertions may have been lost: flush each one, and give each process a file of its own "
                 "(docs/guides/nightly.md)");
  }
}

Witness witness_of_assertion(const Assertion& assertion, Nanos time) {
  const std::vector<std::string> nodes(assertion.process.empty() ? 0 : 1, assertion.process);
  Witness witness = prove(Anomaly::kFailedAssertion, {}, failure_of(assertion, time), {.replicas = nodes});
  witness.signature = assertion.signature();
  return witness;
}

}  // namespace

Value Assertion::to_value() const {
  Value value = Map{{"name", name},
                    {"state", kAssertionStates[static_cast<size_t>(state)]},
                    {"process", process},
                    {"details", details}};
  if (source != Source::kStore) value.set("source", kAssertionSources[static_cast<size_t>(source)]);
  if (!message.empty()) value.set("message", message);
  return value;
}

Assertion Assertion::in(const Value& value) {
  const auto* found = std::ranges::find(kAssertionStates, value["state"].string());
  const auto* source = std::ranges::find(kAssertionSources, value["source"].string());
  return {value["name"].string(),
          found == std::end(kAssertionStates) ? State::kUndecided : static_cast<State>(found - kAssertionStates),
          value["process"].string(),
          value["details"].string(),
          source == std::end(kAssertionSources) ? Source::kStore : static_cast<Source>(source - kAssertionSources),
          value["message"].string()};
}

std::string failed_assertion_in(const Event& event) {
  if (event.process != kNemesisProcess || event.f != kAssertionRecord) return "";
  const Assertion assertion = Assertion::in(event.value);
  if (assertion.state != Assertion::State::kFailed) return "";
  if (assertion.source == Assertion::Source::kScenario) return "the scenario fails";
  if (assertion.source == Assertion::Source::kInvariant)
    return fmt::format("{} violates {}", assertion.process, assertion.name);
  return fmt::format("{} fails the assertion \"{}\"", assertion.process, assertion.name);
}

bool has_assertions(const CheckerInput& input) {
  return std::ranges::count(input.operations.faults(), kAssertionRecord, &Event::f) > 0;
}

Result check_assertions(const CheckerInput& input) {
  using enum Assertion::State;
  Result result = result_of("assertions", "none of the store's own assertions fails");
  std::map<std::string, bool> reached;
  std::vector<Witness> witnesses;
  std::map<std::string, Assertion> open;
  std::vector<Assertion> files;
  int64_t allowed = 0;
  for (const Event* record : input.operations.faults()) {
    if (record->f != kAssertionRecord) continue;
    const Assertion assertion = Assertion::in(record->value);
    if (assertion.state == kEmptyFile || assertion.state == kUnreadableFile) {
      files.push_back(assertion);
      continue;
    }
    reached[assertion.name] |= assertion.state == kReached || assertion.state == kFailed;
    if (assertion.state == kUndecided || assertion.state == kAwaited) open[assertion.name] = assertion;
    if (assertion.state != kFailed) continue;
    if (assertion.source == Assertion::Source::kStore &&
        is_explained_by_disk({.time = record->time, .node = assertion.process, .report = "an assertion failed"},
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
  leave_out_files(files, result);
  result.summary = fmt::format("{} of {} reached, with {}", result.examined.count,
                               count(std::ssize(reached), "assertion"), count(result.violations, "failure"));
  for (const auto& [name, assertion] : open) result.summary += note_open_assertion(assertion, result);
  return result;
}

}  // namespace checkers
