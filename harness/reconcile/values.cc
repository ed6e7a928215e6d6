#include "harness/reconcile/values.h"

#include <fmt/format.h>

#include <charconv>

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
}

std::string Values::show_state(const std::string& state) const {
  return state == "null" ? "" : as_json_text(value_text([&] { return value_of(number_in(state)); }));
}

std::string Values::show_delta(const std::string& delta) const {
  return as_json_text(delta_text(deltas_[number_in(delta)].get()));
}

Answer Values::answer(const Request& request) {
  using enum Held::Change;
  size_t state = index_of(request.state, request.holder);
  if (request.op == "read") return {.fields = read(value_of(state))};
  if (request.op == "operations") return {.fields = Json::object({{"operations", operations(value_of(state))}})};
  Held next{kUpdate};
  if (request.op == "merge") {
    next = {.change = kMerge, .other = index_of(request.argument, "r0")};
  } else if (request.op == "apply") {
    next = {.change = kApply, .other = number_in(request.argument)};
    // A type without a merge may skip the operations of its own actor, which a crash has lost.
    if (!has_.merge) state = with_actor(state, std::string(request.holder));
  } else if (request.op == "collect") {
    next = {kCollect};
  } else {
    state = with_actor(state, (*request.fields)["actor"]);
  }
  const bool updates = next.change == kUpdate;
  next.base = state;
  state = request.fields != nullptr ? add(next, twin_of(state), *request.fields) : add(next, twin_of(state));
  const size_t delta = updates ? held_[state].other : kNone;
  return {.state = std::to_string(state), .delta = delta == kNone ? "" : std::to_string(delta)};
}

size_t Values::index_of(std::string_view state, std::string_view actor) {
  if (state != "null") return number_in(state);
  held_.push_back({.change = Held::Change::kCreate, .actor = std::string(actor), .value = create(std::string(actor))});
  return held_.size() - 1;
}

// Makes the change to `value`, which is in the state `held.base`. Returns the new state.
size_t Values::add(Held held, Object value, const Json& fields) {
  if (Object delta = perform(held, value.get(), fields)) {
    held.other = deltas_.size();
    deltas_.push_back(std::move(delta));
  }
  if (twins_ != Twins::kCopied) held.fields = fields;
  held.actor = held_[held.base].actor;
  held.value = std::move(value);
  held_.push_back(std::move(held));
  return held_.size() - 1;
}

// After a restart, the value of the new actor merges the old one, or else applies all operations that the old one had.
size_t Values::with_actor(size_t state, const std::string& actor) {
  using enum Held::Change;
  if (!has_.create || held_[state].actor == actor) return state;
  size_t renewed = index_of("null", actor);
  const auto change = [&](Held::Change how, size_t other) {
    renewed = add({how, renewed, other}, std::move(held_[renewed].value));
  };
  if (has_.merge) {
    change(kMerge, state);
    return renewed;
  }
  for (const size_t each : path_to(state)) {
    if (held_[each].other != kNone) change(kApply, held_[each].other);
  }
  return renewed;
}

// Returns the delta, if there is one.
Values::Object Values::perform(const Held& held, void* value, const Json& fields) const {
  using enum Held::Change;
  if (held.change == kUpdate) return update(value, fields);
  if (held.change == kMerge)
    merge(value, twins_ == Twins::kRebuiltForEachMerge ? rebuild(held.other).get() : value_of(held.other));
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
  Object value = create(held_[state].actor);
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
