#include "harness/simulation/linux/interception.h"

#include "nemesis/connections.h"

namespace harness::servers {

// A message is an answer if the other side has spoken in the second half of the sender's silence.
std::string_view Interception::note_message(Link link, Instant now) {
  const Instant spoke = std::exchange(last_message_[link], now);
  const auto heard = last_message_.find({link.second, link.first});
  const bool answers = heard != last_message_.end() && now - heard->second < heard->second - spoke;
  const std::string_view type = answers ? nemesis::kAnswer : nemesis::kRequest;
  if (on_message) on_message(link, type);
  return type;
}

void Interception::add(const nemesis::FaultEvent& rule, const std::set<Link>& links) {
  using enum nemesis::FaultEvent::Action;
  if (links.empty()) return;
  (rule.action == kBreakConnections ? of_breaks_ : of_messages_)
      .add({.fate = rule.action == kHoldMessages    ? Fate::kHold
                    : rule.action == kSplitMessages ? Fate::kSplit
                                                    : Fate::kLose,
            .type = rule.message_type == nemesis::kAnyType ? "" : rule.message_type,
            .links = {links.begin(), links.end()},
            .once = rule.once});
}

Interception::Fate Interception::fate_in(sim::Interceptor& rules, Link link, std::string_view type) {
  return rules.fate_of(static_cast<int>(link.first), static_cast<int>(link.second), type);
}

uint64_t Interception::end() {
  const uint64_t applied = of_messages_.clear() + of_breaks_.clear();
  for (const auto& release : std::exchange(held_, {})) release();
  return applied;
}

}  // namespace harness::servers
