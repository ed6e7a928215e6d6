#include "checkers/common/members.h"

#include <algorithm>

#include "checkers/common/effects.h"

namespace checkers {

namespace {
bool succeeded(const Event& change) { return change.fields["done"].boolean() && !change.fields["error"].is_string(); }
}  // namespace

std::vector<std::string> members_at_end(const History& history) {
  std::vector<std::string> members = history.test.nodes;
  for (const Event& event : history.events) {
    if (event.process != kNemesisProcess) continue;
    const bool done = succeeded(event);
    // A removed node is gone as soon as the command is given, even if the other nodes never confirm the removal.
    const Effect effect = effect_of(event);
    const bool joins = effect == Effect::kJoins && done;
    const bool goes = (effect == Effect::kLeaves && done) || effect == Effect::kRemoved;
    if (!joins && !goes) continue;
    for (const Value& node : event.value["nodes"].list()) {
      const auto found = std::find(members.begin(), members.end(), node.string());
      if (joins && found == members.end()) members.push_back(node.string());
      if (goes && found != members.end()) members.erase(found);
    }
  }
  return members;
}

std::vector<std::string> members_ever(const History& history) {
  std::vector<std::string> members = history.test.nodes;
  members.append_range(history.test.backends);
  for (const Event& event : history.events) {
    if (event.process != kNemesisProcess || effect_of(event) != Effect::kJoins) continue;
    for (const Value& node : event.value["nodes"].list()) {
      if (std::find(members.begin(), members.end(), node.string()) == members.end()) members.push_back(node.string());
    }
  }
  return members;
}

std::vector<std::string> members_in_doubt(const History& history) {
  std::vector<std::string> nodes;
  for (const Event& event : history.events) {
    if (event.process != kNemesisProcess) continue;
    const Effect effect = effect_of(event);
    if (effect != Effect::kJoins && effect != Effect::kRemoved) continue;
    for (const Value& node : event.value["nodes"].list()) {
      std::erase(nodes, node.string());
      if (effect == Effect::kJoins && !succeeded(event)) nodes.push_back(node.string());
    }
  }
  return nodes;
}

bool is_failed_change(const TestInfo& test, const Event& fault) {
  return test.guarantees && (fault.f == "join" || fault.f == "leave") && !fault.fields["error"].is_null();
}

}  // namespace checkers
