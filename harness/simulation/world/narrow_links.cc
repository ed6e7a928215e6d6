#include "harness/simulation/world/narrow_links.h"

#include <algorithm>
#include <chrono>

namespace harness::sim {

void NarrowLinks::set(const std::set<Direction>& directions, int kilobits_per_second) {
  for (const auto& [direction, link] : std::exchange(links_, {})) {
    for (const Message& message : link.waiting) message.depart();
  }
  kilobits_per_second_ = kilobits_per_second;
  for (const Direction& direction : directions) links_.try_emplace(direction, *this, direction);
}

void NarrowLinks::send(Direction direction, Message message) {
  Link& link = links_.at(direction);
  ++throttled_;
  link.waiting.push_back(std::move(message));
  if (link.waiting.size() == 1) begin_first(link);
}

void NarrowLinks::begin_first(Link& link) const {
  const auto bits = static_cast<int64_t>(8 * link.waiting.front().bytes);
  link.timer.arm(Duration(std::chrono::milliseconds(bits)) / kilobits_per_second_);
}

void NarrowLinks::on_sent(Direction direction) {
  Link& link = links_.at(direction);
  const Message message = std::move(link.waiting.front());
  link.waiting.pop_front();
  if (!link.waiting.empty()) begin_first(link);
  message.depart();
}

size_t NarrowLinks::copies_of(Direction direction, uint64_t payload) const {
  return static_cast<size_t>(std::ranges::count(links_.at(direction).waiting, payload, &Message::payload));
}

void NarrowLinks::disconnect(int node) {
  for (auto& [direction, link] : links_) {
    if (direction.first != node && direction.second != node) continue;
    link.waiting.clear();
    link.timer.disarm();
  }
}

}  // namespace harness::sim
