#include "harness/reconcile/replay/replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/json_program.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/series.h"
#include "harness/reconcile/replay/story.h"

namespace harness::reconcile {

namespace {

using Do = Step::Do;

class Replay {
 public:
  Replay(Reconciler& reconciler, const Rules& rules, bool exact, Coverage& coverage)
      : rules_(rules),
        exact_(exact),
        states_(reconciler, rules),
        replicas_(static_cast<size_t>(rules.replicas)),
        plain_(plain_names(rules.limits)),
        usage_(rules.limits),
        coverage_(coverage) {
    coverage_.updates.resize(replicas_.size());
  }

  Outcome run(std::span<const Step> steps) {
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

 private:
  // What the author of an update has seen.
  struct View {
    Reading reading;
    Updates known;
  };
  // A state or deltas, with the step that produced it.
  template <typename T>
  struct Produced {
    T what;
    int given_number;  // the step's id in the input history, by which other steps refer to it
    int number;        // the step's position in the replayed history
  };
  // The deltas of one step or transaction. They are delivered together and in their order, so a replica knows all or
  // none.
  struct StepDeltas {
    size_t first_update;
    Updates updates = {};
    std::vector<std::string> texts = {};
  };
  struct Replica {
    State state;  // `state.name` is the name of the replica's current actor
    State disk;
    View client;                         // what the last read at this replica returned
    std::vector<Produced<State>> past;   // every state that the replica has held; the last one is `state`
    std::optional<State> before_update;  // the state before the replica's latest update
    int lives = 0;
    int additions = 0;  // how many additions the replica has made since its last restart
  };

  bool can_merge() const { return rules_.merges && replicas_.size() > 1; }
  Replica& at(int index) { return replicas_[static_cast<size_t>(index)]; }

  // Libraries keep a delta that came too early, but their live replicas do not pass it on.
  bool can_send(const State& state) const {
    return knows_collected(state) && !(rules_.features.live && states_.has_gaps(state.known));
  }
  bool knows_collected(const State& state) const { return (collected_ & ~state.known).none(); }

  State save(Replica& replica) {
    State saved = states_.save(replica.state);
    if (rules_.features.live && !replica.past.empty()) replica.past.back().what.json = saved.json;
    return saved;
  }

  void check_final_states() {
    std::vector<State> held;
    for (Replica& replica : replicas_) {
      State saved = save(replica);
      if (can_send(saved)) held.push_back(saved);
      if (!rules_.features.live) continue;
      saved.name = fmt::format("load(save({}))", saved.name);
      states_.check_equal(kPersistence, saved, replica.state);
    }
    if (!can_merge() || held.size() < 2) return;
    check_merging(states_, held);
    const auto& [a, b] = std::tie(replicas_[0].before_update, replicas_[1].before_update);
    if (!rules_.features.live && a && b && can_send(*a) && can_send(*b))
      check_crossing(states_, held[0], *a, held[1], *b);
  }

  void describe_values() {
    for (const auto& [index, value] : values_) {
      if (index < outcome_.steps.size()) outcome_.steps[index].shows = abbreviated(states_.model().text(*value));
    }
  }

  // Returns the name of the replica's next actor. `number` is as Step::actor.
  std::string new_actor(int index, int number) {
    Replica& replica = at(index);
    replica.additions = 0;
    states_.count_actor();
    if (number > 0) return fmt::format("r{}", number);
    const int life = replica.lives++;
    return life == 0 ? fmt::format("r{}", index + 1) : fmt::format("r{}.{}", index + 1, life);
  }

  State start_actor(int index, const std::string& actor) {
    return states_.load(at(index).disk, fmt::format("r{}", index + 1), actor);
  }

  // Records a step. This happens before the code under test is asked, so that the report shows the step even if no
  // answer comes.
  TakenStep& record(Step step, std::string text) {
    step.number = static_cast<int>(outcome_.steps.size()) + 1;
    if (!step.receives_state() && (rules_.local || step.operation.is_null())) step.other = step.replica;
    return outcome_.steps.emplace_back(TakenStep{std::move(step), std::move(text)});
  }

  void change(Replica& replica, State state) {
    state.name = replica.state.name;
    state.origins = {outcome_.steps.back().step.number};
    replica.state = std::move(state);
    outcome_.steps.back().state = replica.state.json;
    replica.past.push_back({replica.state, given_number_, outcome_.steps.back().step.number});
    values_.emplace_back(outcome_.steps.size() - 1, &states_.read(replica.state).value);
    states_.check(replica.state);
  }

  // Performs the first step, or the transaction that begins with it. Returns how many steps that were.
  size_t take_next(std::span<const Step> steps) {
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
  void require(bool possible, const Step& step) const {
    if (possible || !exact_) return;
    throw Failure{Failure::Cause::kImpossible,
                  fmt::format("step {} is not possible: {}", step.number, abbreviated(to_json(step).dump()))};
  }

  // Performs the step. Returns false if the step is not possible.
  bool take(const Step& step) {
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

  // Returns the old state of replica `step.other` that this step merges. Returns null if the step merges that replica's
  // current state.
  const Produced<State>* late_state(const Step& step) {
    const std::vector<Produced<State>>& past = at(step.other).past;
    if (past.empty() || (step.source == 0 && step.choice % 2 == 0)) return nullptr;
    const Produced<State>* late = &past[step.choice / 2 % past.size()];
    for (const Produced<State>& each : past) {
      if (step.source > 0 && each.given_number <= step.source) late = &each;
    }
    while (late != &past.back() && late->what.json.empty()) ++late;  // a live replica has saved only some
    return late == &past.back() ? nullptr : late;
  }

  bool merge(const Step& step) {
    Replica& replica = at(step.replica);
    const Produced<State>* late = late_state(step);
    if (!can_merge() || (step.other == step.replica && late == nullptr)) return false;
    const State& sent = late != nullptr ? late->what : at(step.other).state;
    if (!can_send(sent)) return false;
    record({.what = Do::kMerge,
            .replica = step.replica,
            .other = step.other,
            .source = late != nullptr ? late->number : 0},
           fmt::format("{} merges what {} {}", replica.state.name, sent.name,
                       late != nullptr ? fmt::format("held after step {}", late->number) : "holds"));
    ++coverage_.merges;
    if (late == nullptr) save(at(step.other));
    change(replica, states_.merge(replica.state, sent));
    return true;
  }

  bool sync(const Step& step) {
    Replica& replica = at(step.replica);
    const State& sender = at(step.other).state;
    if (!rules_.features.sync || step.other == step.replica || !can_send(sender)) return false;
    record({.what = Do::kSync, .replica = step.replica, .other = step.other},
           fmt::format("{} syncs from {}", replica.state.name, sender.name));
    ++coverage_.syncs;
    change(replica, states_.sync(replica.state, sender));
    return true;
  }

  bool claim_actor_number(int number) {
    return number > rules_.replicas && static_cast<size_t>(number) <= rules_.limits.max_actor_number &&
           actor_numbers_.insert(number).second;
  }

  bool restart(const Step& step) {
    Replica& replica = at(step.replica);
    const bool crashes = step.what == Do::kCrash;
    if ((crashes && !knows_collected(replica.disk)) || (step.actor > 0 && !claim_actor_number(step.actor)))
      return false;
    const std::string actor = new_actor(step.replica, step.actor);
    coverage_.crashes += crashes;
    const char* how = crashes ? "crashes, and restarts with its persisted state" : "restarts, and loses nothing";
    record(step, fmt::format("{} {}; it is now {}", replica.state.name, how, actor));
    if (!crashes) replica.disk = save(replica);
    replica.state = start_actor(step.replica, actor);
    if (crashes || rules_.features.live) change(replica, replica.state);
    return true;
  }

  bool reload(const Step& step) {
    if (!rules_.features.live) return false;
    Replica& replica = at(step.replica);
    record(step, replica.state.name + " is saved and loaded again");
    ++coverage_.reloads;
    change(replica, states_.load(save(replica), replica.state.object, replica.state.name));
    return true;
  }

  // An update is stable at a replica if all replicas know it, and this one knows all that is concurrent with it.
  bool collect(const Step& step) {
    Replica& replica = at(step.replica);
    Updates stable = states_.seen_by_all_but(replica.state.known);
    for (const Replica& each : replicas_) {
      stable &= states_.has_gaps(each.state.known) ? Updates() : each.state.known;
      if (!rules_.local) stable &= each.client.known;
    }
    if (!rules_.features.collect || stable.none()) return false;
    std::map<std::string, int> counts;
    for (const Known& each : states_.known(stable)) ++counts[authors_[each.number]];
    record(step, fmt::format("{} collects garbage; the stable updates are {}", replica.state.name,
                             abbreviated(Json(counts).dump())));
    ++coverage_.collections;
    collected_ |= stable;
    change(replica, states_.collect(replica.state, counts));
    return true;
  }

  // The operations among which the step chooses. A new removal becomes an update if nothing can be removed.
  std::vector<Json> options_of(Step& step, const Json& shown) {
    const bool own = is_laws(rules_.kind);
    const Model& model = states_.model();
    Names names = step.names ? *step.names : plain_;
    if (!own) names.add(names_in(step.operation));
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
  bool choose_operation(Step& step, const std::vector<Json>& listed) const {
    const auto same = std::find(listed.begin(), listed.end(), step.operation);
    if (listed.empty() || (exact_ && same == listed.end())) return false;
    step.choice =
        static_cast<uint32_t>(same == listed.end() ? step.choice % listed.size() : size_t(same - listed.begin()));
    step.operation = listed[step.choice];
    step.vary = is_laws(rules_.kind) ? 0 : std::min(step.vary, variable_names(step.operation));
    return true;
  }

  // Returns the next operation of a series of the kind `laws`, or null. The harness cannot know how fast the program's
  // own operations make it grow, so a series ends when the state or the list of operations gets large.
  Json next_own_operation(const Step& step, const State& state) {
    constexpr size_t kMaxListed = 500;
    constexpr size_t kMaxStateBytes = 1 << 15;
    const std::vector<Json> listed = states_.own_operations(state);
    if (listed.empty() || (!exact_ && (listed.size() > kMaxListed || state.json.size() > kMaxStateBytes)))
      return nullptr;
    const bool is_listed = std::find(listed.begin(), listed.end(), step.operation) != listed.end();
    return is_listed ? step.operation : listed[step.choice % listed.size()];
  }

  bool admit(const Json& operation, const std::string& actor, int64_t clock = 0) {
    return !operation.is_null() && states_.updates() < kMostUpdates &&
           usage_.admit(is_laws(rules_.kind) ? Json::object() : operation, actor, clock);
  }

  // An update that is ready to be sent.
  struct Prepared {
    Update update;
    Json request;
    std::string sentence;
  };

  Prepared prepare(Replica& replica, const View& view, const Json& operation, int64_t clock) {
    const Model& model = states_.model();
    const std::string& actor = replica.state.name;
    const std::vector<Known> saw = states_.known(view.known);
    Update update{operation, view.known, {}};
    model.complete(update.operation, {actor, replica.additions, view.reading.answer, saw, states_.updates(), clock});
    Json request = is_laws(rules_.kind) ? Json{{"op", "update"}, {"operation", update.operation}} : update.operation;
    request["actor"] = actor;
    if (carries_context()) {
      request["context"] = view.reading.answer.is_null() ? Json() : view.reading.answer.value("context", Json());
    }
    // A causal context covers not only the values that were read, but also the writes that they replaced. That holds
    // even if this replica never received those writes.
    if (model.has_causal_context()) {
      for (const Known& each : saw) update.saw |= each.update->supersedes;
    }
    std::string sentence = sentence_of(rules_, model, update.operation, actor);
    return {std::move(update), std::move(request), std::move(sentence)};
  }

  bool carries_context() const {
    return states_.model().has_causal_context() || (!rules_.local && !states_.model().removes_by_tags());
  }

  std::string remark_on(const View& view) const {
    if (rules_.local || !carries_context()) return "";
    const bool nothing = view.reading.value == states_.model().empty();
    return "; its author had been shown " +
           (nothing ? "nothing" : abbreviated(states_.model().text(view.reading.value)));
  }

  bool update(Step step) {
    Replica& replica = at(step.replica);
    View view = rules_.local ? View{states_.read(replica.state), replica.state.known} : at(step.other).client;
    const std::vector<Json> listed = options_of(step, view.reading.value);
    if (!choose_operation(step, listed)) return false;
    const bool own = is_laws(rules_.kind);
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
    const State& before = begin_updates(replica);
    const std::string remark = remark_on(view);
    const Prepared first = prepare(replica, view, taken.operations.emplace_back(planned[0]), step.clock);
    taken.text = first.sentence + remark;
    add_update(replica.state, first.update);
    State state = send(replica.state, first.request);
    // The record grows with each update, so that it ends with the one that gets no answer.
    for (size_t i = 1; taken.step.count < step.count; ++i) {
      Json operation = own ? next_own_operation(step, state) : i < planned.size() ? planned[i] : Json();
      if (!admit(operation, state.name, step.clock)) break;
      if (rules_.local) view.known = state.known;
      if (rules_.local && carries_context()) view.reading = states_.read(state);
      taken.step.operation = step.operation;
      taken.step.vary = step.vary;
      Prepared next = prepare(replica, view, taken.operations.emplace_back(std::move(operation)), step.clock);
      taken.text = sentence_of_series(first.sentence, next.sentence, ++taken.step.count) + remark;
      add_update(state, std::move(next.update));
      state = send(state, next.request);
    }
    change(replica, std::move(state));
    if (step.names && !own) coverage_.awkward_names += !other_than(plain_, names_in(planned[0])).empty();
    check_effect(taken.step, first.request, before, replica.state);
    return !exact_ || taken.step.count == step.count;
  }

  // Performs one step on a list, a text or a tree, or the steps of one transaction.
  void edit(std::span<const Step> steps) {
    Replica& replica = at(steps[0].replica);
    const Json& before = states_.read(replica.state).value;
    Json shown = before, requests = Json::array();
    for (const Step& step : steps) {
      const EditModel& model = *states_.edit_model();
      const Json operation = model.fit(step.operation.is_null() ? model.generate(step, shown) : step.operation, shown);
      const bool admitted = admit(operation, replica.state.name);
      require(admitted && operation == step.operation, step);
      if (!admitted) continue;
      const bool removes = operation["op"] == "delete" || operation["op"] == "remove";
      record({.what = removes ? Do::kRemove : Do::kUpdate,
              .replica = step.replica,
              .operation = operation,
              .joined = !requests.empty()},
             "");
      if (requests.empty()) begin_updates(replica);
      add_edits(step, shown, requests);
    }
    if (requests.empty()) return;
    if (outcome_.steps.back().step.joined) {
      ++coverage_.transactions;
      requests = Json::array({{{"op", "transaction"}, {"actor", replica.state.name}, {"updates", requests}}});
    }
    State state = replica.state;
    for (const Json& request : requests) state = send(state, request);
    change(replica, std::move(state));
    coverage_.could_remove = true;
    coverage_.changes += states_.read(replica.state).value != before;
  }

  // Adds the edit of the step that was just recorded, and the rest of its series.
  void add_edits(const Step& step, Json& shown, Json& requests) {
    EditModel& model = *states_.edit_model();
    TakenStep& taken = outcome_.steps.back();
    const State& state = at(step.replica).state;
    std::vector<std::string> sentences;
    Json operation = taken.step.operation;
    do {
      const Updates saw = state.known | deltas_.back().what.updates;
      EditModel::Edit made = model.perform(taken.operations.emplace_back(operation), state.name, saw, shown);
      add_update(state, {operation, saw, {}});
      requests.emplace_back(std::move(made.request))["actor"] = state.name;
      sentences.push_back(std::move(made.sentence));
      operation = std::ssize(sentences) < step.count ? model.fit(model.successor(operation, step.vary), shown) : Json();
    } while (admit(operation, state.name));
    const int count = taken.step.count = static_cast<int>(sentences.size());
    taken.step.vary = count > 1 && step.vary > 0;
    taken.text = count > 1 ? sentence_of_series(sentences[0], sentences.back(), count) : sentences[0];
    if (taken.step.joined) taken.text += ", in the same transaction";
    require(count == step.count, step);
  }

  // This function and the next two work on the step that was recorded last. Returns the state before that step.
  const State& begin_updates(Replica& replica) {
    deltas_.push_back({{states_.updates()}, given_number_, 0});
    State& before = replica.before_update.emplace(replica.state);
    before.name = fmt::format("[the state of {} before step {}]", replica.state.name, outcome_.steps.size());
    return before;
  }

  void add_update(const State& state, Update update) {
    count(outcome_.steps.back(), update.operation, state.name);
    Updates& added = deltas_.back().what.updates;
    const size_t number = states_.add(state.known | added, std::move(update));
    added.set(number);
    authors_.push_back(state.name);
    coverage_.concurrent_pairs += static_cast<int64_t>(number - states_.causes_of(number).count());
  }

  State send(const State& state, const Json& request) {
    Produced<StepDeltas>& deltas = deltas_.back();
    States::Updated updated = states_.update(state, request, deltas.what.updates);
    deltas.number = outcome_.steps.back().step.number;
    outcome_.steps.back().delta = deltas.what.texts.emplace_back(std::move(updated.delta));
    return std::move(updated.state);
  }

  void check_effect(const Step& step, const Json& request, const State& before, const State& after) {
    const bool changed = states_.read(before).value != states_.read(after).value;
    coverage_.changes += changed;
    if (request.contains("time") && request.contains("value") && step.count == 1)
      compare_with_previous_write(request, after, changed);
    // Check that merging the old state cannot undo the update. This is needed only for CRDTs without a reference model,
    // because a model would detect the undone update anyway. A live replica would have to be saved at every step.
    if (is_laws(rules_.kind) && can_merge() && !rules_.features.live) check_growth(states_, before, after);
  }

  // A register that always drops its author's second write within a tick still converges, and the model cannot tell it
  // from one that breaks ties by the values.
  void compare_with_previous_write(const Json& write, const State& state, bool changed) {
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
                  .state = state.json,
                  .expected = write["value"],
                  .shown = states_.read(state).value};
  }

  void count(const TakenStep& taken, const Json& operation, const std::string& actor) {
    const auto raise = [](int64_t& most, size_t now) { most = std::max(most, static_cast<int64_t>(now)); };
    ++coverage_.updates[static_cast<size_t>(taken.step.replica)];
    coverage_.removals += taken.step.what == Do::kRemove;
    raise(coverage_.most_actors, usage_.actors());
    raise(coverage_.most_updates, usage_.updates_by(actor));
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

  // The indices in `deltas_` of what may be delivered to the replica now. With `repeated`, these are updates that the
  // replica already has; otherwise they are updates that the replica lacks.
  std::vector<size_t> deliverable(const Replica& replica, bool repeated) const {
    std::vector<size_t> indices;
    if (rules_.deltas == Deltas::kNone || (repeated && rules_.deltas == Deltas::kCausal)) return indices;
    const Updates& known = replica.state.known;
    for (size_t i = 0; i < deltas_.size(); ++i) {
      const size_t update = deltas_[i].what.first_update;
      if (collected_[update]) continue;
      const bool in_order = (states_.causes_of(update) & ~known).none();
      if (known[update] == repeated && (in_order || rules_.deltas == Deltas::kAny)) indices.push_back(i);
    }
    return indices;
  }

  bool deliver(const Step& step) {
    constexpr uint32_t kOneInSoManyIsRepeated = 4;
    const Replica& replica = at(step.replica);
    if (step.source == 0) {
      const auto options =
          deliverable(replica, rules_.deltas == Deltas::kAny && step.choice % kOneInSoManyIsRepeated == 0);
      if (!options.empty())
        apply(step.replica, deltas_[options[step.choice / kOneInSoManyIsRepeated % options.size()]]);
      return !options.empty();
    }
    for (const bool repeated : {false, true}) {
      for (const size_t index : deliverable(replica, repeated)) {
        if (deltas_[index].given_number != step.source) continue;
        apply(step.replica, deltas_[index]);
        return true;
      }
    }
    return false;
  }

  // Delivers the deltas that the replica lacks. `step.choice` decides whether the oldest or the newest deliverable
  // delta comes first.
  void catch_up(const Step& step) {
    for (std::vector<size_t> lacking; !(lacking = deliverable(at(step.replica), false)).empty();) {
      apply(step.replica, deltas_[step.choice % 2 == 0 ? lacking.front() : lacking.back()]);
    }
  }

  void apply(int index, const Produced<StepDeltas>& deltas) {
    Replica& replica = at(index);
    const size_t update = deltas.what.first_update;
    const auto count = static_cast<int64_t>(deltas.what.texts.size());
    const bool repeated = replica.state.known[update];
    coverage_.deltas += count;
    coverage_.deltas_repeated += repeated ? count : 0;
    coverage_.deltas_out_of_order += (states_.causes_of(update) & ~replica.state.known).any() ? count : 0;
    record({.what = Do::kDeliver, .replica = index, .source = deltas.number},
           fmt::format("{} applies the {} of step {}{}", replica.state.name,
                       count == 1 ? "delta" : fmt::format("{} deltas", count), deltas.number,
                       repeated ? ", which it has already seen" : ""));
    State state = replica.state;
    for (const std::string& delta : deltas.what.texts) state = states_.apply(state, deltas.what.updates, delta);
    change(replica, std::move(state));
  }

  // Checks that the state is small once all its data is gone. The first replica receives all updates, and a client then
  // removes or replaces everything. The remaining state must not exceed Rules::state_limit.
  void check_size_when_cleared() {
    constexpr size_t kQuoted = 60;
    const size_t length = outcome_.steps.size();
    for (int other = 1; other < rules_.replicas; ++other) take({.what = Do::kMerge, .other = other});
    catch_up({});
    take({.what = Do::kRead});
    const State& left = replicas_[0].state;
    const Model& model = states_.model();
    const std::vector<Json> updates = model.updates(states_.read(left).value, plain_);
    const bool replaces = !updates.empty() && updates[0]["op"] == "write";
    if (replaces) update({.what = Do::kUpdate});
    for (Json before; !model.removals(states_.read(left).value, plain_).empty() && states_.updates() < kMostUpdates &&
                      std::exchange(before, states_.read(left).value) != states_.read(left).value;) {
      update({.what = Do::kRemove});
      take({.what = Do::kRead});
    }
    if (rules_.features.collect) {
      for (int other = 0; other < rules_.replicas; ++other) {
        for (const Do what : {Do::kMerge, Do::kCatchUp, Do::kRead}) take({.what = what, .replica = other});
      }
      take({.what = Do::kCollect});
    }
    save(replicas_[0]);
    if (left.json.size() <= rules_.state_limit) return;
    outcome_.steps.resize(length);  // do not save the steps that cleared the data, because every replay adds them again
    throw Failure{.cause = Failure::Cause::kTooLarge,
                  .text = fmt::format("after a history of {} steps {}, the remaining state takes {} bytes; at most {} "
                                      "are allowed. It begins with {}",
                                      length,
                                      replaces ? "in which one value replaces all others"
                                               : "in which everything that was added is removed",
                                      left.json.size(), rules_.state_limit, abbreviated(left.json, kQuoted)),
                  .state = left.json};
  }

  const Rules& rules_;
  const bool exact_;
  States states_;
  std::vector<Replica> replicas_;
  int given_number_ = 0;                      // the id that the current step has in the input history
  std::vector<Produced<StepDeltas>> deltas_;  // of each step that updated, in their order
  std::vector<std::string> authors_;          // of each update
  Updates collected_;  // those that a replica was told are stable; no state that lacks one of them is used again
  std::set<int> actor_numbers_;                         // each Step::actor so far
  std::vector<std::pair<size_t, const Json*>> values_;  // what was read after the step with this index
  const Names plain_;
  Usage usage_;
  Outcome outcome_;
  Coverage& coverage_;
  std::set<Json> written_;
  std::map<std::string, Json> last_writes_;  // the latest request with a time, by actor and path
};

}  // namespace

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
