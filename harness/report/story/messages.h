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
  std::string fields;  // the body as JSON, without type, msg_id and in_reply_to; empty if it has no other fields
  checkers::Nanos sent{0};
  std::optional<checkers::Nanos> received = {};  // when the message arrived; empty if it never did
  bool from_client = false;
  // The index in the log of the client's request that led to this message. A node's message counts as caused by the
  // last message that the node received. Empty if a timer caused the message.
  std::optional<size_t> request = {};
};
// Clients' requests and the messages among nodes and services, in the order in which they were sent.
using Messages = std::vector<Message>;

// read_messages() reads at most kMostLogBytes, and skips lines that it does not understand.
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

// deliveries_for() selects the messages between the start of the first of `operations` and `end`. Of the clients'
// requests, it takes only those that repeat one of `operations`. Equal messages are shown at most twice.
//
// If more than kMostDeliveries messages remain, it keeps only those that `operations` caused or that name one of their
// items, and of these the first kMostDeliveries.
inline constexpr size_t kMostDeliveries = 40;
Deliveries deliveries_for(const Messages& log, const std::vector<const checkers::Operation*>& operations,
                          checkers::Nanos end);

// A message as text, such as `sold {"delta":3}`. A long text is cut.
std::string text_of(const Message& message);

}  // namespace harness
