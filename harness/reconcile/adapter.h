// Describes a CRDT that is a C++ type, so that check.h can test it (docs/guides/reconcile.md).
//
//   const Adapter<Counter> kCounter{
//       .kind = "counter",
//       .update = [](Counter& counter, const Json& update) { counter.add(update["actor"], update["amount"]); },
//       .merge = [](Counter& counter, const Counter& other) { counter.merge(other); },
//       .read = [](const Counter& counter) -> Json { return counter.total(); }};
#pragma once

#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "harness/reconcile/copyable.h"
#include "harness/reconcile/values.h"

namespace harness::reconcile {

template <typename Type>
constexpr bool kAdaptable =
    std::is_same_v<Type, std::decay_t<Type>>&& std::is_destructible_v<Type> && !std::is_abstract_v<Type>;

// A class with a private member such as std::vector<std::unique_ptr<T>> claims to be copyable, and no static_assert can
// test that. The compiler prints the name of this function with its errors, so the name says what to do.
template <typename Type>
Type if_this_copy_does_not_compile_set_the_adapters_copy_to_nullptr(const Type& value) {
  return Type(value);
}

template <typename Type>
constexpr auto default_copy() {
  if constexpr (kCopyable<Type>) {
    return &if_this_copy_does_not_compile_set_the_adapters_copy_to_nullptr<Type>;
  } else {
    return nullptr;
  }
}

// An update is the request of the protocol, without its kind and state: {"op":"add","item":"milk","actor":"r1",…}.
// An update may throw Refused. Any other exception, a crash or a hang in any of the functions is a finding.
template <typename Type, typename Delta = Type>
struct Adapter {
  static_assert(
      kAdaptable<Type> && kAdaptable<Delta>,
      "the library creates and destroys the values and deltas of an Adapter, so their types must have a public "
      "destructor, and must not be abstract, const or references; use std::unique_ptr<Type> for an interface");

  std::string kind;
  std::function<void(Type&, const Json& update)> update = {};
  std::function<void(Type&, const Type& other)> merge = {};
  std::function<Json(const Type&)> read = {};

  // All that follows is optional.

  // The other fields of an answer to "describe", such as {{"deltas", "any"}}.
  Json description = Json::object();
  // For a type that must know its actor. After a restart, a new value merges the old one, or applies its deltas.
  std::function<Type(const std::string& actor)> create = {};
  std::function<Delta(Type&, const Json& update)> update_with_delta = {};  // in place of `update`
  std::function<void(Type&, const Delta&)> apply = {};
  std::function<Json(const Type&)> operations = {};  // for the kind `laws`; an update has one as its "operation"
  std::function<Json(const Type&)> context = {};     // for updates that are not local
  std::function<void(Type&, const Json& stable)> collect = {};
  std::function<std::string(const Type&)> show = {};  // for reports
  std::function<std::string(const Delta&)> show_delta = {};
  // Makes an independent value in the same state. The copy constructor is compiled only if this is left out. Without
  // independent copies, states are rebuilt by repeating their updates, which must then depend on no random number,
  // clock or global variable.
  std::function<Type(const Type&)> copy = default_copy<Type>();
  // Named rules that every state must keep.
  std::vector<std::pair<std::string, std::function<bool(const Type&)>>> invariants = {};
  std::function<Json(Type&, const Json& update)> update_with_result = {};                    // in place of `update`
  std::function<void(Type&, const Type& other, const Type& ancestor)> merge_three_way = {};  // in place of `merge`
  // Gives each new value the setting of its history: one of the "settings" in the description.
  std::function<void(Type&, const Json& setting)> configure = {};
};

// Returns what is missing from an adapter with these functions, or "".
std::string what_is_missing(const AdapterFunctions& has, const Json& description);

// Values are never assigned or moved: each is initialised on the heap from what a function returns.
template <typename Type, typename Delta>
class Adapted : public Values {
 public:
  explicit Adapted(Adapter<Type, Delta> a)
      : Values({!!a.update, !!a.merge, !!a.read, !!a.create, !!a.update_with_delta, !!a.apply, !!a.operations,
                !!a.collect, !!a.copy, !!a.update_with_result, !!a.merge_three_way, !!a.configure}),
        adapter_(std::move(a)) {}

  Json describe() override {
    Json description = {{"kinds", Json::array({adapter_.kind})}, {"merge", functions().merges()}};
    if (adapter_.merge_three_way) description["three_way"] = true;
    if (adapter_.apply) description["deltas"] = "causal";
    if (adapter_.collect) description["collect"] = true;
    if (adapter_.description.is_object()) description.update(adapter_.description);
    return description;
  }

  std::string error() {
    if (!adapter_.create && !std::is_default_constructible_v<Type>)
      return "the type has no default constructor, so the adapter needs `create`";
    if (!adapter_.description.is_object()) return "the adapter's `description` must be a JSON object";
    return what_is_missing(functions(), describe());
  }

 private:
  template <typename T>
  struct Box {
    T value;
  };
  template <typename T = Type>
  static T& in(const void* box) {
    return static_cast<Box<T>*>(const_cast<void*>(box))->value;
  }

  Object create(const std::string& actor) const override {
    if constexpr (std::is_default_constructible_v<Type>) {
      if (!adapter_.create) return Object(new Box<Type>{Type()});
    }
    return Object(new Box<Type>{adapter_.create(actor)});
  }
  Object copy(const void* value) const override { return Object(new Box<Type>{adapter_.copy(in(value))}); }
  void configure(void* value, const Json& setting) const override { adapter_.configure(in(value), setting); }
  Object update(void* value, const Json& fields, Json& result) const override {
    if (adapter_.update_with_delta) return Object(new Box<Delta>{adapter_.update_with_delta(in(value), fields)});
    if (adapter_.update_with_result) result = adapter_.update_with_result(in(value), fields);
    if (adapter_.update) adapter_.update(in(value), fields);
    return nullptr;
  }
  void merge(void* value, const void* other, const void* ancestor) const override {
    if (ancestor != nullptr) return adapter_.merge_three_way(in(value), in(other), in(ancestor));
    adapter_.merge(in(value), in(other));
  }
  void apply(void* value, const void* delta) const override { adapter_.apply(in(value), in<Delta>(delta)); }
  void collect(void* value, const Json& stable) const override { adapter_.collect(in(value), stable); }
  Json read(const void* value) const override {
    Json fields;
    fields["value"] = adapter_.read(in(value));
    if (adapter_.context) fields["context"] = adapter_.context(in(value));
    for (const auto& [name, holds] : adapter_.invariants) {
      Json& held = fields["invariants"][name];
      held = held != false && holds(in(value));  // two may have one name
    }
    return fields;
  }
  Json operations(const void* value) const override { return adapter_.operations(in(value)); }
  std::optional<std::string> value_text(const std::function<const void*()>& value) const override {
    return adapter_.show ? std::optional(adapter_.show(in(value()))) : std::nullopt;
  }
  std::optional<std::string> delta_text(const void* delta) const override {
    return adapter_.show_delta ? std::optional(adapter_.show_delta(in<Delta>(delta))) : std::nullopt;
  }

  const Adapter<Type, Delta> adapter_;
};

}  // namespace harness::reconcile
