#include "harness/reconcile/replay/states.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/laws.h"

namespace harness::reconcile {

namespace {

using Cause = Failure::Cause;

Failure bad_answer(const Answer& answer, const Request& request, const std::string& why) {
  const std::string text = answer.fields.dump(-1, ' ', false, Json::error_handler_t::replace);
  return {Cause::kBadAnswer,
          fmt::format("the program answered {} to {}: {}", abbreviated(text), abbreviated(to_text(request)), why),
          fmt::format("bad answer to {}", request.op)};
}

Failure failure_of(const NoAnswer& error) {
  return {.cause = error.timed_out ? Cause::kTimeout : Cause::kBadAnswer,
          .text = error.reason,
          .symptom = error.symptom,
          .remains = error.remains};
}

Failure lacking(const char* field, const Answer& answer, const Request& request) {
  return bad_answer(answer, request, fmt::format("the field \"{}\" is missing", field));
}

std::optional<std::string> refusal_in(const Answer& answer, const Request& request) {
  const auto refused = answer.fields.find("refused");
  if (refused == answer.fields.end() || refused->is_null() || *refused == false) return std::nullopt;
  if (has_edits(std::string(request.kind)))
    throw bad_answer(answer, request, "an edit of a list, a text, a tree or a document cannot be refused");
  if (*refused == true) return "";
  if (!refused->is_string()) throw bad_answer(answer, request, "\"refused\" must be a reason, true or false");
  return refused->get<std::string>();
}

// Returns the first invariant that does not hold.
std::optional<std::string> broken_invariant_in(const Answer& answer, const Request& request, Coverage& coverage) {
  const auto all = answer.fields.find("invariants");
  if (all == answer.fields.end()) return std::nullopt;
  if (!all->is_object() || !std::all_of(all->begin(), all->end(), [](const Json& each) { return each.is_boolean(); }))
    throw bad_answer(answer, request, "\"invariants\" must be an object with true or false for each name");
  coverage.invariants = std::max(coverage.invariants, std::ssize(*all));
  const auto broken = std::find(all->begin(), all->end(), false);
  return broken == all->end() ? std::nullopt : std::optional(broken.key());
}

}  // namespace

States::States(Reconciler& reconciler, const Rules& rules, Coverage& coverage)
    : reconciler_(reconciler),
      rules_(rules),
      kind_(*kind_named(rules.kind).value()),
      coverage_(coverage),
      model_(make_model(rules)),
      orders_(*this, rules, coverage) {
  reconciler.begin_history();
}

std::vector<Known> States::known(const Updates& updates) const {
  Updates superseded;
  std::vector<Known> all;
  all.reserve(updates_.size());
  for (size_t i = 0; i < updates_.size(); ++i) {
    if (!updates[i]) continue;
    superseded |= updates_[i].supersedes;
    all.push_back({i, &updates_[i], true});
  }
  for (Known& each : all) each.live = !superseded[each.number];
  return all;
}

bool States::has_gaps(const Updates& known) const {
  return rules_.deltas == Deltas::kAny && (causes_of(known) & ~known).any();
}

// The causes of an update include those of its causes, so most updates add nothing to those of the later ones.
Updates States::causes_of(const Updates& updates) const {
  Updates causes;
  for (size_t i = updates_.size(); i-- > 0;) {
    if (updates[i] && !causes[i]) causes |= causes_[i];
  }
  return causes;
}

// Updates are numbered in an order that respects causality, so it is enough to look at neighbours.
bool States::has_concurrent(const Updates& updates) const {
  std::optional<size_t> previous;
  for (size_t i = 0; i < updates_.size(); ++i) {
    if (!updates[i]) continue;
    if (previous && !causes_[i][*previous]) return true;
    previous = i;
  }
  return false;
}

Updates States::seen_by_all_but(const Updates& known) const {
  Updates seen = ~Updates();
  for (size_t i = 0; i < updates_.size(); ++i) {
    if (!known[i]) seen &= uncertain_[i] ? Updates() : causes_[i];
  }
  return seen;
}

// A saved state of a program with live replicas is loaded first.
Request States::request(std::string_view op, const State& state, const Json* fields, std::string_view argument) {
  Request request{.op = op, .kind = rules_.kind, .fields = fields, .argument = argument, .holder = state.name};
  if (!rules_.setting.is_null()) request.setting = &rules_.setting;
  if (!rules_.features.live) {
    request.state = state.json;
  } else if (state.object.empty()) {
    load(state, kScratch, kScratch);
    request.replica = kScratch;
  } else {
    request.replica = state.object;
  }
  return request;
}

// Throws if there is no answer.
Answer States::ask(const Request& request, const State& state) {
  // A request takes twice as long if it carries this many bytes, or if the model must go through this many updates.
  constexpr size_t kBytes = 512, kUpdates = 64;
  auto answer = reconciler_.ask(request);
  work_ +=
      1 + (answer ? answer->bytes / kBytes : 0) + (updates_.size() < kUpdates ? 0 : state.known.count() / kUpdates);
  if (answer) return std::move(*answer);
  throw failure_of(answer.error());
}

std::optional<Failure> States::end() {
  const auto ended = reconciler_.end_history();
  return ended ? std::nullopt : std::optional(failure_of(ended.error()));
}

// Sends a request that changes the state.
States::Updated States::change(const State& state, const Request& request, const Updates& added, bool is_update) {
  const bool live = rules_.features.live;
  Answer answer = ask(request, state);
  std::optional<std::string> refusal = is_update ? refusal_in(answer, request) : std::nullopt;
  const bool has_delta = is_update && !refusal && rules_.deltas != Deltas::kNone;
  if (!live && answer.state.empty() && refusal) answer.state = state.json;
  if (!live && answer.state.empty()) throw lacking("state", answer, request);
  if (has_delta && answer.delta.empty()) throw lacking("delta", answer, request);
  State next{live ? "" : std::move(answer.state),
             refusal ? state.known : state.known | added,
             state.name,
             state.origins,
             state.object,
             live ? ++moments_ : 0,
             state.version};
  if (live && state.object.empty()) {  // the next request may replace the scratch replica
    next.object = kScratch;
    read(next);
    save(next);
    next.object.clear();
  }
  Json result = is_update && answer.fields.contains("result") ? std::move(answer.fields["result"]) : Json();
  return {std::move(next), has_delta ? std::move(answer.delta) : "", std::move(refusal), std::move(result)};
}

State States::save(State& state) {
  if (state.json.empty()) {
    const Request saving = request("save", state);
    Answer answer = ask(saving, state);
    if (answer.state.empty()) throw lacking("state", answer, saving);
    state.json = std::move(answer.state);
  }
  return {
      .json = state.json, .known = state.known, .name = state.name, .origins = state.origins, .version = state.version};
}

State States::load(State saved, const std::string& object, const std::string& actor) {
  assert(!saved.json.empty());
  saved.name = actor;
  if (EditModel* model = edit_model()) model->reopen(actor);
  if (!rules_.features.live) return saved;
  State loaded{"", saved.known, actor, saved.origins, object, ++moments_};
  const bool is_new = saved.json == "null";
  const char* op = is_new ? "create" : "load";
  const Json fields = {{"op", op}, {"actor", actor}};
  ask(request(op, loaded, &fields, is_new ? std::string_view() : saved.json), loaded);
  return loaded;
}

void States::set_times(Update& update) {
  update.moved_time = update.time = update.operation.value("time", int64_t{0});
  for (const Known& each : known(update.saw)) {
    if (update.time > 0) update.moved_time = std::max(update.moved_time, each.update->moved_time + 1);
  }
  // A map may have discarded a write that lost by its time, and then has nothing to show when the winner is deleted.
  // That does not apply to a delete with a time of its own.
  const auto may_uncover = [](const Update& a, const Update& b) {
    return b.moved_time > b.time && a.time == 0 && a.operation["op"] == "delete" &&
           a.operation["path"][0] == b.operation["path"][0];
  };
  for (const Known& each : known(~update.saw)) {
    if (may_uncover(update, *each.update) || may_uncover(*each.update, update)) uncertain_.set(updates_.size());
  }
}

bool States::ignores_second_write(const Json& write, const Json& other) {
  const auto written = [&](const State& state, const Json& value) {
    Json fields = write;
    fields["value"] = value;
    return change(state, request("write", state, &fields), {}, true).state;
  };
  const auto keeps = [&](const Json& first, const Json& second) {
    const State state = written(load({}, kScratch, write["actor"]), first);
    const Json& before = read(state).value;
    return read(written(state, second)).value == before;
  };
  return keeps(other, write["value"]) && keeps(write["value"], other);
}

size_t States::add(const Updates& known, Update update) {
  const size_t number = updates_.size();
  const Updates causes = known | causes_of(known);
  for (size_t i = 0; i < number; ++i) {
    update.supersedes[i] = update.saw[i] && model_->supersedes(update.operation, updates_[i].operation);
  }
  after_gaps_[number] = has_gaps(known) || has_gaps(update.saw);
  uncertain_[number] = after_gaps_[number] || (update.saw & uncertain_).any();
  if (has_times(rules_.kind)) set_times(update);
  causes_.push_back(causes);
  updates_.push_back(std::move(update));
  return number;
}

States::Updated States::update(const State& state, const Json& fields, const Updates& added) {
  const auto& op = fields["op"].get_ref<const std::string&>();
  return change(state, request(op, state, &fields), added, true);
}

void States::conclude(const Json& fields, int step, Updated& updated) {
  if (updated.refusal) {
    updates_.pop_back();
    causes_.pop_back();
    return;
  }
  if (rules_.features.sequential || rules_.features.three_way) orders_.add(fields, step);
  if (rules_.features.three_way) updated.state.version = ancestry_.add(updated.state.json, {updated.state.version});
}

State States::merge(const State& a, const State& b) {
  assert(!b.json.empty());
  State merged{.known = a.known | b.known, .origins = a.origins};
  if (rules_.features.live) {
    merged = change(a, request("merge", a, nullptr, b.json), b.known).state;
  } else if (!rules_.features.three_way) {
    std::string& cached = merges_[a.json + '\n' + b.json];
    if (cached.empty()) cached = change(a, request("merge", a, nullptr, b.json), b.known).state.json;
    merged.json = cached;
  }
  merged.name = "merge(" + a.name + ", " + b.name + ")";
  merged.origins.insert(merged.origins.end(), b.origins.begin(), b.origins.end());
  merged.origins.emplace_back();
  if (rules_.features.three_way) merge_three_way(a, b, merged);
  return merged;
}

State States::sync(const State& a, const State& b) {
  const Json fields = {{"op", "sync"}, {"from", b.object}};
  return change(a, request("sync", a, &fields), b.known).state;
}

State States::apply(const State& state, const Updates& updates, const std::string& delta) {
  return change(state, request("apply", state, nullptr, delta), updates).state;
}

State States::collect(const State& state, const Json& stable) {
  if (EditModel* model = edit_model()) model->reopen(state.name);
  const Json fields = {{"op", "collect"}, {"stable", stable}};
  return change(state, request("collect", state, &fields), {}).state;
}

std::vector<Json> States::own_operations(const State& state) {
  const Request listing = request("operations", state);
  const Answer answer = ask(listing, state);
  if (!answer.fields.contains("operations")) throw lacking("operations", answer, listing);
  const Json& listed = answer.fields["operations"];
  if (!listed.is_array() || std::find(listed.begin(), listed.end(), nullptr) != listed.end()) {
    throw bad_answer(answer, listing, "\"operations\" must be a list with no null elements");
  }
  return listed.get<std::vector<Json>>();
}

const Reading& States::read(const State& state) {
  const std::string moment = state.moment > 0 ? fmt::format("#{}", state.moment) : "";
  const std::string& key = state.moment > 0 ? moment : state.json;
  if (const auto before = readings_.find(key); before != readings_.end()) return before->second;
  const Request reading = request("read", state);
  Answer answer = ask(reading, state);
  const char* field = answer.fields.contains(kind_.field) ? kind_.field : "value";
  if (!answer.fields.contains(field)) throw lacking(field, answer, reading);
  auto value = model_->normalise(answer.fields[field]);
  if (!value) throw bad_answer(answer, reading, fmt::format("\"{}\" must be {}", field, model_->shape()));
  std::optional<std::string> broken = broken_invariant_in(answer, reading, coverage_);
  return readings_.emplace(key, Reading{std::move(*value), std::move(answer.fields), std::move(broken)}).first->second;
}

// Turns "merge(merge(r1, r2), r3)" into "let m1 = merge(r1, r2)" and "then merge(m1, r3)".
static std::string one_merge_per_line(std::string name) {
  std::string lines;
  for (int number = 1; name.find(')') < name.size() - 1; ++number) {
    const size_t end = name.find(')') + 1, begin = name.rfind("merge(", end);
    if (begin == std::string::npos) break;
    lines += fmt::format("let m{} = {}\n", number, name.substr(begin, end - begin));
    name.replace(begin, end - begin, fmt::format("m{}", number));
  }
  return lines + "then " + name;
}

std::optional<EditModel::Objection> States::objection_to(const State& state, const Json& shown) {
  if (EditModel* model = edit_model()) {
    const std::string when = state.origins.size() == 1 ? fmt::format(" after step {}", state.origins[0].step) : "";
    return model->check(state.known, shown, state.name + when);
  }
  const Json expected = model_->expected(known(state.known), shown);
  if (expected == shown) return std::nullopt;
  const Contrast texts = model_->contrast(expected, shown);
  return EditModel::Objection{fmt::format("must show {}, but it shows {}{}", texts.one, texts.other, texts.remark),
                              symptom_of(expected, shown), expected};
}

void States::check_against_model(const State& state) {
  const Reading& reading = read(state);
  if ((state.known & uncertain_).any()) return;
  check_invariants(state);
  const auto before = seen_.find(state.known);
  const bool has_passed = before != seen_.end() && before->second.reading->value == reading.value;
  if (const auto objection = has_passed ? std::nullopt : objection_to(state, reading.value)) {
    throw Failure{.cause = Cause::kWrongValue,
                  .text = one_merge_per_line(state.name) + " " + objection->text,
                  .symptom = objection->symptom,
                  .state = state.json,
                  .expected = objection->expected,
                  .shown = reading.value,
                  .origins = state.origins,
                  .names_flaw = objection->names_flaw};
  }
  if (rules_.features.sequential && !has_passed && state.known.any()) check_against_orders(state);
  const auto context = reading.answer.find("context");
  if (model_->has_causal_context() && context != reading.answer.end() && context->is_structured() &&
      context->size() > actors_) {
    throw Failure{.cause = Cause::kWrongValue,
                  .text = fmt::format("then the context of {} has {} entries, but there were only {} actors",
                                      state.name, context->size(), actors_),
                  .symptom = "oversized context",
                  .state = state.json,
                  .origins = state.origins};
  }
}

void States::check_invariants(const State& state) {
  const Reading& reading = read(state);
  if (!reading.broken_invariant) return;
  throw Failure{.cause = Cause::kInvariant,
                .text = fmt::format("{} shows {}, which breaks the invariant \"{}\"", one_merge_per_line(state.name),
                                    abbreviated(model_->text(reading.value)), abbreviated(*reading.broken_invariant)),
                .state = state.json,
                .shown = reading.value,
                .origins = state.origins,
                .invariant = abbreviated(*reading.broken_invariant),
                .knows_concurrent = has_concurrent(state.known)};
}

void States::check_against_orders(const State& state) {
  const Json& shown = read(state).value;
  const auto completed = [this] { return coverage_.comparisons.matched + coverage_.comparisons.undecided; };
  const int64_t before = completed();
  const auto demand = orders_.unmet_demand(state.known, shown);
  if (!demand) {
    coverage_.concurrent_comparisons += completed() > before && has_concurrent(state.known);
    return;
  }
  const Contrast texts = model_->contrast(demand->value, shown);
  throw violation(kSequential, "lost update", state, demand->value,
                  fmt::format("shows {}, but its updates give {} in {}{}", texts.other, texts.one,
                              demand->orders == 1   ? "their only order"
                              : demand->orders == 2 ? "both orders"
                                                    : fmt::format("all {} orders", demand->orders),
                              texts.remark));
}

void States::check_refusal(const Json& was, const State& after) {
  const Json& shown = read(after).value;
  if (shown == was) return;
  const Contrast texts = model_->contrast(was, shown);
  Failure failure =
      violation(kAtomicity, "change by a refused operation", after, was,
                fmt::format("must still show {}, but it shows {}{}", texts.one, texts.other, texts.remark));
  failure.origins.clear();  // they are those of the state before this step
  throw std::move(failure);
}

Failure States::violation(const char* law, const char* symptom, const State& state, const Json& expected,
                          const std::string& text) {
  return {.cause = Cause::kLaw,
          .text = one_merge_per_line(state.name) + " " + text,
          .symptom = symptom,
          .law = law,
          .state = state.json,
          .expected = expected,
          .shown = read(state).value,
          .origins = state.origins,
          .names_flaw = true};
}

void States::check(const State& state) {
  read(state);  // a read must succeed even if the state lacks causally earlier deltas
  if (has_gaps(state.known)) return;
  check_against_model(state);
  check_convergence(state);
}

void States::check_convergence(const State& state) {
  const Reading& reading = read(state);
  const Seen& first = seen_.try_emplace(state.known, Seen{&reading, state.name, state.origins}).first->second;
  if (first.reading->value == reading.value || rules_.features.three_way) return;
  const Contrast texts = model_->contrast(reading.value, first.reading->value);
  throw named_by_place(state.known, {.cause = Cause::kLaw,
                                     .text = fmt::format("then {} shows {}, but {} showed {} with the same updates{}",
                                                         state.name, texts.one, first.name, texts.other, texts.remark),
                                     .symptom = "divergence",
                                     .law = kConvergence,
                                     .state = state.json,
                                     .expected = first.reading->value,
                                     .shown = reading.value,
                                     .origins = state.origins,
                                     .compared = first.origins});
}

// One flaw in the handling of a conflict breaks several laws, after merges, deltas and syncs alike. Where the values
// differ says more about it. Without a model the conflict is not known, so there the law stays in the name.
Failure States::named_by_place(const Updates& updates, Failure failure) const {
  const bool has_model = !is_laws(rules_.kind);
  const std::string place =
      has_model ? model_->place_of_difference(known(updates), failure.expected, failure.shown)
                : place_in_any_value(seen_.at(Updates()).reading->value, failure.expected, failure.shown);
  // The model of documents has no rules for concurrent updates, so gaps take nothing from it.
  failure.follows_gaps = has_model && rules_.kind != "document" && (updates & after_gaps_).any();
  failure.names_flaw = true;
  if (has_model) failure.symptom = failure.law == kPersistence ? "change by saving and loading" : "divergence";
  if (!place.empty()) failure.symptom += " in " + place;
  if (failure.follows_gaps) failure.symptom += " after deltas out of order";
  return failure;
}

void States::check_equal(const char* law, const State& a, const State& b) {
  if (has_gaps(a.known)) {
    read(a);
    read(b);
    return;
  }
  check_against_model(a);
  check_against_model(b);
  const Json& shown = read(a).value;
  const Json& expected = read(b).value;
  if (shown == expected || rules_.features.three_way) return check_convergence(a);
  const Contrast texts = model_->contrast(shown, expected);
  std::vector<Origin> origins = a.origins;
  origins.insert(origins.end(), b.origins.begin(), b.origins.end());
  throw named_by_place(a.known, {.cause = Cause::kLaw,
                                 .text = fmt::format("then {} shows {}, but {} shows {}{}", a.name, texts.one, b.name,
                                                     texts.other, texts.remark),
                                 .symptom = fmt::format("violation of {}", law),
                                 .law = law,
                                 .state = a.json,
                                 .expected = expected,
                                 .shown = shown,
                                 .origins = std::move(origins)});
}

}  // namespace harness::reconcile
