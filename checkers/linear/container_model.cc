#include "checkers/linear/container_model.h"

#include <algorithm>

namespace checkers::linear {
namespace {

// The hash of a content has its elements for digits, in this base.
constexpr uint64_t kHashBase = 0x9E3779B97F4A7C15u;

uint32_t value_in(const checkers::Value& part) {
  return part.is_null() ? kNoNumber : static_cast<uint32_t>(part.integer());
}

bool changes_nothing(const checkers::Value& operation) {
  return operation["peek"].boolean() ||
         (!operation["unknown"].boolean() && operation["input"].is_null() && operation["output"].is_null());
}

}  // namespace

checkers::Value ContainerModel::operation(std::string_view key, const ContainerCall& call) {
  checkers::Value operation;
  if (call.value != kNoNumber)
    operation.set(call.verb == ContainerCall::Verb::kInsert ? "input" : "output", int64_t{call.value});
  if (call.verb == ContainerCall::Verb::kPeek) operation.set("peek", true);
  operation.set("unknown", call.period.returned == kOpen);
  if (!key.empty()) operation.set("key", key);
  return operation;
}

checkers::Value ContainerModel::state_with(const std::vector<uint32_t>& elements) {
  uint32_t state = 0;
  for (const uint32_t value : elements) state = inserted(state, value);
  return int64_t{state};
}

std::optional<List> ContainerModel::call(std::string_view function, const List& arguments) {
  List results;
  for (const checkers::Value& each : arguments) {
    const auto state = static_cast<uint32_t>(each.list().front().integer());
    const checkers::Value& operation = each.list().back();
    if (function == "step") {
      results.push_back(step(state, operation));
    } else if (function == "key") {
      results.push_back(operation["key"]);
    } else if (function == "effect") {
      results.push_back(changes_nothing(operation) ? "read" : checkers::Value());
    } else if (function == "describe_state") {
      results.push_back(describe_state(state));
    } else {
      return std::nullopt;
    }
  }
  return results;
}

List ContainerModel::step(uint32_t state, const checkers::Value& operation) {
  if (const uint32_t value = value_in(operation["input"]); value != kNoNumber)
    return List(1, int64_t{inserted(state, value)});
  if (!operation["unknown"].boolean() && value_in(operation["output"]) != contents_[state].next_out) return {};
  return List(1, int64_t{changes_nothing(operation) ? state : removed(state)});
}

uint32_t ContainerModel::inserted(uint32_t state, uint32_t value) {
  const Content& old = contents_[state];
  const uint32_t next_out = container_ == Container::kStack || old.size == 0 ? value : old.next_out;
  return number_of({state, value, old.size + 1, next_out, old.hash * kHashBase + value + 1});
}

uint32_t ContainerModel::removed(uint32_t state) {
  Content rest = contents_[state];
  if (rest.size <= 1) return 0;
  if (container_ == Container::kStack) return rest.before;
  --rest.size;
  uint64_t weight = kHashBase;  // of the element that leaves
  uint32_t oldest = state;
  for (uint32_t i = 1; i < rest.size; ++i, weight *= kHashBase) oldest = contents_[oldest].before;
  rest.hash -= weight * (uint64_t{rest.next_out} + 1);
  rest.next_out = contents_[oldest].newest;
  return number_of(rest);
}

bool ContainerModel::same_elements(const Content* a, const Content* b) const {
  if (a->size != b->size) return false;
  for (uint32_t left = a->size; left > 0 && a != b; --left, a = &contents_[a->before], b = &contents_[b->before]) {
    if (a->newest != b->newest) return false;
  }
  return true;
}

uint32_t ContainerModel::number_of(const Content& content) {
  for (auto [known, end] = by_hash_.equal_range(content.hash); known != end; ++known) {
    if (same_elements(&contents_[known->second], &content)) return known->second;
  }
  contents_.push_back(content);
  return by_hash_.emplace(content.hash, static_cast<uint32_t>(contents_.size() - 1))->second;
}

// Lists the elements in the order in which they would come out.
std::string ContainerModel::describe_state(uint32_t state) const {
  List elements;
  for (uint32_t left = contents_[state].size; left > 0; --left, state = contents_[state].before)
    elements.push_back(*values_[contents_[state].newest]);
  if (container_ == Container::kQueue) std::reverse(elements.begin(), elements.end());
  if (elements.size() < 2) return elements.empty() ? "nothing" : to_json(elements);
  return to_json(elements) + (container_ == Container::kQueue ? " (oldest first)" : " (top first)");
}

}  // namespace checkers::linear
