// The rules that turn the attempts at an operation into its outcome, for all stores:
//
//   ok    some attempt was answered
//   fail  no attempt can have had an effect: never sent, or refused before any replica was handed the write
//   info  some attempt may have had an effect; a later refusal does not change that
//
// The caller (a Script, script.h) reports the result of each attempt, and is told whether to make another.
#pragma once

#include <optional>
#include <string>

#include "harness/systems/script.h"

namespace harness {

class Attempts {
 public:
  struct Rules {
    bool writes = false;      // false for a read, which never has an effect
    bool repeatable = false;  // the store ignores duplicates of the operation, so it may be sent again
    int most = 1;             // the most attempts that may be made
  };

  explicit Attempts(Rules rules) : rules_(rules) {}

  // Each of the next three functions returns the outcome of the operation, or nothing if the operation should be tried
  // again. `why` goes into error().
  //
  // not_sent() reports that nothing was sent, so any operation can safely be tried again.
  std::optional<checkers::EventType> not_sent(const std::string& why);
  // The request was sent, and its effect is unknown.
  std::optional<checkers::EventType> unanswered(const std::string& why);
  // Reports that the node refused the request, so the request had no effect. Set `another_may_accept` if the reason is
  // specific to this node, so that another node might accept the request.
  std::optional<checkers::EventType> refused(const std::string& why, bool another_may_accept);
  // The node did nothing, and named another node to ask. A few redirects are followed; they do not count as attempts.
  std::optional<checkers::EventType> redirected(const std::string& why);
  // Ends the operation without further attempts, and returns its outcome. Set `under_way` if the last attempt is still
  // unanswered.
  checkers::EventType given_up(const std::string& why, bool under_way);

  const std::string& error() const { return error_; }

 private:
  void note(const std::string& why);
  bool another();
  checkers::EventType ended() const;

  Rules rules_;
  int made_ = 1;
  int redirects_ = 0;
  bool may_have_happened_ = false;
  std::string error_;
};

// A script whose retries and outcome follow these rules. It deals with lost requests; a subclass reads the replies.
class RetryingScript : public Script {
 public:
  Request request() const final {
    under_way_ = true;
    return next_request();
  }
  std::optional<Completion> on_reply(const Reply& reply) final {
    under_way_ = false;
    return read_reply(reply);
  }
  std::optional<Completion> on_loss(Loss loss, const std::string& why) final {
    under_way_ = false;
    return closed(loss == Loss::kNotSent ? attempts_.not_sent(why) : attempts_.unanswered(why));
  }
  Completion give_up(const std::string& why) final { return *closed(attempts_.given_up(why, under_way_)); }

 protected:
  explicit RetryingScript(Attempts::Rules rules) : attempts_(rules) {}

  virtual Request next_request() const = 0;
  virtual std::optional<Completion> read_reply(const Reply& reply) = 0;
  // Adds the value and further fields to the completion of an operation that did not succeed.
  virtual void describe_failure(Completion& /*failed*/) const {}

  // Ends the operation if `attempts_` has returned an outcome.
  std::optional<Completion> closed(std::optional<checkers::EventType> outcome) const {
    if (!outcome) return std::nullopt;
    Completion failed{*outcome, {}, checkers::Map{{"error", attempts_.error()}}};
    describe_failure(failed);
    return failed;
  }

  Attempts attempts_;

 private:
  mutable bool under_way_ = false;  // request() was called, and there is no outcome yet
};

}  // namespace harness
