// How one operation of a workload becomes requests to a store. A script does no I/O: the runner owns the connections
// and the deadlines, and chooses the node for each attempt.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history.h"
#include "harness/systems/reply.h"

namespace harness {

// How an operation ended, for the history.
struct Completion {
  checkers::EventType outcome = checkers::EventType::kInfo;
  checkers::Value value;
  checkers::Value fields;  // coordinator, acks, hints, parents, error …
};

// Ends an operation whose answer claims success, but fits no value. The checker `answers` makes a violation of it, so
// the operation is never tried again. `sent` is the value of the invocation.
inline Completion malformed_answer(const checkers::Value& sent, const std::string& error, std::string_view answer) {
  return {checkers::EventType::kInfo, sent, checkers::Map{{"error", error}, {"malformed", beginning_of(answer)}}};
}

// The runner sends request() to a node, and then calls on_reply() or on_loss(). If that call returns no Completion, the
// runner sends the next request(). It goes to the same node after on_reply(), and to another node after on_loss(). When
// the operation times out, the runner calls give_up().
class Script {
 public:
  enum class Loss {
    kNotSent,   // the connection was refused or already closed, so the request had no effect
    kNoAnswer,  // the deadline passed or the connection broke after sending, so the request may have had an effect
  };
  virtual ~Script() = default;
  // Returns the next request to send. Call this exactly once per send: after the call, the script assumes that the
  // request was sent and may have had an effect.
  virtual Request request() const = 0;
  virtual std::optional<Completion> on_reply(const Reply& reply) = 0;
  virtual std::optional<Completion> on_loss(Loss loss, const std::string& why) = 0;
  // Called when on_reply returned no completion. True if the next request is a retry, which should go to another node;
  // false if the next request is the next step of the same attempt.
  virtual bool new_attempt() const { return false; }
  // Called when on_reply returned no completion. If the node has redirected the client, returns the node that gets the
  // next request: its name, IP:PORT or IP. Otherwise returns "".
  virtual std::string redirect() const { return ""; }
  virtual Completion give_up(const std::string& why) = 0;
};

}  // namespace harness
