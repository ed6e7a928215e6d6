// Describes a CRDT that is a copyable C++ type, so that check.h can test it (docs/guides/reconcile.md).
//
//   const Adapter<Counter> kCounter{
//       .kind = "counter",
//       .update = [](Counter& counter, const Json& update) { counter.add(update["actor"], update["amount"]); },
//       .merge = [](Counter& counter, const Counter& other) { counter.merge(other); },
//       .read = [](const Counter& counter) -> Json { return counter.total(); }};
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

// An update is the request of the protocol, without its kind and state: {"op":"add","item":"milk","actor":"r1",…}.
// An exception from any of the functions is a finding.
template <typename Type, typename Delta = Type>
struct Adapter {
  std::string kind;
  std::function<void(Type&, const Json& update)> update = {};
  std::function<void(Type&, const Type& other)> merge = {};
  std::function<Json(const Type&)> read = {};

  // All that follows is optional.

  // The other fields of an answer to "describe", such as {{"deltas", "any"}}.
  Json description = Json::object();
  // For a type that must know its actor. After a restart, the old value is merged into a new one.
  std::function<Type(const std::string& actor)> create = {};
  std::function<Delta(Type&, const Json& update)> update_with_delta = {};  // in place of `update`
  std::function<void(Type&, const Delta&)> apply = {};
  std::function<Json(const Type&)> operations = {};  // for the kind `laws`; an update has one as its "operation"
  std::function<Json(const Type&)> context = {};     // for updates that are not local
  std::function<void(Type&, const Json& stable)> collect = {};
  std::function<std::string(const Type&)> show = {};  // for reports
  std::function<std::string(const Delta&)> show_delta = {};
};

// Returns what is missing from an adapter with these functions, or "".
struct AdapterFunctions {
  bool update, merge, read, create, update_with_delta, apply, operations, collect;
};
std::string what_is_missing(const AdapterFunctions& has, const Json& description);
// Call this in a handler of the exception that an adapter has thrown.
NoAnswer thrown_by_adapter(const Request& request);

// Keeps the values of one history, and gives their indexes to the search as states.
template <typename Type, typename Delta>
class Adapted : public Reconciler {
 public:
  explicit Adapted(Adapter<Type, Delta> adapter) : adapter_(std::move(adapter)) {}

  Json describe() override {
    Json description = {{"kinds", Json::array({adapter_.kind})}, {"merge", static_cast<bool>(adapter_.merge)}};
    if (adapter_.apply) description["deltas"] = "causal";
    if (adapter_.collect) description["collect"] = true;
    if (adapter_.description.is_object()) description.update(adapter_.description);
    return description;
  }

  std::string error() {
    const auto& a = adapter_;
    if (!a.create && !std::is_default_constructible_v<Type>)
      return "the type has no default constructor, so the adapter needs `create`";
    if (!a.description.is_object()) return "the adapter's `description` must be a JSON object";
    return what_is_missing(
        {!!a.update, !!a.merge, !!a.read, !!a.create, !!a.update_with_delta, !!a.apply, !!a.operations, !!a.collect},
        describe());
  }

  tl::expected<Answer, NoAnswer> ask(const Request& request) override {
    try {
      return answer(request);
    } catch (...) {
      return tl::unexpected(thrown_by_adapter(request));
    }
  }

  void begin_history() override {
    values_.clear();
    deltas_.clear();
  }
  std::string show_state(const std::string& state) const override {
    return adapter_.show && state != "null" ? quoted(adapter_.show(values_[index_of(state)].value)) : "";
  }
  std::string show_delta(const std::string& delta) const override {
    return adapter_.show_delta ? quoted(adapter_.show_delta(deltas_[index_of(delta)])) : "";
  }

 private:
  struct Held {
    Type value;
    std::string actor;  // for which it was created
  };

  static size_t index_of(std::string_view text) { return std::stoul(std::string(text)); }
  static std::string quoted(const std::string& text) {
    return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  }

  Held created(const std::string& actor) const {
    if constexpr (std::is_default_constructible_v<Type>) {
      if (!adapter_.create) return {Type(), ""};
    }
    return {adapter_.create(actor), actor};
  }
  const Held& held(std::string_view state, std::string_view actor) {
    return state == "null" ? values_.emplace_back(created(std::string(actor))) : values_[index_of(state)];
  }

  Answer answer(const Request& request) {
    const Held& before = held(request.state, request.holder);
    Answer answer;
    if (request.op == "read") {
      answer.fields["value"] = adapter_.read(before.value);
      if (adapter_.context) answer.fields["context"] = adapter_.context(before.value);
    } else if (request.op == "operations") {
      answer.fields["operations"] = adapter_.operations(before.value);
    } else {
      answer.state = std::to_string(values_.size());
      answer.delta = change(values_.emplace_back(before), request);
    }
    return answer;
  }

  // Returns the delta, if there is one.
  std::string change(Held& mine, const Request& request) {
    if (request.op == "merge") {
      adapter_.merge(mine.value, held(request.argument, "r0").value);
    } else if (request.op == "apply") {
      adapter_.apply(mine.value, deltas_[index_of(request.argument)]);
    } else if (request.op == "collect") {
      adapter_.collect(mine.value, (*request.fields)["stable"]);
    } else {
      return update(mine, *request.fields);
    }
    return "";
  }

  std::string update(Held& mine, const Json& fields) {
    if (adapter_.create && fields["actor"] != mine.actor) {
      Held renewed = created(fields["actor"]);
      adapter_.merge(renewed.value, mine.value);
      mine = std::move(renewed);
    }
    if (!adapter_.update_with_delta) {
      adapter_.update(mine.value, fields);
      return "";
    }
    deltas_.push_back(adapter_.update_with_delta(mine.value, fields));
    return std::to_string(deltas_.size() - 1);
  }

  const Adapter<Type, Delta> adapter_;
  std::deque<Held> values_;  // adding to a deque keeps references valid
  std::deque<Delta> deltas_;
};

}  // namespace harness::reconcile
