// The rows of a story for a scenario of many rounds, of which only the last has failed: the faults, the changes of
// states and the messages between nodes since that round began.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"

namespace harness {
namespace {

// Each type of message gets one row for each link and fate. One that has changed a state is in that row already.
void add_messages_since(Draft& draft, checkers::Nanos since) {
  const Turns& turns = draft.background.turns;
  const auto is_node = [&](const std::string& name) { return std::ranges::count(draft.background.nodes, name) > 0; };
  std::set<const Arrow*> causes;
  for (const Turn& turn : turns.all) {
    if (turn.state != nullptr && turn.received) causes.insert(&turns.arrows[*turn.received]);
  }
  std::set<std::tuple<std::string, std::string, std::string, bool>> told;
  for (const Arrow& each : turns.arrows) {
    const checkers::Nanos time = each.received.value_or(each.sent);
    if (each.sent < since || time > draft.selection.end || !is_node(each.from) || !is_node(each.to)) continue;
    const std::string type = checkers::excerpt(each.type);
    if (!told.emplace(each.from, each.to, type, each.received.has_value()).second || causes.contains(&each)) continue;
    Moment& row = each.received
                      ? draft.add(Moment::Weight::kCarrier, time, Moment::Kind::kDelivered, each.to,
                                  fmt::format("{} receives {} from {}", each.to, type, each.from))
                      : draft.add(Moment::Weight::kCause, time, Moment::Kind::kUndelivered, each.to,
                                  fmt::format("{} sends {} to {}, and it never arrives", each.from, type, each.to));
    row.peer = each.from;
  }
}

}  // namespace

void add_period(Draft& draft, checkers::Nanos since) {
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

}  // namespace harness
