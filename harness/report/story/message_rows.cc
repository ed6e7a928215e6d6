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

// A reason for the sentence, and the message that it names.
struct MessageReason {
  std::string text = {};
  const Message* message = nullptr;
};

// The nodes that may have learnt of `write` by `time`. Only the item of a set can be recognised in a message. Any other
// write may be part of whatever a node sends after it has learnt of it.
std::map<std::string, checkers::Nanos> may_know(const Messages& log, const Operation& write,
                                                const std::vector<const Message*>& carriers, checkers::Nanos time) {
  std::map<std::string, checkers::Nanos> since = {{write.node(), write.start()}};
  for (const Message& each : log) {
    if (!each.received || *each.received > time) continue;
    const bool sender_knows =
        each.passed_on ? each.sent >= write.start() : since.contains(each.from) && since[each.from] <= each.sent;
    if (!std::ranges::binary_search(carriers, &each) && !(item_of(write).empty() && sender_knows)) continue;
    if (!since.contains(each.to) || *each.received < since[each.to]) since[each.to] = *each.received;
  }
  return since;
}

// A message that was lost or late is no reason if the write reached the reader or a majority anyway.
MessageReason why_not_received(const Background& background, const Operation& write, const Operation& read) {
  const Messages& log = background.messages;
  const std::string node = read.node();
  if (node.empty() || log.back().sent < read.start()) return {};  // the log is incomplete
  const std::vector<const Message*> carriers = messages_about(log, {&write});
  const auto knowing = may_know(log, write, carriers, read.end());
  const auto knows = [&knowing](const std::string& each) { return knowing.contains(each); };
  if (knows(node) || 2 * std::ranges::count_if(background.nodes, knows) > std::ssize(background.nodes)) return {};
  for (const Message* each : carriers) {
    if (each->to != node || each->sent > read.end()) continue;
    return {fmt::format("{} to {} {}", name_of_message(*each), node,
                        each->received ? "arrived only at " + checkers::seconds(*each->received) : "never arrived"),
            each};
  }
  const bool heard = std::ranges::any_of(log, [&](const Message& each) {
    return each.to == node && !each.from_client && each.received >= write.start() && each.received <= read.end();
  });
  return {heard ? "" : fmt::format("{} had received no message from another node since the write", node)};
}

MessageReason reason_in_messages(const Draft& draft, const std::vector<Delivery>& shown,
                                 const std::vector<const Message*>& about) {
  const auto& [kind, read, write, earlier] = draft.contradiction;
  if (read == nullptr || kind == Contradiction::Kind::kFailedSeen) return {};
  if (write != nullptr) return why_not_received(draft.background, *write, *read);
  const Message* repeated = nullptr;
  for (const Delivery& each : shown) {
    if (each.repeated && std::ranges::binary_search(about, each.message) &&
        (repeated == nullptr || each.message->to == read->node()))
      repeated = each.message;
  }
  if (repeated == nullptr || !draft.subject.is(Family::kRepetition)) return {};
  return {fmt::format("{} received {} twice", repeated->to,
                      repeated->from_client ? "the client's request" : name_of_message(*repeated)),
          repeated};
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
  const MessageReason reason = reason_in_messages(draft, deliveries.shown, about);
  draft.reason = reason.text;
  if (reason.message != nullptr && std::ranges::count(deliveries.shown, reason.message, &Delivery::message) == 0)
    add_message(draft, {reason.message}, Moment::Weight::kEssential);
  for (const Delivery& each : deliveries.shown) {
    const Message& message = *each.message;
    const bool carries =
        std::ranges::binary_search(about, &message) &&
        told.emplace(message.from, message.to, message.type, message.received.has_value(), each.repeated).second;
    if (message.passed_on && !carries && &message != reason.message) {  // another client's request
      ++draft.other_messages;
      continue;
    }
    const bool odd = !message.received || each.repeated;
    const auto weight = !carries ? Moment::Weight::kContext : odd ? Moment::Weight::kCause : Moment::Weight::kCarrier;
    add_message(draft, each, &message == reason.message ? Moment::Weight::kEssential : weight);
  }
}

}  // namespace harness
