#include "harness/reconcile/replay/replay.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/base/shared.h"
#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/replayer.h"

namespace harness::reconcile {

namespace {

// Of replicas that differ without a model, only the occasion tells a flaw of deltas from one of merges.
void name_after_occasion(const Rules& rules, Failure& failure, const char* occasion) {
  if (!failure.names_flaw || (is_laws(rules.kind) && failure.law == kConvergence))
    failure.symptom += fmt::format(" {}", occasion);
}

const char* occasion_of(const Step& step) {
  using enum Step::Do;
  const Step::Do what = step.what;
  if (is_undo_or_redo(step.operation)) return step.operation["op"] == "undo" ? "after an undo" : "after a redo";
  if (what == kUpdate || what == kRemove) return "after an update";
  if (what == kMerge) return "after a merge";
  if (what == kDeliver) return "after a delta";
  if (what == kSync) return "after a sync";
  return what == kCollect ? "after garbage collection" : "after loading";
}

}  // namespace

Replay::Replay(Reconciler& reconciler, const Rules& rules, bool exact, Coverage& coverage)
    : rules_(rules),
      exact_(exact),
      states_(reconciler, rules, coverage),
      replicas_(static_cast<size_t>(rules.replicas)),
      nothing_read_{states_.model().empty(), nullptr},
      plain_(plain_names(rules.limits)),
      usage_(rules.limits),
      coverage_(coverage) {}

Outcome Replay::run(std::span<const Step> steps) {
  bool at_end = false;
  outcome_.steps.reserve(steps.size());
  deltas_.reserve(steps.size());
  try {
    for (int i = 0; i < rules_.replicas; ++i) {
      at(i).client.reading = &nothing_read_;
      at(i).disk.origins = {{i, 0}};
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
    if (is_about_a_value(failure)) name_after_occasion(rules_, *outcome_.failure, occasion_);
    if (failure.cause == Failure::Cause::kInvariant) name_broken_invariant(*outcome_.failure);
  }
  outcome_.work = states_.work();
  const bool describes = outcome_.failure || exact_;
  if (describes) describe_states();
  if (auto failure = states_.end(); failure && !outcome_.failure) {
    outcome_.failure = std::move(failure);
    outcome_.failed_at_end = true;
    if (!describes) describe_states();
  }
  return std::move(outcome_);
}

// The failing state is a merge that no replica holds, or else what a step has left at its replica.
void Replay::name_broken_invariant(Failure& failure) const {
  using enum Failure::BrokenBy;
  constexpr const char* kOccasions[] = {"at the start", "by an update", "by a merge", "by loading",
                                        "by garbage collection"};
  if (failure.origins.size() > 1) {
    failure.broken_by = kMerge;
  } else if (const int number = failure.origins.at(0).step; number > 0) {
    const Step& step = outcome_.steps[static_cast<size_t>(number - 1)].step;
    failure.broken_by = step.updates()                                  ? kUpdate
                        : step.receives_state() || step.receives_part() ? kMerge
                        : step.what == Do::kCollect                     ? kCollection
                                                                        : kLoading;
  }
  failure.symptom =
      fmt::format("invariant \"{}\" broken {}", failure.invariant, kOccasions[static_cast<size_t>(failure.broken_by)]);
}

// Performs the first step, or the transaction that begins with it. Returns how many steps that were.
size_t Replay::take_next(std::span<const Step> steps) {
  const Step& first = steps[0];
  const auto fits = [&](const Step& step) {
    return rules_.features.transactions && has_indexes(rules_.kind) && step.updates() && step.count == 1 &&
           !is_undo_or_redo(step.operation) && step.replica == first.replica;
  };
  size_t count = 1;
  while (count < steps.size() && fits(first) && fits(steps[count]) && steps[count].joined) ++count;
  given_number_ = steps[count - 1].number;
  given_unread_ = steps[count - 1].unread && rules_.features.live;
  require(!first.joined, first);
  if (first.updates() && has_edits(rules_.kind)) {
    edit(steps.first(count), count < steps.size() && steps[count].updates() && steps[count].replica == first.replica);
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
      replica.client = {&reading_of(replica), replica.state.known};
      outcome_.steps.back().text += abbreviated(states_.model().text(replica.client.reading->value));
      return true;
    case Do::kMerge:
      return merge(step);
    case Do::kDeliver:
      return deliver(step);
    case Do::kCatchUp:
    case Do::kOvertake:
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
  step.unread = false;  // until change() has left out a read
  occasion_ = occasion_of(step);
  if (!step.receives_state() && (rules_.local || step.operation.is_null())) step.other = step.replica;
  return outcome_.steps.emplace_back(TakenStep{std::move(step), std::move(text)});
}

void Replay::change(Replica& replica, State state) {
  state.name = replica.state.name;
  state.origins = {{outcome_.steps.back().step.replica, outcome_.steps.back().step.number}};
  replica.state = std::move(state);
  outcome_.steps.back().state = replica.state.json;
  replica.past.push_back({replica.state, given_number_, outcome_.steps.back().step.number});
  replica.predicted.reset();
  // A copy of a state with gaps need not show the same value.
  replica.unread = outcome_.steps.back().step.unread = given_unread_ && !states_.has_gaps(replica.state.known);
  coverage_.unread_steps += replica.unread;
  if (replica.unread) return;
  values_.emplace_back(outcome_.steps.size() - 1, &states_.read(replica.state).value);
  states_.check(replica.state);
}

// A read may repair a replica's caches. So where a history has no read, the value comes from a copy.
const Reading& Replay::reading_of(Replica& replica) {
  if (!replica.unread) return states_.read(replica.state);
  State copy = save(replica);
  copy.name = fmt::format("load(save({}))", copy.name);
  states_.check(copy);
  return states_.read(copy);
}

void Replay::describe_states() {
  for (TakenStep& taken : outcome_.steps) {
    taken.state = states_.shown_state(taken.state);
    taken.delta = states_.shown_delta(taken.delta);
  }
  if (outcome_.failure) outcome_.failure->state = states_.shown_state(outcome_.failure->state);
  for (const auto& [index, value] : values_) {
    if (index < outcome_.steps.size()) outcome_.steps[index].shows = abbreviated(states_.model().text(*value));
  }
}

Outcome replay_here(Reconciler& reconciler, const Rules& rules, const std::vector<Step>& steps, Coverage& coverage) {
  return Replay(reconciler, rules, false, coverage).run(steps);
}

Outcome replay(Reconciler& reconciler, const Rules& rules, const std::vector<Step>& steps, Coverage* coverage) {
  Coverage unused;
  reconciler.rehearse([&] { replay_here(reconciler, rules, steps, unused); });
  return replay_here(reconciler, rules, steps, coverage != nullptr ? *coverage : unused);
}

Outcome replay_exactly(Reconciler& reconciler, const History& history) {
  Coverage unused;
  const auto run = [&](const std::vector<Step>& steps) {
    return Replay(reconciler, history.rules, true, unused).run(steps);
  };
  // If an earlier history ends a child, the next child goes on after it, as a program would be started again.
  const Shared<size_t> begun(0);
  const auto run_earlier = [&] {
    while (*begun < history.earlier.size()) run(history.earlier[(*begun)++]);
  };
  const auto run_all = [&] {
    run_earlier();
    reconciler.begin_history();
    ++*begun;
    run(history.steps);
  };
  for (size_t children = 0; children <= history.earlier.size() && *begun <= history.earlier.size(); ++children) {
    if (reconciler.rehearse(run_all)) continue;
    run_earlier();
    break;
  }
  return run(history.steps);
}

std::vector<Step> steps_of(const Outcome& outcome) {
  std::vector<Step> steps;
  for (const TakenStep& taken : outcome.steps) steps.push_back(taken.step);
  return steps;
}

}  // namespace harness::reconcile
