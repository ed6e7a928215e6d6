// Measures how replicas catch up after the last fault. Each time the replicas' data is dumped, it counts each node's
// stale keys. A key is stale on a node if its value there differs from the value that most replicas end up with.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/history.h"

namespace harness {

using KeysHeld = std::unordered_map<std::string, checkers::Versions>;  // by key; shared with the dump

class CatchingUp {
 public:
  // Records one round of dumps. `differing` are the keys on which the replicas disagreed.
  void look(const std::vector<std::string>& differing, const std::vector<checkers::Dump>& dumps);
  // Fills in Dump::behind in each node's last dump: the node's number of stale keys in each round of dumps.
  void tell(std::vector<checkers::Dump>& last) const;

 private:
  struct Look {
    std::vector<std::string> keys;
    std::map<std::string, KeysHeld> held;  // what each node held, keyed by node
  };
  std::vector<Look> looks_;
};

}  // namespace harness
