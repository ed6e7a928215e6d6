// Selects which messages between Maelstrom nodes are shown in a story, the timeline that explains an anomaly (story.h).
// The messages come from the run's messages.jsonl.
#pragma once

#include <filesystem>
#include <istream>
#include <optional>
#include <string>
#include <string_view>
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
  bool passed_on = false;  // a node sent it under a client's name, so the log does not say which node
  // The log index of the client request that caused this message; empty if a timer caused it. The cause is a guess:
  // each message that a node sends is assumed to result from the last message that it received.
  std::optional<size_t> request = {};
};
// Clients' requests and the messages among nodes and services, in the order in which they were sent.
using Messages = std::vector<Message>;

bool is_client_name(const std::string& name);
std::string other_fields(const checkers::Value& body);  // see Message::fields
// Returns true if `value` occurs in the JSON text as a complete token, not as part of a longer number or word.
bool names_value(std::string_view json, std::string_view value);

// read_messages() reads at most kMostLogBytes, and skips lines that it does not understand.
inline constexpr size_t kMostLogBytes = size_t{64} << 20;
Messages read_messages(std::istream& lines);
// The log in a run's folder; empty if there is none.
Messages read_messages(const std::filesystem::path& run);

struct Delivery {
  const Message* message = nullptr;
  bool repeated = false;  // the receiver already got an equal message for the same request
};
struct Deliveries {
  std::vector<Delivery> shown;
  size_t left_out = 0;
};

// The messages that `operations` caused, or that mention an item of theirs (such as a set element), in the log's order.
std::vector<const Message*> messages_about(const Messages& log,
                                           const std::vector<const checkers::Operation*>& operations);

// deliveries_for() selects the messages to show for `operations`: those between the start of the first operation and
// `end`. Of the clients' requests, it includes only retries of `operations`. Equal messages appear at most twice.
//
// If there are more than kMostDeliveries, it keeps only those in `wanted`, a result of messages_about(). It then cuts
// the list to kMostDeliveries.
inline constexpr size_t kMostDeliveries = 40;
Deliveries deliveries_for(const Messages& log, const std::vector<const checkers::Operation*>& operations,
                          checkers::Nanos end, const std::vector<const Message*>& wanted);

// A message as text, such as `sold {"delta":3}`. A long text is cut.
std::string text_of(const Message& message);

}  // namespace harness
