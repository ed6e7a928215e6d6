// The rows of a story that come from the states that nodes report (node_states.h).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/report/story/draft.h"

namespace harness {
namespace {

// The last states until `end`, after the state that each node had before those.
std::vector<NodeState> last_states(const std::vector<NodeState>& all, checkers::Nanos end) {
  const auto last = std::ranges::upper_bound(all, end, {}, &NodeState::time);
  const auto first = last - std::min<std::ptrdiff_t>(last - all.begin(), kMaxStates);
  std::map<std::string, const NodeState*> before;
  for (auto each = all.begin(); each != first; ++each) before[each->node] = &*each;
  std::vector<NodeState> states;
  for (const auto& [node, state] : before) states.push_back(*state);
  std::ranges::sort(states, {}, &NodeState::time);
  states.insert(states.end(), first, last);
  return states;
}

// Whether the node has become the leader, or has lost entries of its log.
bool is_turning_point(const checkers::Value& before, const checkers::Value& after) {
  const checkers::List& log = before["log"].list();
  return (after["role"].string() == "leader" && before["role"] != after["role"]) ||
         std::ranges::mismatch(log, after["log"].list()).in1 != log.end();
}

struct StateChange {
  const NodeState* before = nullptr;
  const Turn* turn = nullptr;
  bool is_restart = false;
};

// Each report but a node's first is a change of its own. Only a restart includes what the node then reads from its
// disk.
std::vector<StateChange> changes_until(const Turns& turns, checkers::Nanos end) {
  std::vector<StateChange> changes;
  std::map<std::string, size_t> last;  // by node
  for (const Turn& turn : turns.all) {
    if (turn.state == nullptr || turn.time > end) continue;
    const Message cause = turn.received ? turns.messages[*turn.received] : Message();
    StateChange* previous = last.contains(turn.node) ? &changes[last[turn.node]] : nullptr;
    if (previous != nullptr && previous->is_restart && cause.from == "disk" && cause.type != "write_ok") {
      previous->turn = &turn;
    } else {
      last[turn.node] = changes.size();
      changes.push_back({previous == nullptr ? nullptr : previous->turn->state, &turn, cause.type == "init"});
    }
  }
  std::erase_if(changes, [](const StateChange& each) { return each.before == nullptr; });
  return changes;
}

void add_state_row(Draft& draft, const StateChange& change) {
  const Turn& turn = *change.turn;
  const checkers::Value &before = change.before->fields, &after = turn.state->fields;
  std::string text = changes_between(before, after);
  if (text.empty()) return;
  // The row in which the term began may be folded.
  if (before["role"] != after["role"] && after["term"].is_int() && before["term"] == after["term"])
    text = fmt::format("term {}, {}", after["term"].integer(), text);
  if (!turn.cause.empty()) text += fmt::format(" (on {})", change.is_restart ? "its restart" : turn.cause);
  const auto weight = is_turning_point(before, after) ? Moment::Weight::kCause : Moment::Weight::kCarrier;
  draft.add(weight, turn.time, Moment::Kind::kState, turn.node, turn.node + ": " + text).turn = &turn;
}

// Of a node that answered, the last changes before that say most, and its first change after each fault. Those after
// the violation say least, like those after the last fault or request of the workload: the cluster only settles then.
void weigh_states(Draft& draft) {
  constexpr int kBeforeAnAnswer = 3;
  std::vector<Moment>& rows = draft.story.moments;
  const checkers::Nanos shown = draft.shown_at();
  const checkers::Nanos healed = std::min(shown, draft.history.phase_time("heal").value_or(shown));
  for (Moment& row : rows) {
    if (row.weight == Moment::Weight::kEssential) continue;
    // What nodes say about themselves explains more than the messages between them.
    const bool is_message = row.kind == Moment::Kind::kDelivered || row.kind == Moment::Kind::kUndelivered;
    if (is_message || (row.kind == Moment::Kind::kState && row.time > healed)) row.weight = Moment::Weight::kContext;
  }
  for (const Moment& answer : rows) {
    if (answer.kind != Moment::Kind::kAnswered && answer.kind != Moment::Kind::kFound) continue;
    if (answer.time > shown) continue;
    int left = kBeforeAnAnswer;
    for (auto row = rows.rbegin(); row != rows.rend() && left > 0; ++row) {
      if (row->kind != Moment::Kind::kState || row->node != answer.node || row->time > answer.time) continue;
      row->weight = Moment::Weight::kCause;
      --left;
    }
    for (const Moment& fault : rows) {
      if (fault.kind != Moment::Kind::kFault) continue;
      const auto next = std::ranges::find_if(rows, [&](const Moment& row) {
        return row.kind == Moment::Kind::kState && row.node == answer.node && row.time >= fault.time;
      });
      if (next != rows.end() && next->time <= answer.time) next->weight = Moment::Weight::kCause;
    }
  }
}

// Whether a list loses an entry that it has gained since the state `first`.
bool drops_new_entry(const StateChange& change, const NodeState& first) {
  for (const auto& [name, value] : change.before->fields.map()) {
    const auto is_dropped = [&](const checkers::Value& entry) {
      return !std::ranges::contains(change.turn->state->fields[name].list(), entry) &&
             !std::ranges::contains(first.fields[name].list(), entry);
    };
    if (std::ranges::any_of(value.list(), is_dropped)) return true;
  }
  return false;
}

}  // namespace

void stress_forgotten_states(Draft& draft) {
  std::map<const Turn*, Moment*> rows;
  for (Moment& row : draft.story.moments) rows[row.turn] = &row;
  std::vector<StateChange> changes = changes_until(draft.background.turns, draft.last_time());
  std::erase_if(changes, [&rows](const StateChange& each) { return !rows.contains(each.turn); });
  const auto stress = [&rows](const StateChange& change) { rows[change.turn]->weight = Moment::Weight::kEssential; };
  std::map<std::string, const NodeState*> first_states;  // by node
  std::set<std::string> have_dropped;
  for (auto change = changes.begin(); change != changes.end(); ++change) {
    const std::string& node = change->turn->node;
    const NodeState* first = first_states.try_emplace(node, change->before).first->second;
    if (change->is_restart || (drops_new_entry(*change, *first) && have_dropped.insert(node).second)) stress(*change);
    if (!change->is_restart) continue;
    for (const auto& [name, value] : change->before->fields.map()) {
      const auto setter = std::find_if(std::reverse_iterator(change), changes.rend(), [&](const StateChange& each) {
        return each.turn->node == node && each.before->fields[name] != value;
      });
      if (setter != changes.rend() && change->turn->state->fields[name] != value) stress(*setter);
    }
  }
}

void add_states(Draft& draft) {
  Story& story = draft.story;
  const checkers::Nanos end = draft.last_time();
  story.states = last_states(draft.background.states, end);
  if (story.states.empty()) return;
  // What happens while the nodes start has the time 0, and needs no row.
  const checkers::Nanos begin =
      story.states.size() > kMaxStates ? (story.states.end() - kMaxStates)->time : checkers::Nanos(1);
  for (const StateChange& change : changes_until(draft.background.turns, end)) {
    if (change.turn->time >= begin) add_state_row(draft, change);
  }
  weigh_states(draft);
}

}  // namespace harness
