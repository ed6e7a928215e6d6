#include "checkers/verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/left_out.h"
#include "checkers/explain.h"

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
  List exemptions;
  for (const auto& [number, assumed, witness] : result.exemptions)
    exemptions.push_back(Map{{"count", number}, {"assumed", assumed}, {"witness", to_value(witness)}});
  out.set("exemptions", std::move(exemptions));
  if (!result.advice.empty()) out.set("advice", result.advice);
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

void Result::doubt(std::string what_to_change) {
  if (verdict == Verdict::kInvalid) return;
  verdict = Verdict::kUnknown;
  if (advice.empty()) advice = std::move(what_to_change);
}

void Result::leave_out(std::string what, int64_t count) {
  if (count > 0) left_out.push_back({std::move(what), count});
}

std::vector<std::string> not_tested(const Judgement& judgement) {
  std::vector<std::string> lines;
  for (const Result& result : judgement.results) {
    for (const auto& [what, number] : result.left_out) {
      std::string line = describe_left_out(what, number);
      if (std::find(lines.begin(), lines.end(), line) == lines.end()) lines.push_back(std::move(line));
    }
  }
  for (const std::string& nemesis : judgement.nemeses_left_out) lines.push_back("nemesis " + nemesis);
  return lines;
}

std::vector<std::string> allowed(const Judgement& judgement) {
  std::vector<std::string> lines;
  std::vector<std::string_view> kinds;  // two checkers may exempt the same anomalies
  for (const Result& result : judgement.results) {
    for (const auto& [number, assumed, witness] : result.exemptions) {
      if (std::ranges::count(kinds, witness.anomaly) > 0) continue;
      kinds.push_back(witness.anomaly);
      const std::string some = assumed > 0 && assumed < number
                                   ? fmt::format(" ({} of them with no visible cause, such as a fault)", assumed)
                                   : "";
      lines.push_back(fmt::format("{}{}{} {}", describe_exempted(witness.anomaly, number), some,
                                  number == 1 ? ":" : "; for example,", witness.explanation));
    }
  }
  return lines;
}

std::vector<std::string> advice(const Judgement& judgement) {
  std::vector<std::string> lines;
  if (judgement.verdict != Verdict::kUnknown) return lines;
  for (const Result& result : judgement.results) {
    if (!result.advice.empty() && std::ranges::count(lines, result.advice) == 0) lines.push_back(result.advice);
  }
  if (lines.empty())
    lines.emplace_back("choose a checker that gives a verdict with --checker, or name the data type with --model");
  return lines;
}

Value to_value(const Judgement& judgement) {
  Value out;
  out.set("verdict", to_string(judgement.verdict));
  List results;
  for (const Result& result : judgement.results) results.push_back(to_value(result));
  out.set("results", std::move(results));
  const auto list_of = [](const std::vector<std::string>& lines) { return List(lines.begin(), lines.end()); };
  out.set("not_tested", list_of(not_tested(judgement)));
  out.set("allowed", list_of(allowed(judgement)));
  out.set("advice", list_of(advice(judgement)));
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
