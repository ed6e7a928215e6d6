// A small model checker for the real node code: two or three nodes, one key, at most four operations, at most one
// fault. It tries message deliveries, disk syncs, operations and the fault in every order. The search is breadth first
// and skips states that it has seen, so the first violation that it finds has the fewest steps.
//
// A state consists of each node's sequence of inputs and the messages in flight. Nodes are deterministic, so two orders
// that give each node the same inputs lead to the same state. Time stands still, so nothing that needs a timer is
// explored: hints, timeouts, anti-entropy, membership changes.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/named_enum.h"
#include "node/options.h"

namespace harness {

enum class TinyWorkload { kCounter, kRegister, kSet, kCart };
inline std::vector<std::string> enum_names(TinyWorkload) { return {"counter", "register", "set", "cart"}; }

struct TinyStep {
  enum class Kind {
    kWrite,  // a new update: an increment, a value, a set member or a cart item
    kRetry,  // a retry of the previous update, with the same request id (counter, cart)
    kRead,
  };
  Kind kind = Kind::kWrite;
  int node = 0;  // the node that gets the request, from 0
  friend bool operator==(const TinyStep&, const TinyStep&) = default;
};
// Parses a script such as "w1 =2 r1": write at n1, retry that write at n2, read at n1. Steps without a number go to the
// nodes in turn.
std::expected<std::vector<TinyStep>, std::string> parse_script(const std::string& text, int nodes);
std::string to_text(const std::vector<TinyStep>& script);

enum class TinyFault {
  kNone,
  kCrash,     // a node loses its memory, and starts again with its disk
  kLoseDisk,  // a node crashes, and starts again with an empty disk
  kClock,     // a node's clock jumps back by an hour
};
std::expected<TinyFault, std::string> parse_fault(const std::string& name);

struct ExploreSettings {
  TinyWorkload workload = TinyWorkload::kCounter;
  int nodes = 3;                      // 2 or 3; every node is a replica of the key, and W = R = 2
  std::vector<TinyStep> script = {};  // 1 to 4 operations, which begin in this order
  TinyFault fault = TinyFault::kCrash;
  size_t most_states = 200'000;
  node::Bug bug = node::Bug::kNone;
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
};

struct Explored {
  size_t states = 0;
  size_t depth = 0;                // steps to the violation, or else the greatest depth that was reached
  bool complete = false;           // every reachable state was visited
  std::vector<std::string> steps;  // the steps that lead to the violation; empty if there is none
  size_t events = 0;               // how many of the `steps` are operations or faults
  std::string violation;
};

// Checks that the workload supports the operations of the script.
std::expected<void, std::string> validate(const ExploreSettings& settings);

// After ctrl-C or the deadline, it returns what was explored until then.
Explored explore(const ExploreSettings& settings);

// Returns small configurations to explore, smallest first. If exploration can find a deliberately planted bug at all,
// one of these configurations finds it.
const std::vector<ExploreSettings>& tiny_cases();
// Why exploration cannot reveal a planted bug, for example because it needs a timer. Empty if some case reveals it.
std::string_view why_not_shown(node::Bug bug);
std::string to_text(const ExploreSettings& settings);  // "2 nodes, cart, w1 =2, crash"

}  // namespace harness
