// The updates that a model or the program lists.
#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/replayer.h"
#include "harness/reconcile/replay/series.h"
#include "harness/reconcile/replay/story.h"

namespace harness::reconcile {

namespace {

// The harness cannot know how fast the operations of the kind `laws` make a program grow. So a series ends when the
// state or the list of operations gets large, and a long history gets no further updates.
constexpr size_t kMaxUpdatesOfAnySize = 40;
constexpr size_t kMaxListed = 500;
constexpr size_t kMaxStateBytes = 1 << 15;

}  // namespace

bool Replay::has_outgrown(const std::vector<Json>& listed, const State& state) const {
  return !exact_ && (listed.size() > kMaxListed || state.json.size() > kMaxStateBytes);
}

// The operations among which the step chooses. A new removal becomes an update if nothing can be removed.
std::vector<Json> Replay::options_of(Step& step, const Json& shown) {
  const bool own = is_laws(rules_.kind);
  const Model& model = states_.model();
  std::optional<Names> more;  // a saved operation may have any names
  if (!own && !step.operation.is_null()) more.emplace(step.names ? *step.names : plain_).add(names_in(step.operation));
  const Names& names = more ? *more : step.names ? *step.names : plain_;
  coverage_.could_remove = coverage_.could_remove || !model.removals(shown, names).empty();
  if (step.what == Do::kRemove) {
    std::vector<Json> removals = model.removals(shown, names);
    if (!removals.empty() || !step.operation.is_null()) return removals;
    step.what = Do::kUpdate;
    step.count = 1;
  }
  return own ? states_.own_operations(at(step.replica).state) : model.updates(shown, names);
}

// Sets the step's operation to one of those that are listed. False if there is none.
bool Replay::choose_operation(Step& step, const std::vector<Json>& listed) const {
  const auto same = std::find(listed.begin(), listed.end(), step.operation);
  if (listed.empty() || (exact_ && same == listed.end())) return false;
  step.choice =
      static_cast<uint32_t>(same == listed.end() ? step.choice % listed.size() : size_t(same - listed.begin()));
  step.operation = listed[step.choice];
  step.vary = is_laws(rules_.kind) ? 0 : std::min(step.vary, variable_names(step.operation));
  return true;
}

// Returns the next operation of a series of the kind `laws`, or null.
Json Replay::next_own_operation(const Step& step, const State& state) {
  const std::vector<Json> listed = states_.own_operations(state);
  if (listed.empty() || has_outgrown(listed, state)) return nullptr;
  const bool is_listed = std::find(listed.begin(), listed.end(), step.operation) != listed.end();
  return is_listed ? step.operation : listed[step.choice % listed.size()];
}

bool Replay::admit(const Json& operation, const std::string& actor, int64_t clock) {
  return !operation.is_null() && states_.updates() < kMostUpdates &&
         usage_.admit(is_laws(rules_.kind) ? Json::object() : operation, actor, clock);
}

Replay::Prepared Replay::prepare(Replica& replica, const View& view, const Json& operation, int64_t clock) {
  const Model& model = states_.model();
  const std::string& actor = replica.state.name;
  const std::vector<Known> saw = states_.known(view.known);
  Update update{operation, view.known, {}};
  model.complete(update.operation, {actor, replica.additions, view.reading->answer, saw, states_.updates(), clock});
  Json request = is_laws(rules_.kind) ? Json{{"op", "update"}, {"operation", update.operation}} : update.operation;
  request["actor"] = actor;
  if (carries_context()) {
    request["context"] = view.reading->answer.is_null() ? Json() : view.reading->answer.value("context", Json());
  }
  // A causal context covers not only the values that were read, but also the writes that they replaced. That holds
  // even if this replica never received those writes.
  if (model.has_causal_context()) {
    for (const Known& each : saw) update.saw |= each.update->supersedes;
  }
  std::string sentence = sentence_of(rules_, model, update.operation, actor);
  return {std::move(update), std::move(request), std::move(sentence)};
}

bool Replay::carries_context() const {
  return states_.model().has_causal_context() || (!rules_.local && !states_.model().removes_by_tags());
}

std::string Replay::remark_on(const View& view) const {
  if (rules_.local || !carries_context()) return "";
  const bool nothing = view.reading->value == states_.model().empty();
  return "; its author had been shown " +
         (nothing ? "nothing" : abbreviated(states_.model().text(view.reading->value)));
}

bool Replay::update(Step step) {
  Replica& replica = at(step.replica);
  const Reading& before = reading_of(replica);
  View view = rules_.local ? View{&before, replica.state.known} : at(step.other).client;
  const std::vector<Json> listed = options_of(step, view.reading->value);
  if (!choose_operation(step, listed)) return false;
  const bool own = is_laws(rules_.kind);
  if (own && states_.updates() > kMaxUpdatesOfAnySize && has_outgrown(listed, replica.state)) return false;
  const std::vector<Json> planned =
      own ? std::vector<Json>(1, step.operation) : operations_of(step, listed, rules_.limits, usage_);
  if (!admit(planned[0], replica.state.name, step.clock)) return false;

  TakenStep& taken = record({.what = step.what,
                             .replica = step.replica,
                             .other = step.other,
                             .choice = step.choice,
                             .operation = planned[0],
                             .clock = step.clock},
                            "");
  begin_updates(replica);
  const std::string remark = remark_on(view);
  const Prepared first = prepare(replica, view, taken.operations.emplace_back(planned[0]), step.clock);
  taken.text = first.sentence + remark;
  State state = attempt(replica.state, first, &before.value);
  // The record grows with each update, so that it ends with the one that gets no answer.
  for (size_t i = 1; taken.step.count < step.count; ++i) {
    Json operation = own ? next_own_operation(step, state) : i < planned.size() ? planned[i] : Json();
    if (!admit(operation, state.name, step.clock)) break;
    if (rules_.local) view.known = state.known;
    if (rules_.local && carries_context()) view.reading = &states_.read(state);
    taken.step.operation = step.operation;
    taken.step.vary = step.vary;
    const Prepared next = prepare(replica, view, taken.operations.emplace_back(std::move(operation)), step.clock);
    taken.text = sentence_of_series(first.sentence, next.sentence, ++taken.step.count) + remark;
    state = attempt(state, next, nullptr);
  }
  const bool is_refused = taken.refusals == taken.step.count;
  if (is_refused) deltas_.pop_back();
  change(replica, std::move(state));
  if (is_refused) return !exact_ || taken.step.count == step.count;
  taken.has_unusual_name = step.names && !own && !other_than(plain_, names_in(planned[0])).empty();
  coverage_.awkward_names += taken.has_unusual_name;
  check_effect(taken.step, first.request, before.value, replica);
  return !exact_ || taken.step.count == step.count;
}

// This function and the next three work on the step that was recorded last.
void Replay::begin_updates(Replica& replica) {
  deltas_.push_back({{states_.updates()}, given_number_, 0});
  State& before = replica.before_update.emplace(replica.state);
  before.name = fmt::format("[the state of {} before step {}]", replica.state.name, outcome_.steps.size());
}

// Returns the number of the update.
size_t Replay::add_update(const State& state, Update update) {
  Updates& added = deltas_.back().what.updates;
  const size_t number = states_.add(state.known | added, std::move(update));
  added.set(number);
  authors_.push_back(state.name);
  return number;
}

States::Updated Replay::send(const State& state, const Json& request) {
  Produced<StepDeltas>& deltas = deltas_.back();
  States::Updated updated = states_.update(state, request, deltas.what.updates);
  deltas.number = outcome_.steps.back().step.number;
  if (!updated.refusal) outcome_.steps.back().delta = deltas.what.texts.emplace_back(std::move(updated.delta));
  return updated;
}

// Makes an update that may be refused. `was` is the value of `state`, or null if that has not been read.
State Replay::attempt(const State& state, const Prepared& prepared, const Json* was) {
  TakenStep& taken = outcome_.steps.back();
  const size_t number = add_update(state, prepared.update);
  States::Updated updated = send(state, prepared.request);
  states_.conclude(prepared.request, taken.step.number, updated);
  taken.refusals += updated.refusal.has_value();
  taken.result = std::move(updated.result);
  taken.text += remark_on_answer(taken, updated.refusal.value_or(""));
  if (!updated.refusal) {
    count_update(prepared.update.operation, state.name);
    return std::move(updated.state);
  }
  deltas_.back().what.updates.reset(number);
  authors_.pop_back();
  ++coverage_.refusals;
  // Within a series, a live replica has lost its earlier value by now.
  if (was == nullptr && !rules_.features.live) was = &states_.read(state).value;
  if (was != nullptr) states_.check_refusal(*was, updated.state);
  return std::move(updated.state);
}

void Replay::check_effect(const Step& step, const Json& request, const Json& was, Replica& replica) {
  const bool changed = was != reading_of(replica).value;
  coverage_.changes += changed;
  if (request.contains("time") && request.contains("value") && step.count == 1)
    compare_with_previous_write(request, replica.state, changed);
  // Check that merging the old state cannot undo the update. This is needed only for CRDTs without a reference model,
  // because a model would detect the undone update anyway. A live replica would have to be saved at every step.
  if (is_laws(rules_.kind) && can_merge() && !rules_.features.live)
    check_growth(states_, *replica.before_update, replica.state);
}

// A register that always drops its author's second write within a tick still converges, and the model cannot tell it
// from one that breaks ties by the values.
void Replay::compare_with_previous_write(const Json& write, const State& state, bool changed) {
  const Json previous = std::exchange(last_writes_[state.name + write.value("path", Json()).dump()], write);
  if (previous.is_null()) return;
  coverage_.earlier_times += write["time"] < previous["time"];
  if (write["time"] != previous["time"] || write["value"] == previous["value"]) return;
  ++coverage_.equal_times;
  if (changed || !states_.ignores_second_write(write, previous["value"])) return;
  throw Failure{.cause = Failure::Cause::kWrongValue,
                .text = fmt::format("then {} has dropped {}: when two of its own writes have the same timestamp, it "
                                    "keeps the first, regardless of their values",
                                    state.name, printed_name(write["value"])),
                .symptom = "dropped write",
                .state = state.json,
                .expected = write["value"],
                .shown = states_.read(state).value};
}

// Counts the update that was added last.
void Replay::count_update(const Json& operation, const std::string& actor) {
  const TakenStep& taken = outcome_.steps.back();
  const size_t number = states_.updates() - 1;
  coverage_.concurrent_pairs += static_cast<int64_t>(number - states_.causes_of(number).count());
  const auto raise = [](int64_t& most, size_t now) { most = std::max(most, static_cast<int64_t>(now)); };
  ++coverage_.updates[static_cast<size_t>(taken.step.replica)];
  coverage_.removals += taken.step.what == Do::kRemove;
  raise(coverage_.most_updates, ++updates_by_[actor]);
  raise(coverage_.most_actors, updates_by_.size());
  if (is_laws(rules_.kind)) return;
  raise(coverage_.most_items, usage_.items());
  raise(coverage_.most_keys, usage_.keys());
  raise(coverage_.latest_time, operation.value("time", size_t{0}));
  coverage_.has_names |= usage_.items() + usage_.keys() > 0 || operation.contains("value");
  if (operation.contains("value")) coverage_.equal_writes += !written_.insert(operation["value"]).second;
  if (!operation.contains("amount")) return;
  const int64_t amount = operation["amount"];
  const auto [least, greatest] = coverage_.amounts.value_or(std::pair(amount, amount));
  coverage_.amounts = {std::min(least, amount), std::max(greatest, amount)};
}

}  // namespace harness::reconcile
