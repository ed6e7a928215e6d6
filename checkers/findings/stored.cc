#include "checkers/findings/stored.h"

#include <algorithm>

namespace checkers {

// Each sentence and each definition becomes a step.
Witness with_proof(Witness witness) {
  if (!witness.proof.conclusion.empty()) return witness;
  std::string& text = witness.explanation;
  if (text.starts_with("Let ")) text.insert(0, conclusion_of_anomaly(witness.anomaly, witness.key) + " ");
  bool is_quoted = false;
  for (size_t at = 0, begin = 0; at < text.size(); ++at) {
    const std::string_view rest = std::string_view(text).substr(at);
    if (rest[0] == '"' && (at == 0 || text[at - 1] != '\\')) is_quoted = !is_quoted;
    if (rest.starts_with("…")) is_quoted = false;  // a truncated string has no closing quote
    const bool ends =
        rest.size() > 6 && (rest.starts_with(". ") || (rest.starts_with(", ") && rest.substr(3, 3) == " = "));
    if (rest.size() > 1 && (is_quoted || !ends)) continue;
    (begin == 0 ? witness.proof.conclusion : witness.proof.steps.emplace_back()) = text.substr(begin, at + 1 - begin);
    begin = at + 2;
  }
  return witness;
}

std::string group_of_gap(const std::string& name) {
  return name.substr(0, std::min({name.find(';'), name.find(" ("), name.find(", such as")}));
}

std::optional<bool> was_simulated(const Value& run) {
  if (run["simulated"].is_bool()) return run["simulated"].boolean();
  if (!run["hosts"].is_string()) return std::nullopt;
  return run["hosts"].string().find("virtual time") != std::string::npos;
}

ExitCause cause_of_exit(const NodeExit& exit) {
  const std::pair<ExitCause::Kind, std::string> prefixes[] = {
      {ExitCause::kRunBudget, std::string(NodeExit::kBrokenRule).append(kOverBudget)},
      {ExitCause::kBrokenRule, NodeExit::kBrokenRule},
      {ExitCause::kEndlessLoop, std::string(kLooping)},
      {ExitCause::kNodeLimit, std::string(kPassedLimit)}};
  for (const auto& [kind, prefix] : prefixes) {
    if (exit.report.starts_with(prefix)) return {kind, exit.report.substr(prefix.size())};
  }
  return {ExitCause::kProcess, exit.report};
}

}  // namespace checkers
