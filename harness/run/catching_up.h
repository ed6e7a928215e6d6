// Measures how replicas caught up after the last fault. For each round of dumps it counts, per node, the keys whose
// value was not yet the one that most replicas hold in the end.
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
  // Writes into each node's last dump how many keys that node was behind in each round (Dump::behind).
  void tell(std::vector<checkers::Dump>& last) const;

 private:
  struct Look {
    std::vector<std::string> keys;
    std::map<std::string, KeysHeld> held;  // what each node held, keyed by node
  };
  std::vector<Look> looks_;
};

}  // namespace harness
