// The rows of a story that come from the states that nodes report (node_states.h).
#include <algorithm>
#include <map>

#include "harness/report/story/draft.h"

namespace harness {
namespace {

// An election or a commit is several changes in a row, which make one row of the story.
constexpr checkers::Nanos kOneChange = std::chrono::milliseconds(50);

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

// Of a node that answered, the last changes before that say most, and its first change after each fault. Those after
// the last fault or request of the workload say least: the cluster only settles then.
void weigh_states(Draft& draft) {
  constexpr int kBeforeAnAnswer = 3;
  std::vector<Moment>& rows = draft.story.moments;
  const checkers::Nanos healed = draft.history.phase_time("heal").value_or(checkers::Nanos::max());
  for (Moment& row : rows) {
    if (row.weight == Moment::Weight::kEssential) continue;
    // What nodes say about themselves explains more than the messages between them.
    const bool is_message = row.kind == Moment::Kind::kDelivered || row.kind == Moment::Kind::kUndelivered;
    if (is_message || (row.kind == Moment::Kind::kState && row.time > healed)) row.weight = Moment::Weight::kContext;
  }
  for (const Moment& answer : rows) {
    if (answer.kind != Moment::Kind::kAnswered && answer.kind != Moment::Kind::kFound) continue;
    int left = kBeforeAnAnswer;
    for (auto row = rows.rbegin(); row != rows.rend() && left > 0; ++row) {
      if (row->kind != Moment::Kind::kState || row->node != answer.node || row->time > answer.time + kOneChange)
        continue;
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

}  // namespace

void add_states(Draft& draft) {
  Story& story = draft.story;
  const checkers::Nanos end = draft.last_time();
  story.states = last_states(draft.background.states, end);
  if (story.states.empty()) return;
  struct Burst {
    checkers::Value before;
    const NodeState *first = nullptr, *last = nullptr;
  };
  std::map<std::string, Burst> open;  // by node
  const auto finish = [&draft](Burst& change) {
    const std::string text = changes_between(change.before, change.last->fields);
    // Nodes all begin in the same way, and that needs no row.
    if (!text.empty() && change.last->time > checkers::Nanos(0) && !change.before.is_null()) {
      draft.add(Moment::Weight::kCarrier, change.last->time, Moment::Kind::kState, change.last->node,
                change.last->node + ": " + text);
    }
    change = {change.last->fields};
  };
  for (const NodeState& state : story.states) {
    Burst& change = open[state.node];
    if (change.first != nullptr && state.time - change.first->time > kOneChange) finish(change);
    if (change.first == nullptr) change.first = &state;
    change.last = &state;
  }
  for (auto& [node, change] : open) finish(change);
  weigh_states(draft);
}

}  // namespace harness
