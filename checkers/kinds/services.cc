// Services that store nothing: an echo, and a generator of unique ids.
#include <algorithm>

#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

// The workloads file all requests under a key that means nothing.
struct ServiceCall : Semantics {
  Text argument(const Operation&) const override { return " request"; }
  Words target(const Operation&) const override { return ""; }
  Words request(const Operation& each) const override {
    return each.is(Op::kEcho) ? "requests an echo of " + excerpt(to_json(each.argument())) : "requests an id";
  }
  Words answer(const Operation& each, const Words&) const override { return "gets " + excerpt(to_json(each.result())); }
};

std::optional<Recognition> recognise_echo(const Samples& samples) {
  return samples.has_only({"echo"}) ? std::optional(Recognition{Recognition::kNames, "echo"}) : std::nullopt;
}

std::optional<Recognition> recognise_ids(const Samples& samples) {
  if (!samples.has_only({"generate"})) return std::nullopt;
  const auto is_answer = [](const Event& event) { return is_of_client(event) && event.type == EventType::kOk; };
  const bool lacks_ids =
      std::ranges::any_of(samples.history.events, is_answer) && samples.answered("generate").is_null();
  return Recognition{Recognition::kNames, "unique-ids", lacks_ids ? "no response has an id as its value" : ""};
}

}  // namespace

KindRules echo() {
  return {.name = "echo",
          .describe = describe_as<ServiceCall, Op::kEcho>,
          .checkers = {"echo"},
          .recognise = recognise_echo,
          .imported = {{.name = "echo", .checkers = {"echo"}, .holds = Holds::kAlways}},
          .readers = {"echo"},
          .shapes = {{" echo ", kSomething}}};
}

KindRules unique_ids() {
  return {.name = "unique-ids",
          .describe = describe_as<ServiceCall, Op::kGenerate>,
          .checkers = {"unique-ids"},
          .recognise = recognise_ids,
          .imported = {{.name = "unique-ids", .checkers = {"unique-ids"}, .holds = Holds::kAlways}},
          .readers = {"unique-ids"},
          .shapes = {{" generate "}}};
}

}  // namespace checkers::kinds
