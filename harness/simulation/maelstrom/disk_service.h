// The service `disk` of one node: a key-value store on the node's simulated disk, so that all disk faults apply to it.
// It has the messages `read` and `write` of Maelstrom's stores, and answers a write when that is durable.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "node/wire/effects.h"

namespace harness::maelstrom {

class DiskService {
 public:
  // `image` is what the disk holds when the node starts.
  explicit DiskService(const std::vector<node::StoredItem>& image = {});

  // Returns the body of the answer. For a write it returns null, and appends to `effects` what the disk must store.
  checkers::Value serve(const checkers::Value& request, node::Effects& effects);
  // Returns the answers to the writes that have become durable, in their order.
  std::vector<checkers::Value> answers_for(const node::Persisted& persisted);

 private:
  std::map<std::string, std::string> values_;  // keys and values as JSON, also those that are not durable yet
  uint64_t writes_ = 0;
  std::deque<checkers::Value> waiting_;  // the answers to the last writes
};

}  // namespace harness::maelstrom
