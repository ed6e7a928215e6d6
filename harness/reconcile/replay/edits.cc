// The edits of lists, texts, trees and documents (edit_model.h).
#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/replay/replayer.h"
#include "harness/reconcile/replay/story.h"

namespace harness::reconcile {

// Performs one step, or the steps of one transaction. `goes_on`: the next step is an edit at the same replica.
void Replay::edit(std::span<const Step> steps, bool goes_on) {
  Replica& replica = at(steps[0].replica);
  const Json before = replica.predicted ? *replica.predicted : reading_of(replica).value;
  bool is_predicted = true;
  Json shown = before, requests = Json::array();
  for (const Step& step : steps) {
    const EditModel& model = *states_.edit_model();
    const Json operation = model.fit(step.operation.is_null() ? model.generate(step, shown) : step.operation, shown);
    const bool admitted = (requests.empty() || model.may_go_on()) && admit(operation, replica.state.name);
    require(admitted && operation == step.operation, step);
    if (!admitted) continue;
    const bool removes = operation["op"] == "delete" || operation["op"] == "remove";
    record({.what = removes ? Do::kRemove : Do::kUpdate,
            .replica = step.replica,
            .operation = operation,
            .joined = !requests.empty()},
           "");
    if (requests.empty()) begin_updates(replica);
    is_predicted &= add_edits(step, shown, requests);
  }
  if (requests.empty()) return;
  if (outcome_.steps.back().step.joined) {
    ++coverage_.transactions;
    requests = Json::array({{{"op", "transaction"}, {"actor", replica.state.name}, {"updates", requests}}});
  }
  State state = replica.state;
  for (const Json& request : requests) state = send(state, request).state;
  change(replica, std::move(state));
  coverage_.could_remove = true;
  // Then not even a request to save comes between two edits.
  if (replica.unread && goes_on && is_predicted) replica.predicted = std::move(shown);
  coverage_.changes += (replica.predicted ? *replica.predicted : reading_of(replica).value) != before;
}

// Adds the edit of the step that was just recorded, and the rest of its series. Returns Edit::is_predicted.
bool Replay::add_edits(const Step& step, Json& shown, Json& requests) {
  EditModel& model = *states_.edit_model();
  TakenStep& taken = outcome_.steps.back();
  const State& state = at(step.replica).state;
  std::vector<std::string> sentences;
  Json operation = taken.step.operation;
  bool is_predicted = true;
  if (taken.step.joined) model.join_transaction();
  do {
    const Updates saw = state.known | deltas_.back().what.updates;
    EditModel::Edit made = model.perform(taken.operations.emplace_back(operation), state.name, saw, shown);
    add_update(state, {operation, saw, {}});
    count_update(operation, state.name);
    requests.emplace_back(std::move(made.request))["actor"] = state.name;
    is_predicted &= made.is_predicted;
    const bool is_awkward = step.names && !other_than(plain_, names_in(operation)).empty();
    coverage_.awkward_names += is_awkward;
    taken.has_unusual_name |= is_awkward || operation.value("bytes", 1) > 1;
    coverage_.undos += is_undo_or_redo(operation);
    sentences.push_back(std::move(made.sentence));
    operation = std::ssize(sentences) < step.count && !is_undo_or_redo(operation) && model.may_go_on()
                    ? model.fit(model.successor(operation, step.vary), shown)
                    : Json();
  } while (admit(operation, state.name));
  const int count = taken.step.count = static_cast<int>(sentences.size());
  taken.step.vary = count > 1 && step.vary > 0;
  taken.text = count > 1 ? sentence_of_series(sentences[0], sentences.back(), count) : sentences[0];
  if (taken.step.joined) taken.text += ", in the same transaction";
  require(count == step.count, step);
  return is_predicted;
}

}  // namespace harness::reconcile
