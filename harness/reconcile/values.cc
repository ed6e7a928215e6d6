#include "harness/reconcile/values.h"

#include <fmt/format.h>

#include <charconv>
#include <set>

#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

namespace {

size_t number_in(std::string_view text) {
  size_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string as_json_text(const std::optional<std::string>& text) {
  return text ? Json(*text).dump(-1, ' ', false, Json::error_handler_t::replace) : "";
}

}  // namespace

std::expected<Answer, NoAnswer> Values::ask(const Request& request) {
  try {
    return answer(request);
  } catch (...) {
    return std::unexpected(thrown_by_adapter(request));
  }
}

std::expected<void, NoAnswer> Values::end_history() {
  clear();
  return {};
}

void Values::clear() {
  held_.clear();
  deltas_.clear();
  setting_ = nullptr;
}

std::string Values::show_state(const std::string& state) const {
  return state == "null" ? "" : as_json_text(value_text([&] { return value_of(number_in(state)); }));
}

std::string Values::show_delta(const std::string& delta) const {
  return as_json_text(delta_text(deltas_[number_in(delta)].get()));
}

Answer Values::answer(const Request& request) {
  using enum Held::Change;
  if (request.setting != nullptr && setting_.is_null()) setting_ = *request.setting;
  size_t state = index_of(request.state, request.holder);
  if (request.op == "read") return {.fields = read(value_of(state))};
  if (request.op == "operations") {
    state = with_actor(state, std::string(request.holder));
    return {.fields = Json::object({{"operations", operations(value_of(state))}})};
  }
  Held next{kUpdate};
  if (request.op == "merge") {
    next = {.change = kMerge, .other = index_of(request.argument, "r0")};
    if (!request.ancestor.empty()) next.ancestor = index_of(request.ancestor, "r0");
  } else if (request.op == "apply") {
    next = {.change = kApply, .other = number_in(request.argument)};
    // A type without a merge may skip the operations of its own actor, which a crash has lost.
    if (!has_.merges()) state = with_actor(state, std::string(request.holder));
  } else if (request.op == "collect") {
    next = {kCollect};
  } else {
    state = with_actor(state, (*request.fields)["actor"]);
  }
  const bool updates = next.change == kUpdate;
  next.base = state;
  Json fields;
  state = request.fields != nullptr ? add(next, twin_of(state), *request.fields, &fields) : add(next, twin_of(state));
  const size_t delta = updates ? held_[state].other : kNone;
  return {.fields = std::move(fields),
          .state = std::to_string(state),
          .delta = delta == kNone ? "" : std::to_string(delta)};
}

size_t Values::index_of(std::string_view state, std::string_view actor) {
  if (state != "null") return number_in(state);
  held_.push_back(
      {.change = Held::Change::kCreate, .actor = std::string(actor), .value = new_value(std::string(actor))});
  return held_.size() - 1;
}

Values::Object Values::new_value(const std::string& actor) const {
  Object value = create(actor);
  if (!setting_.is_null()) configure(value.get(), setting_);
  return value;
}

// Makes the change to `value`, which is in the state `held.base`. Returns the new state.
size_t Values::add(Held held, Object value, const Json& fields, Json* answer) {
  if (Object delta = perform(held, value.get(), fields, answer)) {
    held.other = deltas_.size();
    deltas_.push_back(std::move(delta));
  }
  if (twins_ != Twins::kCopied) held.fields = fields;
  held.actor = held_[held.base].actor;
  if (held.taken_over == kNone) held.taken_over = held_[held.base].taken_over;
  held.value = std::move(value);
  held_.push_back(std::move(held));
  return held_.size() - 1;
}

// After a restart, the value of the new actor merges the old one, or else applies all operations that the old one had.
// When updates are repeated in a row, an actor may return. It then goes on from its own value, which may hold data that
// no other actor has passed on.
size_t Values::with_actor(size_t state, const std::string& actor) {
  using enum Held::Change;
  if (!has_.create || held_[state].actor == actor) return state;
  size_t own = state;
  while (own != kNone && held_[own].actor != actor) own = held_[own].taken_over;
  size_t renewed = own != kNone ? own : index_of("null", actor);
  if (has_.merges()) {
    const size_t ancestor = !has_.merge_three_way ? kNone : own != kNone ? own : index_of("null", actor);
    Object value = own != kNone ? twin_of(own) : std::move(held_[renewed].value);
    return add({kMerge, renewed, state, ancestor, state}, std::move(value));
  }
  std::set<size_t> applied = {kNone};
  for (const size_t each : path_to(renewed)) applied.insert(held_[each].other);
  for (const size_t each : path_to(state)) {
    if (applied.contains(held_[each].other)) continue;
    Object value = renewed == own ? twin_of(own) : std::move(held_[renewed].value);
    renewed = add({kApply, renewed, held_[each].other, kNone, state}, std::move(value));
  }
  return renewed;
}

// Returns the delta, if there is one. An update puts its refusal or its result into `answer`, unless that is null.
Values::Object Values::perform(const Held& held, void* value, const Json& fields, Json* answer) const {
  using enum Held::Change;
  if (held.change == kUpdate) {
    try {
      Json result;
      Object delta = update(value, fields, result);
      if (answer != nullptr && !result.is_null()) (*answer)["result"] = std::move(result);
      return delta;
    } catch (const Refused& refused) {
      if (answer != nullptr) (*answer)["refused"] = refused.what();
    }
  }
  if (held.change == kMerge) {
    merge(value, twins_ == Twins::kRebuiltForEachMerge ? rebuild(held.other).get() : value_of(held.other),
          held.ancestor == kNone ? nullptr : value_of(held.ancestor));
  }
  if (held.change == kApply) apply(value, deltas_[held.other].get());
  if (held.change == kCollect) collect(value, fields["stable"]);
  return nullptr;
}

const void* Values::value_of(size_t state) const {
  const Held& held = held_[state];
  if (!held.value) {
    held.value = rebuild(state);
    held.is_rebuilt = true;
  }
  return held.value.get();
}

// Returns a value in this state that the caller may change.
Values::Object Values::twin_of(size_t state) {
  if (twins_ == Twins::kCopied) return copy(value_of(state));
  const Held& held = held_[state];
  return held.value && !held.is_rebuilt ? std::move(held.value) : rebuild(state);
}

Values::Object Values::rebuild(size_t state) const {
  Object value = new_value(held_[state].actor);
  for (const size_t each : path_to(state)) perform(held_[each], value.get(), held_[each].fields);
  return value;
}

// The states that a value went through after its creation.
std::deque<size_t> Values::path_to(size_t state) const {
  std::deque<size_t> path;
  for (; held_[state].base != kNone; state = held_[state].base) path.push_front(state);
  return path;
}

NoAnswer thrown_by_adapter(const Request& request) {
  std::string what = "an exception that is no std::exception";
  try {
    throw;
  } catch (const std::exception& error) {
    what = error.what();
  } catch (...) {
  }
  return {fmt::format("then {} throws: {}", to_brief_text(request), abbreviated(what)),
          "exception: " + stable_words(what)};
}

}  // namespace harness::reconcile
