// The services that Maelstrom offers to nodes: three key-value stores and a timestamp oracle.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/value.h"

namespace harness::maelstrom {

class Service {
 public:
  enum class Kind {
    kLinearizable,
    // A read-only request may see a stale state, but never an older one than the same client has already seen.
    kSequential,
    kLastWriteWins,  // two replicas that sync at random times; each request goes to a random one
    kTimestamps,
  };
  explicit Service(Kind kind) : kind_(kind) {}

  // Handles a request of `client`, and returns the body of the answer without `in_reply_to`. Returns null for an
  // unknown type of request, which gets no answer. `draw` is a random number that selects the stale state or the
  // replica to use.
  checkers::Value answer(const std::string& client, const checkers::Value& request, uint64_t draw);

 private:
  struct Replica {
    int64_t clock = 0;
    // By key: the logical time of the write, and the value.
    std::map<std::string, std::pair<int64_t, checkers::Value>> values;
  };

  checkers::Value answer_in_order(const std::string& client, const checkers::Value& request, uint64_t draw);
  checkers::Value answer_by_a_replica(const checkers::Value& request, uint64_t draw);
  // The key's value after the store's first `writes` writes; null if the key had no value then.
  const checkers::Value* value_at(const std::string& key, size_t writes) const;

  const Kind kind_;
  size_t writes_ = 0;
  // For each key, all values that it has held. Each is paired with the sequence number of the write that stored it.
  std::map<std::string, std::vector<std::pair<size_t, checkers::Value>>> values_;
  std::map<std::string, size_t> seen_;  // how many writes each client has seen
  std::array<Replica, 2> replicas_;
};

}  // namespace harness::maelstrom
