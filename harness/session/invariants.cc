#include "harness/session/invariants.h"

#include <fmt/format.h>

#include "checkers/cluster/assertions.h"
#include "checkers/common/looks.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/printable.h"

namespace harness {
namespace {

checkers::Event invariant_record(const std::string& name, checkers::Assertion::State state,
                                 const std::string& details = "", const std::string& node = "") {
  const checkers::Assertion assertion{on_one_line(name), state, node, on_one_line(details),
                                      checkers::Assertion::Source::kInvariant};
  return nemesis_record(checkers::kAssertionRecord, assertion.to_value());
}

}  // namespace

Invariants::Invariants(const RunSettings& settings, maelstrom::Cluster& cluster, Recorder& recorder)
    : program_("--invariants", settings.programs.invariants, cluster), recorder_(recorder) {
  program_.ask(program_.greeting(settings.concurrency));
}

void Invariants::check(const maelstrom::Step& step, const std::string& as_json) {
  if (is_violated_) return;  // later violations would follow from the first
  const checkers::Value answer = program_.ask(as_json);
  if (answer.map().empty()) return;
  if (answer["violated"].string().empty() || !answer["why"].is_string()) {
    return program_.reject(R"(the answer to a step must be {} or have the strings "violated" and "why", but it is )" +
                           abbreviated(checkers::to_json(answer)));
  }
  is_violated_ = true;
  recorder_.add(invariant_record(answer["violated"].string(), checkers::Assertion::State::kFailed,
                                 fmt::format("{} This happened when {}.", answer["why"].string(), step.cause()),
                                 step.node));
}

void Invariants::finish() {
  if (is_violated_) return;
  const checkers::Value answer = program_.ask(R"({"type":"end"})");
  if (answer["violated"].is_string()) return program_.reject("only the answer to a step can report a violation");
  for (const checkers::Value& name : answer["checked"].list())
    recorder_.add(invariant_record(name.string(), checkers::Assertion::State::kReached));
  for (const auto& [name, why] : answer["unchecked"].map())
    recorder_.add(invariant_record(name, checkers::Assertion::State::kAwaited, why.string()));
}

}  // namespace harness
