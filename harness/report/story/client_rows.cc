// The rows of a story that come from the history: what clients sent, and what they got back.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/trace.h"

namespace harness {
namespace {

using checkers::Operation;

// The column in which an operation is drawn.
std::string column_of(Story& story, const Operation& operation, const std::string& node) {
  if (!story.among_clients) return node;
  std::string process = std::to_string(operation.invocation->process);
  if (std::ranges::count(story.nodes, process) == 0) story.nodes.push_back(process);
  return process;
}

Moment::Weight weight_of(const Draft& draft, const Operation& operation) {
  const auto& [kind, read, write, earlier] = draft.contradiction;
  if (&operation == read || &operation == write || &operation == earlier) return Moment::Weight::kEssential;
  if (&operation == draft.selection.turn.right || &operation == draft.selection.turn.wrong)
    return Moment::Weight::kEssential;
  const bool proves = std::ranges::count(draft.selection.cited, &operation) > 0;
  return proves || draft.selection.rivals.contains(&operation) ? Moment::Weight::kCause : Moment::Weight::kCarrier;
}

// What a read returned, with what matters about it: "finds 0, not 1".
std::string finding_of(const Draft& draft, const Operation& read) {
  const bool is_wrong = &read == draft.contradiction.read || &read == draft.selection.turn.wrong;
  const Operation* central = is_wrong ? draft.contradiction.write : nullptr;
  std::vector<std::string> there, missing;
  bool of_register = false;
  for (const Operation* write : draft.selection.chosen) {
    const Trace trace(*write);
    if (is_read(*write) || !trace.shows_in(read)) continue;
    of_register = of_register || value_written(*write).has_value();
    const bool due = write->ok() && write->returned < read.invoked;
    // Outside a violation, a write that a later one may have replaced is not missing.
    const bool missed = draft.is_violation() ? write == central : due && !trace.replaceable();
    if (trace.in(read)) {
      there.push_back(item_of(*write).empty() ? trace.name() : item_of(*write));
    } else if (missed && !trace.removal()) {
      missing.push_back(trace.name());
    }
  }
  std::string found = "finds " + semantics_of(read).shown(read, there);
  if (central != nullptr && draft.contradiction.kind == Contradiction::Kind::kBack)
    return fmt::format("{}; {} is still there", found, item_of(*central));
  if (const auto origin = draft.selection.wrong.find(&read);
      origin != draft.selection.wrong.end() && !origin->second.sum.empty())
    return fmt::format("{}; it should be {}", found, origin->second.sum);
  if (missing.empty()) return found;
  if (of_register) return fmt::format("{}, not {}", found, all_of(missing));
  const auto is_same_item = [central](const checkers::Value& each) {
    return central != nullptr && !item_of(*central).empty() && item_of(each).string() == item_of(*central);
  };
  if (std::ranges::any_of(read.result().list(), is_same_item))
    return fmt::format("{}; it has {} from other additions, but {} is missing", found, item_of(*central),
                       whose(Trace(*central)));
  return fmt::format("{}; {} {} missing", found, all_of(missing), missing.size() == 1 ? "is" : "are");
}

std::string outcome_of(const Draft& draft, const Operation& operation) {
  if (operation.ok())
    return is_read(operation) ? finding_of(draft, operation)
                              : semantics_of(operation).answer(operation, draft.subject.key);
  if (!operation.failed())
    return is_read(operation) ? "gets no answer" : "gets no definite answer: the operation may still take effect";
  const std::string& why = operation.field("error").string();
  return why.empty() ? "gets an error" : fmt::format("gets the error \"{}\"", checkers::excerpt(why));
}

Moment::Kind kind_of_answer(const Draft& draft, const Operation& operation) {
  if (&operation == draft.contradiction.read) return Moment::Kind::kFound;
  return operation.ok() ? Moment::Kind::kAnswered : operation.failed() ? Moment::Kind::kFailed : Moment::Kind::kOpen;
}

}  // namespace

void add_operation(Draft& draft, const Operation& operation) {
  std::string who = fmt::format("process {}", operation.invocation->process);
  for (const checkers::Dependency& each : draft.subject.cycle()) {
    if (each.event == operation.invoked) who = fmt::format("{}: {}", each.name, who);
  }
  const auto add = [&](const checkers::Event& event, Moment::Kind kind, const std::string& node, std::string text) {
    Moment& row = draft.add(weight_of(draft, operation), event.time, kind, column_of(draft.story, operation, node),
                            std::move(text));
    row.event = event.index;
    row.operation = operation.invoked;
    row.is_wrong = kind == Moment::Kind::kAnswered && &operation == draft.selection.turn.wrong;
  };
  const std::string& key = operation.key();
  const std::string request = fmt::format(
      "{} {}{}", who,
      is_read(operation) ? "reads" + (key.empty() ? "" : " " + key) : semantics_of(operation).request(operation),
      ways_of(operation));
  // A read takes one row, unless the picture shows each operation from its start to its end.
  const bool one_row = is_read(operation) && !draft.story.among_clients && operation.completion != nullptr;
  if (!one_row)
    add(*operation.invocation, Moment::Kind::kAsked, operation.invocation->fields["node"].string(), request);
  if (operation.completion == nullptr) return;
  add(*operation.completion, kind_of_answer(draft, operation), operation.node(),
      fmt::format("{} {}", one_row ? request + ", and" : who, outcome_of(draft, operation)));
}

void add_cycle(Draft& draft) {
  const std::vector<checkers::Dependency>& cycle = draft.subject.cycle();
  const auto operation_of = [&draft](const checkers::Dependency& of) {
    const auto found = std::ranges::find(draft.selection.chosen, of.event, &Operation::invoked);
    return found == draft.selection.chosen.end() ? nullptr : *found;
  };
  const auto column = [&](const checkers::Dependency& of) {
    return operation_of(of) == nullptr ? "" : column_of(draft.story, *operation_of(of), "");
  };
  const checkers::Nanos end = draft.last_time();
  for (size_t i = 0; i < cycle.size(); ++i) {
    const auto &first = cycle[i], &next = cycle[(i + 1) % cycle.size()];
    const std::string reason = why_before(first.name, next.name, first.edge);
    const std::string text = fmt::format("{} is before {}: {} ({})", first.name, next.name, reason, first.edge);
    const std::string from = column(first);
    draft.add(Moment::Weight::kCarrier, end, Moment::Kind::kBefore, column(next), text).peer = from;
    const Operation* transaction = operation_of(first);
    draft.story.cycle.push_back({first.name, transaction == nullptr ? "" : name_of(*transaction), first.edge, reason});
  }
}

}  // namespace harness
