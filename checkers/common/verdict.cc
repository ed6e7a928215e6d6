#include "checkers/verdict.h"

#include <algorithm>

namespace checkers {
namespace {

Value to_value(const Witness& witness) {
  Value out;
  out.set("anomaly", witness.anomaly);
  out.set("key", witness.key);
  List events, replicas;
  for (const int64_t index : witness.events) events.emplace_back(index);
  for (const std::string& node : witness.replicas) replicas.emplace_back(node);
  out.set("events", std::move(events));
  out.set("replicas", std::move(replicas));
  out.set("explanation", witness.explanation);
  List cycle;
  for (const auto& [name, event, edge] : witness.cycle)
    cycle.push_back(Map{{"name", name}, {"event", event}, {"edge", edge}});
  if (!cycle.empty()) out.set("cycle", std::move(cycle));
  return out;
}

Value to_value(const std::vector<Evidence>& counts) {
  Value out{Map{}};
  for (const Evidence& item : counts) {
    if (!item.what.empty()) out.set(item.what, item.count);
  }
  return out;
}

Value to_value(const Result& result) {
  Value out;
  out.set("checker", result.checker);
  out.set("verdict", to_string(result.verdict));
  out.set("promise", result.promise);
  out.set("summary", result.summary);
  out.set("evidence", to_value(result.evidence));
  out.set("examined", to_value(std::vector{result.examined}));
  out.set("left_out", to_value(result.left_out));
  out.set("violations", result.violations);
  List witnesses;
  for (const Witness& witness : result.witnesses) witnesses.push_back(to_value(witness));
  out.set("witnesses", std::move(witnesses));
  out.set("details", result.details);
  return out;
}

}  // namespace

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid:
      return "valid";
    case Verdict::kInvalid:
      return "invalid";
    case Verdict::kUnknown:
      return "unknown";
    case Verdict::kReported:
      return "reported";
  }
  return "unknown";
}

void Result::conclude(Evidence what_was_examined, bool promised) {
  examined = std::move(what_was_examined);
  verdict = verdict_of(violations, examined.count);
  if (verdict == Verdict::kValid && !promised) verdict = Verdict::kReported;
}

void Result::doubt() {
  if (verdict != Verdict::kInvalid) verdict = Verdict::kUnknown;
}

void Result::leave_out(std::string what, int64_t count) {
  if (count > 0) left_out.push_back({std::move(what), count});
}

std::vector<std::string> not_tested(const Judgement& judgement) {
  std::vector<std::string> lines;
  for (const Result& result : judgement.results) {
    for (const auto& [what, number] : result.left_out) {
      std::string line = what + ": " + std::to_string(number);
      if (std::find(lines.begin(), lines.end(), line) == lines.end()) lines.push_back(std::move(line));
    }
  }
  for (const std::string& nemesis : judgement.nemeses_left_out) lines.push_back("nemesis " + nemesis);
  return lines;
}

Value to_value(const Judgement& judgement) {
  Value out;
  out.set("verdict", to_string(judgement.verdict));
  List results;
  for (const Result& result : judgement.results) results.push_back(to_value(result));
  out.set("results", std::move(results));
  const std::vector<std::string> untested = not_tested(judgement);
  out.set("not_tested", List(untested.begin(), untested.end()));
  return out;
}

int exit_code(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid:
    case Verdict::kReported:
      return 0;
    case Verdict::kInvalid:
      return 1;
    case Verdict::kUnknown:
      return 2;
  }
  return 2;
}

}  // namespace checkers
