// What the steps after the heal (settling.h, recovery.h) share.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/clients/final_reads.h"
#include "harness/run/context.h"
#include "harness/run/phases/node_exits.h"

namespace harness {

// Counts how often a node answers a read of a key that it had always refused before.
class Comebacks {
 public:
  FinalReads::Observer observer() {
    return [this](const FinalReads::Read& read, bool ok) {
      bool& answered = ever_answered_.try_emplace({read.key, read.node}, ok).first->second;
      count_ += ok && !std::exchange(answered, true);
    };
  }
  int64_t count() const { return count_; }

 private:
  std::map<std::pair<std::string, size_t>, bool> ever_answered_;  // by key and node
  int64_t count_ = 0;
};

struct Aftermath {
  RunContext& run;
  const NodeExits& exits;
  std::vector<std::string> keys;  // all that the workload has written
  Comebacks comebacks = {};
  bool all_keys_read = false;        // the final reads got an answer for every key
  bool past_recovery_limit = false;  // the history already says that the time to recover is up
};

}  // namespace harness
