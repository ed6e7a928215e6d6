// The messages between Maelstrom's nodes that belong in a story. They come from the run's messages.jsonl.
#pragma once

#include <filesystem>
#include <istream>
#include <optional>
#include <string>
#include <vector>

#include "checkers/operations.h"

namespace harness {

struct Message {
  std::string from, to;
  std::string type;
  std::string fields;  // the body as JSON, without type, msg_id and in_reply_to; empty if nothing else is in it
  checkers::Nanos sent{0};
  std::optional<checkers::Nanos> received = {};  // empty: it never arrived
  bool from_client = false;
  // The client's request that led to it, as an index of the log. A node's message counts as caused by the last message
  // that the node received. Empty if that was a timer.
  std::optional<size_t> request = {};
};
// Clients' requests and the messages among nodes and services, in the order in which they were sent.
using Messages = std::vector<Message>;

// Reads at most kMostLogBytes. Lines that are not understood are skipped.
inline constexpr size_t kMostLogBytes = size_t{64} << 20;
Messages read_messages(std::istream& lines);
// The log in a run's folder; empty if there is none.
Messages read_messages(const std::filesystem::path& run);

struct Delivery {
  const Message* message = nullptr;
  bool repeated = false;  // the receiver has had the same message, for the same request, before
};
struct Deliveries {
  std::vector<Delivery> shown;
  size_t left_out = 0;
};

// The messages from the first of `operations` until `end`, and requests that a client repeated. Equal messages are
// shown twice at most. If more than kMostDeliveries remain, it keeps the first of those that the operations caused or
// that name an element that they added.
inline constexpr size_t kMostDeliveries = 40;
Deliveries deliveries_for(const Messages& log, const std::vector<const checkers::Operation*>& operations,
                          checkers::Nanos end);

// `sold {"delta":3}`, cut if it is long.
std::string text_of(const Message& message);

}  // namespace harness
