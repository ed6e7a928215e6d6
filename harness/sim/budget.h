// Limits the work of a simulated run (docs/fuzzing.md, "The budget of a run"). Nodes that never come to rest would keep
// virtual time from passing, or fill the memory. With a budget their run ends, and is reported as a failure.
//
// Elapsed virtual time and the requests of clients earn an allowance of events, so the length of a run does not matter.
// Unused allowance is not saved up: a livelock is found as quickly at the end of a run as at its start. Only a run with
// many requests may have a larger backlog to work off.
#pragma once

#include <cstdint>
#include <string>

#include "node/base/time.h"

namespace harness::sim {

struct BudgetSetup {
  static constexpr uint64_t kMib = uint64_t{1} << 20;

  // The limits of a run without requests. An event is a step of a node, or a message that it sends.
  uint64_t events = 2'000'000;           // events beyond the allowance
  uint64_t late_messages = 5'000;        // messages in exchanges longer than Budget::kLongExchange
  uint64_t message_bytes = 256 * kMib;   // bytes of all messages that are under way at one time
  uint64_t process_bytes = 2048 * kMib;  // resident memory of this process

  // The limits for nodes that are programs. Each step of a program wakes a process, and takes a hundred times as long
  // as a step of a built-in node.
  static BudgetSetup of_programs() { return {.events = 100'000, .message_bytes = 64 * kMib}; }
};

class Budget {
 public:
  // An exchange is a chain of messages, each sent on receiving the previous message. The depth of a message is its
  // position in the chain. An exchange counts as long beyond this depth.
  static constexpr uint32_t kLongExchange = 1'000;

  Budget(const BudgetSetup& setup, int nodes);

  void on_request();
  void on_events(uint64_t count) { unpaid_events_ += static_cast<double>(count); }
  // on_departure() is called when a message is sent, and on_arrival() when the message arrives or is lost.
  void on_departure(uint64_t bytes, uint32_t depth);
  void on_arrival(uint64_t bytes, uint32_t depth);

  // Called after each step of a node. Returns which limit is exceeded, as in "events: …", or "" if none is.
  std::string check(node::Instant now);

  bool has_long_exchange() const { return late_under_way_ > 0; }
  // The largest part of a limit that was used at any time, from 0 to 1; the memory of the process is left out.
  double most_used() const { return most_used_; }

 private:
  std::string check_process() const;

  const BudgetSetup setup_;
  const double nodes_;
  double requests_ = 0;
  double unpaid_events_ = 0;
  double unpaid_late_messages_ = 0;
  uint64_t late_under_way_ = 0;
  uint64_t bytes_under_way_ = 0;
  node::Instant paid_until_{0};
  uint64_t checks_ = 0;
  double most_used_ = 0;
};

}  // namespace harness::sim
