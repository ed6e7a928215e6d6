// Writes and reads results.json (docs/reference/files.md).
#include <algorithm>

#include "checkers/findings/stored.h"

namespace checkers {
namespace {

constexpr std::string_view kKindsOfParts[] = {"words", "value", "name", "owner", "period", "moment", "fault", "break"};
constexpr std::string_view kReasonsForUnknown[] = {
    "too-little-evidence", "other-data", "unread-field", "unread-answer", "repeated-value",
    "unclear-meaning",     "budget",     "interrupted",  "busy-machine",  "lost-disks",
    "not-simulated",       "unsettled",  "set-up"};
static_assert(std::size(kReasonsForUnknown) == static_cast<size_t>(Unknown::kSetUp) + 1);

Value to_value(const Text& text) {
  List parts;
  for (const auto& [kind, words, event] : text.parts) {
    Value reference = Map{{"kind", kKindsOfParts[static_cast<size_t>(kind)]}, {"text", words}};
    if (event >= 0) reference.set("event", event);
    parts.push_back(kind == Text::Kind::kWords ? Value(words) : reference);
  }
  return parts;
}

Text stored_text(const Value& parts) {
  Text text;
  for (const Value& part : parts.list()) {
    const auto* known = std::ranges::find(kKindsOfParts, part["kind"].string());
    text += Text(static_cast<Text::Kind>(known == std::end(kKindsOfParts) ? 0 : known - kKindsOfParts),
                 part.string() + part["text"].string(), part["event"].is_int() ? part["event"].integer() : -1);
  }
  return text;
}

Value to_value(const Proof& proof) {
  List definitions, steps;
  for (const auto& [event, text] : proof.definitions)
    definitions.push_back(Map{{"name", letter(definitions.size()).str()},
                              {"event", event < 0 ? Value() : Value(event)},
                              {"text", to_value(text)}});
  for (const Text& step : proof.steps) steps.push_back(to_value(step));
  return Map{{"conclusion", to_value(proof.conclusion)},
             {"gist", to_value(proof.gist)},
             {"definitions", definitions},
             {"steps", steps}};
}

Value to_value(const Witness& witness) {
  Value out = Map{{"anomaly", witness.anomaly},
                  {"title", witness.title()},
                  {"family", to_string(witness.family())},
                  {"key", witness.key}};
  out.set("events", List(witness.events.begin(), witness.events.end()));
  out.set("replicas", List(witness.replicas.begin(), witness.replicas.end()));
  out.set("explanation", witness.explanation);
  out.set("proof", to_value(witness.proof));
  if (!witness.signature.empty()) out.set("signature", witness.signature);
  List cycle;
  for (const auto& [name, event, edge] : witness.cycle)
    cycle.push_back(Map{{"name", name}, {"event", event}, {"edge", edge}});
  if (!cycle.empty()) out.set("cycle", std::move(cycle));
  return out;
}

Witness stored_witness(const Value& value) {
  Witness witness{value["anomaly"].string(), value["key"].string(), {}, {}, value["explanation"].string()};
  for (const Value& event : value["events"].list()) witness.events.push_back(event.integer());
  for (const Value& node : value["replicas"].list()) witness.replicas.push_back(node.string());
  for (const Value& step : value["cycle"].list())
    witness.cycle.push_back({step["name"].string(), step["event"].integer(), step["edge"].string()});
  witness.signature = value["signature"].string();
  const Value& proof = value["proof"];
  witness.proof = {stored_text(proof["conclusion"]), stored_text(proof["gist"]), {}, {}};
  for (const Value& each : proof["definitions"].list())
    witness.proof.definitions.push_back(
        {each["event"].is_int() ? each["event"].integer() : -1, stored_text(each["text"])});
  for (const Value& step : proof["steps"].list()) witness.proof.steps.push_back(stored_text(step));
  return with_proof(std::move(witness));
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
  if (result.verdict == Verdict::kUnknown)
    out.set("reason", kReasonsForUnknown[static_cast<size_t>(result.obstacle.kind)]);
  if (!result.advice.empty()) out.set("advice", result.advice);
  out.set("details", result.details);
  return out;
}

}  // namespace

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

Judgement stored_judgement(const Value& results) {
  Judgement judgement;
  for (const Value& value : results["results"].list()) {
    Result& result = judgement.results.emplace_back();
    result.checker = value["checker"].string();
    result.summary = value["summary"].string();
    for (const Verdict verdict : {Verdict::kValid, Verdict::kInvalid, Verdict::kReported}) {
      if (value["verdict"].string() == to_string(verdict)) result.verdict = verdict;
    }
    const Value& details = value["details"];
    result.frequencies[Family::kLoss].count = details["lost additions"].integer() + details["lost writes"].integer();
    result.frequencies[Family::kRevival].count = details["returned items"].integer();
    for (const Value& each : value["witnesses"].list()) result.witnesses.push_back(stored_witness(each));
    for (const Value& each : value["exemptions"].list())
      result.exemptions.push_back(
          {each["count"].integer(), each["assumed"].integer(), stored_witness(each["witness"])});
    result.details = details;
  }
  return judgement;
}

}  // namespace checkers
