#include "harness/reconcile/replay/replay.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/base/json_program.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/replayer.h"
#include "harness/reconcile/replay/series.h"
#include "harness/reconcile/replay/story.h"

namespace harness::reconcile {

Replay::Replay(Reconciler& reconciler, const Rules& rules, bool exact, Coverage& coverage)
    : rules_(rules),
      exact_(exact),
      states_(reconciler, rules),
      replicas_(static_cast<size_t>(rules.replicas)),
      plain_(plain_names(rules.limits)),
      usage_(rules.limits),
      coverage_(coverage) {
  coverage_.updates.resize(replicas_.size());
}

Outcome Replay::run(std::span<const Step> steps) {
  bool at_end = false;
  try {
    for (int i = 0; i < rules_.replicas; ++i) {
      at(i).client.reading.value = states_.model().empty();
      at(i).state = start_actor(i, new_actor(i, 0));
      states_.check(at(i).state);
    }
    while (!steps.empty()) steps = steps.subspan(take_next(steps));
    at_end = true;
    check_final_states();
    if (rules_.state_limit > 0) check_size_when_cleared();
  } catch (const Failure& failure) {
    outcome_.failure = failure;
    outcome_.failed_at_end = at_end;
  }
  if (outcome_.failure || exact_) describe_values();
  return std::move(outcome_);
}

// Performs the first step, or the transaction that begins with it. Returns how many steps that were.
size_t Replay::take_next(std::span<const Step> steps) {
  const Step& first = steps[0];
  const auto fits = [&](const Step& step) {
    return rules_.features.transactions && is_sequence(rules_.kind) && step.updates() && step.count == 1 &&
           step.replica == first.replica;
  };
  size_t count = 1;
  while (count < steps.size() && fits(first) && fits(steps[count]) && steps[count].joined) ++count;
  given_number_ = steps[count - 1].number;
  require(!first.joined, first);
  if (first.updates() && has_edits(rules_.kind)) {
    edit(steps.first(count));
  } else {
    require(take(first), first);
  }
  return count;
}

// A step that is not possible ends an exact replay. Other replays skip or adjust it.
void Replay::require(bool possible, const Step& step) const {
  if (possible || !exact_) return;
  throw Failure{Failure::Cause::kImpossible,
                fmt::format("step {} is not possible: {}", step.number, abbreviated(to_json(step).dump()))};
}

// Performs the step. Returns false if the step is not possible.
bool Replay::take(const Step& step) {
  Replica& replica = at(step.replica);
  const std::string actor = replica.state.name;
  switch (step.what) {
    case Do::kUpdate:
    case Do::kRemove:
      return update(step);
    case Do::kRead:
      if (rules_.local) return false;
      record(step, "a client is shown by " + actor + ": ");
      replica.client = {states_.read(replica.state), replica.state.known};
      outcome_.steps.back().text += abbreviated(states_.model().text(replica.client.reading.value));
      return true;
    case Do::kMerge:
      return merge(step);
    case Do::kDeliver:
      return deliver(step);
    case Do::kCatchUp:
      catch_up(step);
      return true;
    case Do::kPersist:
      record(step, actor + " persists its state");
      replica.disk = save(replica);
      return true;
    case Do::kCrash:
    case Do::kRestart:
      return restart(step);
    case Do::kReload:
      return reload(step);
    case Do::kSync:
      return sync(step);
    case Do::kCollect:
      return collect(step);
  }
  return false;
}

// Records a step. This happens before the code under test is asked, so that the report shows the step even if no
// answer comes.
TakenStep& Replay::record(Step step, std::string text) {
  step.number = static_cast<int>(outcome_.steps.size()) + 1;
  if (!step.receives_state() && (rules_.local || step.operation.is_null())) step.other = step.replica;
  return outcome_.steps.emplace_back(TakenStep{std::move(step), std::move(text)});
}

void Replay::change(Replica& replica, State state) {
  state.name = replica.state.name;
  state.origins = {outcome_.steps.back().step.number};
  replica.state = std::move(state);
  outcome_.steps.back().state = replica.state.json;
  replica.past.push_back({replica.state, given_number_, outcome_.steps.back().step.number});
  values_.emplace_back(outcome_.steps.size() - 1, &states_.read(replica.state).value);
  states_.check(replica.state);
}

void Replay::describe_values() {
  for (const auto& [index, value] : values_) {
    if (index < outcome_.steps.size()) outcome_.steps[index].shows = abbreviated(states_.model().text(*value));
  }
}

Outcome replay(Reconciler& reconciler, const Rules& rules, const std::vector<Step>& steps, Coverage* coverage) {
  Coverage unused;
  return Replay(reconciler, rules, false, coverage != nullptr ? *coverage : unused).run(steps);
}

Outcome replay_exactly(Reconciler& reconciler, const History& history) {
  Coverage unused;
  return Replay(reconciler, history.rules, true, unused).run(history.steps);
}

std::vector<Step> steps_of(const Outcome& outcome) {
  std::vector<Step> steps;
  for (const TakenStep& taken : outcome.steps) steps.push_back(taken.step);
  return steps;
}

}  // namespace harness::reconcile
