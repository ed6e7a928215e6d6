#include "harness/browser/dashboard/lineup.h"

#include <algorithm>

namespace harness {

Lineup::Lineup(const std::vector<Host>& hosts, Phases& phases) : hosts_(hosts), phases_(phases) {
  for (const Host& host : hosts_)
    standings_[host.name] = phases_.runs(host.name) ? Standing::kMember : Standing::kAbsent;
}

void Lineup::update(const checkers::Value& reported) {
  reported_ = reported;
  const bool is_any_changing =
      std::ranges::any_of(hosts_, [this](const Host& host) { return phases_.faults().changing(host.name); });
  for (auto& [node, standing] : standings_) standing = next_standing(node, is_any_changing);
}

Lineup::Standing Lineup::next_standing(const std::string& node, bool is_any_changing) const {
  using enum Standing;
  const Standing before = standing_of(node);
  if (before == kReserved) return before;
  if (phases_.faults().changing(node)) return before == kAbsent || before == kJoining ? kJoining : kLeaving;
  if (!phases_.runs(node)) return kAbsent;
  if (before == kLeaving && is_any_changing) return before;  // it waits for its turn
  const bool is_report_behind = !reported_.is_null() && reported_[node].string() != "member";
  return before == kJoining && is_report_behind ? kJoining : kMember;
}

Lineup::Standing Lineup::standing_of(const std::string& node) const {
  const auto found = standings_.find(node);
  return found == standings_.end() ? Standing::kAbsent : found->second;
}

std::vector<std::string> Lineup::nodes() const {
  std::vector<std::string> nodes;
  for (const Host& host : hosts_) {
    if (has(host.name)) nodes.push_back(host.name);
  }
  return nodes;
}

std::string Lineup::membership_of(const std::string& node) const {
  const Standing standing = standing_of(node);
  if (standing == Standing::kMember) return reported_[node].is_string() ? reported_[node].string() : "member";
  if (standing == Standing::kAbsent) return "left";
  return standing == Standing::kLeaving ? "leaving" : "joining";
}

}  // namespace harness
