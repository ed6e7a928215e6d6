// Makes witnesses from operations and steps, and writes their proofs as text.
#include <algorithm>
#include <cassert>
#include <cctype>

#include "checkers/explain.h"

namespace checkers {
namespace {

void append_steps(const Text& text, Proof& proof) {
  proof.steps.emplace_back();
  for (const Text::Part& part : text.parts) {
    if (part.kind == Text::Kind::kBreak) {
      proof.steps.emplace_back();
    } else {
      proof.steps.back().parts.push_back(part);
    }
  }
  std::erase_if(proof.steps, [](const Text& step) { return step.empty(); });
}

}  // namespace

std::string Proof::str(std::string_view between_steps) const {
  std::vector<std::string> lines = {conclusion.str()};
  for (size_t i = 0; i < definitions.size(); ++i)
    lines.push_back((i == 0 ? "Let " : "") + letter(i).str() + " = " + definitions[i].text.str() +
                    (i + 1 < definitions.size() ? "," : "."));
  for (const Text& step : steps) lines.push_back(step.str());
  return join(lines, between_steps);
}

void Witness::add_steps(const Text& steps) {
  append_steps(steps, proof);
  explanation = proof.str();
}

void Witness::edit_texts(const std::function<void(Text&)>& edit) {
  for (Text* sentence : {&proof.conclusion, &proof.gist}) {
    edit(*sentence);
    if (sentence->empty() || sentence->parts[0].kind != Text::Kind::kOwner) continue;
    sentence->parts[0].text[0] = static_cast<char>(std::toupper(sentence->parts[0].text[0]));
  }
  for (Proof::Definition& definition : proof.definitions) edit(definition.text);
  for (Text& step : proof.steps) edit(step);
  explanation = proof.str();
}

Witness make_witness(std::string anomaly, const std::vector<const Operation*>& operations, std::string explanation) {
  Witness witness;
  witness.anomaly = std::move(anomaly);
  witness.explanation = std::move(explanation);
  for (const Operation* operation : operations) {
    if (operation == nullptr) continue;
    witness.key = operation->key();
    witness.events.push_back(operation->invoked);
    if (operation->completion != nullptr) witness.events.push_back(operation->completion->index);
  }
  std::sort(witness.events.begin(), witness.events.end());
  witness.events.erase(std::unique(witness.events.begin(), witness.events.end()), witness.events.end());
  return witness;
}

Witness prove(Anomaly anomaly, const std::vector<Cited>& cited, const Text& steps, const Particulars& particulars) {
  assert(anomaly != Anomaly::kOther);
  Proof proof{particulars.conclusion, particulars.gist, {}, {}};
  std::vector<const Operation*> operations;
  for (const auto& [operation, text] : cited) {
    if (operation == nullptr && text.empty()) continue;
    operations.push_back(operation);
    proof.definitions.push_back(
        {operation != nullptr ? operation->invoked : -1, text.empty() ? with_outcome(*operation) : text});
  }
  operations.insert(operations.end(), particulars.also.begin(), particulars.also.end());
  Witness witness = make_witness(std::string(to_string(anomaly)).append(particulars.suffix), operations, "");
  for (const int64_t event : particulars.events)
    witness.events.insert(std::ranges::lower_bound(witness.events, event), event);
  witness.key = particulars.key.value_or(witness.key);
  witness.replicas = particulars.replicas;
  append_steps(steps, proof);
  if (proof.conclusion.empty() && proof.definitions.empty() && !proof.steps.empty()) {
    proof.conclusion = proof.steps.front();
    proof.steps.erase(proof.steps.begin());
  }
  if (proof.conclusion.empty()) proof.conclusion = conclusion_of_anomaly(witness.anomaly, witness.key);
  witness.proof = std::move(proof);
  witness.edit_texts([](Text&) {});
  return witness;
}

}  // namespace checkers
