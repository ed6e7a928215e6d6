// The rows of a story that come from the messages of Maelstrom's nodes.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"

namespace harness {
namespace {

using checkers::Operation;

std::string name_of_message(const Message& message) {
  return fmt::format("{}'s \"{}\" message", message.from, checkers::excerpt(message.type));
}

// The writes whose messages matter: that of the contradiction, or else all of the story.
std::vector<const Operation*> central_writes(const Draft& draft) {
  if (draft.contradiction.write != nullptr) return {draft.contradiction.write};
  std::vector<const Operation*> writes = draft.selection.chosen;
  std::erase_if(writes, [](const Operation* each) { return is_read(*each); });
  return writes;
}

// What the log records about the way of `write` to the node that answered `read`, or "".
std::string why_not_received(const Messages& log, const Operation& write, const Operation& read) {
  const std::string node = read.node();
  if (node.empty() || node == write.node()) return "";
  std::vector<const Message*> carriers = messages_about(log, {&write});
  std::erase_if(carriers, [&](const Message* each) { return each->to != node || each->sent > read.end(); });
  const auto in_time = [&read](const Message& each) { return each.received && *each.received <= read.start(); };
  if (std::ranges::any_of(carriers, [&](const Message* each) { return in_time(*each); })) return "";
  const bool complete = !log.empty() && log.back().sent >= read.start();
  if (!complete) return "";
  if (!carriers.empty()) {
    const Message& first = *carriers.front();
    return fmt::format("{} to {} {}", name_of_message(first), node,
                       first.received ? "arrived only at " + checkers::seconds(*first.received) : "never arrived");
  }
  const bool heard = std::ranges::any_of(log, [&](const Message& each) {
    return each.to == node && !each.from_client && each.received >= write.start() && each.received <= read.end();
  });
  return heard ? "" : fmt::format("{} had received no message from another node since the write", node);
}

std::string reason_in_messages(const Draft& draft, const Message* repeated) {
  const auto& [kind, read, write, earlier] = draft.contradiction;
  if (read == nullptr || kind == Contradiction::Kind::kFailedSeen) return "";
  if (write != nullptr) return why_not_received(draft.background.messages, *write, *read);
  if (repeated == nullptr || draft.subject.found.find("twice") == std::string::npos) return "";
  return fmt::format("{} received {} twice", repeated->to,
                     repeated->from_client ? "the client's request" : name_of_message(*repeated));
}

void add_message(Draft& draft, const Delivery& delivery, Moment::Weight weight) {
  const Message& message = *delivery.message;
  const std::string what = text_of(message), peer = message.from_client || message.passed_on ? "" : message.from;
  const auto add = [&](Moment::Kind kind, std::string text) {
    draft.add(weight, message.received.value_or(message.sent), kind, message.to, std::move(text)).peer = peer;
  };
  if (message.passed_on) {
    add(message.received ? Moment::Kind::kDelivered : Moment::Kind::kUndelivered,
        fmt::format("a client's request is forwarded to {}{}: {}", message.to,
                    message.received ? "" : ", but never arrives", what));
  } else if (!message.received) {
    add(Moment::Kind::kUndelivered, fmt::format("{} sends {} to {}, and it never arrives", peer, what, message.to));
  } else if (message.from_client) {
    add(Moment::Kind::kRepeated, fmt::format("the client retries its request at {}: {}", message.to, what));
  } else {
    add(delivery.repeated ? Moment::Kind::kRepeated : Moment::Kind::kDelivered,
        fmt::format("{} receives {} from {}{}", message.to, what, peer, delivery.repeated ? " again" : ""));
  }
}

}  // namespace

void add_messages(Draft& draft) {
  const Messages& log = draft.background.messages;
  if (log.empty()) return;
  std::vector<const Operation*> central = central_writes(draft);
  if (draft.contradiction.read != nullptr) central.push_back(draft.contradiction.read);
  const std::vector<const Message*> about = messages_about(log, central);
  const Deliveries deliveries =
      deliveries_for(log, draft.selection.chosen, std::max(draft.selection.end, draft.last_time()), about);
  draft.other_messages = static_cast<int64_t>(deliveries.left_out);
  // Nodes that gossip send a value again and again. The first time on each link tells all.
  std::set<std::tuple<std::string, std::string, std::string, bool, bool>> told;
  const Message* repeated = nullptr;
  for (const Delivery& each : deliveries.shown) {
    const Message& message = *each.message;
    const bool carries =
        std::ranges::binary_search(about, &message) &&
        told.emplace(message.from, message.to, message.type, message.received.has_value(), each.repeated).second;
    if (message.passed_on && !carries) {  // another client's request
      ++draft.other_messages;
      continue;
    }
    const bool odd = !message.received || each.repeated;
    const bool at_the_reader = draft.contradiction.read != nullptr && message.to == draft.contradiction.read->node();
    if (carries && each.repeated && (repeated == nullptr || at_the_reader)) repeated = &message;
    add_message(draft, each,
                !carries ? Moment::Weight::kContext
                : odd    ? Moment::Weight::kCause
                         : Moment::Weight::kCarrier);
  }
  draft.reason = reason_in_messages(draft, repeated);
}

}  // namespace harness
