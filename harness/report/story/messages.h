// The messages of Maelstrom's nodes, which turns.h reads, and which of them belong to an operation.
#pragma once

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
  bool passed_on = false;  // a node sent it under a client's name, so `from` is a guess
  bool lost = false;       // it never arrived, although the log of messages goes on
  // The log index of the client request that caused this message; empty if a timer caused it. The cause is a guess:
  // each message that a node sends is assumed to result from the last message that it received.
  std::optional<size_t> request = {};
  std::optional<size_t> answers = {};  // for a reply: the log index of the message that it answers
};
// In the order in which they were sent, without those to and from the service `clock`. Each duplicate is one more.
using Messages = std::vector<Message>;
inline constexpr int kMaxShownFields = 500;  // pages cut Message::fields after so many characters

Message message_of(const checkers::Value& envelope, checkers::Nanos sent);
checkers::Value field_of(const Message& message, std::string_view name);
bool is_client_name(const std::string& name);
// Returns true if `value` occurs in the JSON text as a complete token, not as part of a longer number or word.
bool names_value(std::string_view json, std::string_view value);

// The log indices of the client's requests for an operation: the first request and its retries.
std::vector<size_t> requests_of(const Messages& log, const checkers::Operation& operation);

// The messages that `operations` caused, or that mention an item of theirs (such as a set element), in the log's order.
std::vector<const Message*> messages_about(const Messages& log,
                                           const std::vector<const checkers::Operation*>& operations);

}  // namespace harness
