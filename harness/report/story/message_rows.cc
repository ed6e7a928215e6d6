// The rows of a story that come from the messages of Maelstrom's nodes.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <tuple>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/terminal.h"

namespace harness {
namespace {

using checkers::Operation;

struct Delivery {
  const Message* message = nullptr;
  bool repeated = false;  // the receiver already got an equal message for the same request
};

// The messages of the story's period, in the order of their arrival. Of the clients' requests, only the retries of its
// operations count. Two equal messages are enough to show a repeat. Of too many, only some of `wanted` are kept.
std::vector<Delivery> deliveries_for(Draft& draft, const std::vector<const Message*>& wanted) {
  constexpr size_t kMaxDeliveries = 40;
  const Messages& log = draft.background.messages;
  checkers::Nanos begin = checkers::Nanos::max();
  const checkers::Nanos end = std::max(draft.selection.end, draft.last_time());
  std::set<const Message*> retries;
  for (const Operation* operation : draft.selection.chosen) {
    begin = std::min(begin, operation->start());
    for (const size_t retry : requests_of(log, *operation) | std::views::drop(1)) retries.insert(&log[retry]);
  }
  std::multimap<checkers::Nanos, const Message*> by_arrival;
  for (const Message& each : log) {
    const checkers::Nanos time = each.received.value_or(each.sent);
    if (each.sent >= begin && time <= end && !is_client_name(each.to) && (!each.from_client || retries.contains(&each)))
      by_arrival.emplace(time, &each);
  }
  std::map<std::tuple<std::string, std::string, std::string, std::optional<size_t>, bool>, int> seen;
  std::vector<Delivery> shown;
  for (const auto& [time, each] : by_arrival) {
    const int before = seen[{each->from, each->to, each->type + each->fields, each->request, !each->received}]++;
    if (before < 2) shown.push_back({each, each->from_client || (before > 0 && each->received)});
  }
  if (shown.size() > kMaxDeliveries)
    std::erase_if(shown, [&](const Delivery& each) { return !std::ranges::binary_search(wanted, each.message); });
  shown.resize(std::min(shown.size(), kMaxDeliveries));
  draft.other_messages = std::ssize(by_arrival) - std::ssize(shown);
  return shown;
}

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
    if (!each.received || *each.received > time || is_client_name(each.to)) continue;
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
  constexpr int kLongest = 80;
  const std::string what = clip(message.fields.empty() ? message.type : message.type + " " + message.fields, kLongest);
  add_delivery(draft, message, what, weight);
  Moment& row = draft.story.moments.back();
  if (message.from_client || message.passed_on) row.peer.clear();
  if (message.passed_on) {
    row.text = fmt::format("a client's request is forwarded to {}{}: {}", message.to,
                           message.received ? "" : ", but never arrives", what);
  } else if (delivery.repeated) {
    row.kind = Moment::Kind::kRepeated;
    row.text = message.from_client ? fmt::format("the client retries its request at {}: {}", message.to, what)
                                   : row.text + " again";
  }
}

}  // namespace

void add_delivery(Draft& draft, const Message& message, const std::string& what, Moment::Weight weight) {
  const std::string text = message.received
                               ? fmt::format("{} receives {} from {}", message.to, what, message.from)
                               : fmt::format("{} sends {} to {}, and it never arrives", message.from, what, message.to);
  const auto kind = message.received ? Moment::Kind::kDelivered : Moment::Kind::kUndelivered;
  draft.add(weight, message.received.value_or(message.sent), kind, message.to, text).peer = message.from;
}

void add_messages(Draft& draft) {
  const Messages& log = draft.background.messages;
  if (log.empty()) return;
  std::vector<const Operation*> central = central_writes(draft);
  if (draft.contradiction.read != nullptr) central.push_back(draft.contradiction.read);
  const std::vector<const Message*> about = messages_about(log, central);
  const std::vector<Delivery> shown = deliveries_for(draft, about);
  // Nodes that gossip send a value again and again. The first time on each link tells all.
  std::set<std::tuple<std::string, std::string, std::string, bool, bool>> told;
  const MessageReason reason = reason_in_messages(draft, shown, about);
  draft.reason = reason.text;
  if (reason.message != nullptr && std::ranges::count(shown, reason.message, &Delivery::message) == 0)
    add_message(draft, {reason.message}, Moment::Weight::kEssential);
  for (const Delivery& each : shown) {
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
