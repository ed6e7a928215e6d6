// An experiment, not for production: non-expanding quorums. A read goes to R random homes and a write to W random
// homes, and the other homes are never updated. For this model Bailis et al. ("Probabilistically Bounded Staleness",
// VLDB 2012, section 3.1) give the probability that a read misses the last k writes: (C(N-W, R) / C(N, R))^k. Read
// repair, hints and anti-entropy must be off, because they would reduce the staleness being measured.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "node/base/hash.h"
#include "node/causality/record.h"
#include "node/wire/message.h"

namespace node {

class NonExpanding {
 public:
  // Picks `count` of the homes pseudo-randomly, seeded by the request's id.
  static std::vector<NodeIndex> draw(std::vector<NodeIndex> homes, size_t count, const RequestId& id) {
    count = std::min(count, homes.size());
    const std::string seed = id.incarnation.to_string() + std::to_string(id.n);
    for (size_t i = 0; i < count; ++i) {
      const uint64_t random = hash64(seed, i);
      std::swap(homes[i], homes[i + random % (homes.size() - i)]);
    }
    homes.resize(count);
    return homes;
  }

  // Returns the record that this node's next write of the key starts from. The record has no values. Its context covers
  // all of this node's earlier writes of the key.
  Record building_on(const std::string& key) const {
    Record record;
    auto past = past_.find(key);
    if (past != past_.end()) record.context = past->second;
    return record;
  }
  void wrote(const std::string& key, const Record& delta) { past_[key].add(delta.context); }

 private:
  std::map<std::string, Context> past_;
};

}  // namespace node
