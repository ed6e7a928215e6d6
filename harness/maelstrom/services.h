// The services that Maelstrom lends to nodes: three key-value stores, and one that hands out timestamps.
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
    // A request that changes nothing may see an old state, but never one older than what its client saw last.
    kSequential,
    kLastWriteWins,  // two replicas that merge at random; a request goes to either
    kTimestamps,
  };
  explicit Service(Kind kind) : kind_(kind) {}

  // The body of the answer to a request of `client`, without `in_reply_to`. Null: the service does not know that type
  // of request, and does not answer. `draw`: any number, by which an old state or a replica is chosen.
  checkers::Value answer(const std::string& client, const checkers::Value& request, uint64_t draw);

 private:
  struct Replica {
    int64_t clock = 0;
    std::map<std::string, std::pair<int64_t, checkers::Value>> values;  // by key: the clock of the write, and the value
  };

  checkers::Value answer_in_order(const std::string& client, const checkers::Value& request, uint64_t draw);
  checkers::Value answer_by_a_replica(const checkers::Value& request, uint64_t draw);
  // The key's value after the store's first `writes` writes; null if the key had no value then.
  const checkers::Value* value_at(const std::string& key, size_t writes) const;

  const Kind kind_;
  size_t writes_ = 0;
  // For each key, its values, each with the number of the write that stored it.
  std::map<std::string, std::vector<std::pair<size_t, checkers::Value>>> values_;
  std::map<std::string, size_t> seen_;  // how many writes each client has seen
  std::array<Replica, 2> replicas_;
};

}  // namespace harness::maelstrom
