// The rows of a story for a violation that no answer to a client shows, such as a crash, a failed assertion or a broken
// rule: what happened in the period that ends with it.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "checkers/cluster/assertions.h"
#include "checkers/cluster/signatures.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "harness/report/story/draft.h"

namespace harness {
namespace {

// Adds the row of the violation, and ends the selection there. Returns the record of a failed assertion, or else null.
checkers::Value add_failure(Draft& draft) {
  const checkers::Witness& witness = *draft.subject.found;
  const auto add = [&draft](checkers::Nanos time, const std::string& node, std::string text) {
    draft.add(Moment::Weight::kEssential, draft.selection.end = time, Moment::Kind::kFound, node, std::move(text));
    return checkers::Value();
  };
  for (const checkers::Event* record : draft.background.operations.faults()) {
    const std::string failure = checkers::failed_assertion_in(*record);
    if (failure.empty() || !draft.subject.is(Anomaly::kFailedAssertion)) continue;
    const auto assertion = checkers::Assertion::in(record->value);
    if (assertion.signature() != witness.signature ||
        (!witness.replicas.empty() && witness.replicas.front() != assertion.process))
      continue;
    add(record->time, assertion.process, failure);
    return record->value;
  }
  const std::string report = "the checker reports: " + draft.story.anomaly;
  for (const checkers::NodeExit& exit : draft.history.exits) {
    if ((!exit.expected || !exit.report.empty()) && witness.replicas == std::vector{exit.node} &&
        is_witness_of(witness, exit))
      return add(exit.time, exit.node, draft.subject.is(Anomaly::kCrash) ? exit.node + " crashes" : report);
  }
  const checkers::Event* rule = draft.background.operations.last_record(checkers::kRuleRecord);
  if (draft.subject.is(Anomaly::kBrokenRule) && rule != nullptr)
    return add(rule->time, "", "the rules report: " + witness.proof.conclusion.str());
  return add(draft.history.events.empty() ? checkers::Nanos{0} : draft.history.events.back().time, "", report);
}

// Each type of message gets one row for each link and fate. One that has changed a state is in that row already.
void add_messages_since(Draft& draft, checkers::Nanos since) {
  const Turns& turns = draft.background.turns;
  const auto is_node = [&](const std::string& name) { return std::ranges::count(draft.background.nodes, name) > 0; };
  std::set<const Message*> causes;
  for (const Turn& turn : turns.all) {
    if (turn.state != nullptr && turn.received) causes.insert(&turns.messages[*turn.received]);
  }
  std::set<std::tuple<std::string, std::string, std::string, bool>> told;
  for (const Message& each : turns.messages) {
    const checkers::Nanos time = each.received.value_or(each.sent);
    if (each.sent < since || time > draft.selection.end || !is_node(each.from) || !is_node(each.to)) continue;
    if (told.emplace(each.from, each.to, each.type, each.received.has_value()).second && !causes.contains(&each))
      add_delivery(draft, each, each.type, each.received ? Moment::Weight::kCarrier : Moment::Weight::kCause);
  }
}

// For a scenario of many rounds, of which only the last has failed.
void add_last_round(Draft& draft, checkers::Nanos since) {
  add_faults_since(draft, since, Moment::Weight::kEssential);
  add_states(draft);
  std::vector<Moment>& rows = draft.story.moments;
  std::erase_if(rows, [since](const Moment& row) { return row.kind == Moment::Kind::kState && row.time < since; });
  for (Moment& row : rows) {
    if (row.kind == Moment::Kind::kState) row.weight = Moment::Weight::kCause;
  }
  stress_forgotten_states(draft);
  add_lost_writes(draft, since);
  add_messages_since(draft, since);
}

}  // namespace

void add_period(Draft& draft) {
  const checkers::Value assertion = add_failure(draft);
  if (assertion["since"].is_int()) return add_last_round(draft, checkers::Nanos(assertion["since"].integer()));
  if (add_item(draft, assertion["key"].string(), assertion["item"].string())) return;
  for (const checkers::Operation& each : draft.background.operations.all()) {
    if (std::ranges::contains(draft.subject.events, each.invoked)) draft.selection.cited.push_back(&each);
  }
  // Any fault from the first cited operation on may have a part. States show which faults of a long run mattered.
  const std::vector<const checkers::Operation*>& cited = draft.selection.cited;
  const checkers::Nanos since = cited.empty() ? checkers::Nanos::min() : cited.front()->start();
  draft.background.states.empty() ? add_faults_since(draft, since, Moment::Weight::kCause) : add_faults(draft);
  for (const checkers::Operation* each : cited) add_operation(draft, *each);
  add_states(draft);
}

}  // namespace harness
