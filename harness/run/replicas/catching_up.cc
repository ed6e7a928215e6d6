#include "harness/run/replicas/catching_up.h"

#include <algorithm>
#include <unordered_set>

namespace harness {

namespace {

// Returns the versions that the dump holds for each of the given keys.
KeysHeld held_by(const checkers::Dump& dump, const std::unordered_set<std::string>& keys) {
  KeysHeld held;
  if (keys.empty()) return held;
  for (const checkers::Record& record : dump.records) {
    if (keys.count(record.key) > 0) held.emplace(record.key, record.versions);
  }
  return held;
}

KeysHeld held_by_most(const std::vector<KeysHeld>& nodes, const std::unordered_set<std::string>& keys) {
  KeysHeld agreed;
  for (const std::string& key : keys) {
    int64_t most = 0;
    for (const KeysHeld& node : nodes) {
      const auto copy = node.find(key);
      if (copy == node.end()) continue;
      const auto equal = std::count_if(nodes.begin(), nodes.end(), [&](const KeysHeld& other) {
        const auto its = other.find(key);
        return its != other.end() && its->second == copy->second;
      });
      if (equal > most) agreed[key] = copy->second;
      most = std::max(most, static_cast<int64_t>(equal));
    }
  }
  return agreed;
}

}  // namespace

void CatchingUp::look(const std::vector<std::string>& differing, const std::vector<checkers::Dump>& dumps) {
  Look look{differing, {}};
  const std::unordered_set<std::string> keys(differing.begin(), differing.end());
  for (const checkers::Dump& dump : dumps) look.held.emplace(dump.node, held_by(dump, keys));
  looks_.push_back(std::move(look));
}

void CatchingUp::tell(std::vector<checkers::Dump>& last) const {
  std::unordered_set<std::string> keys;
  for (const Look& look : looks_) keys.insert(look.keys.begin(), look.keys.end());
  std::vector<KeysHeld> in_the_end;
  for (const checkers::Dump& dump : last) in_the_end.push_back(held_by(dump, keys));
  const KeysHeld agreed = held_by_most(in_the_end, keys);
  for (size_t node = 0; node < last.size(); ++node) {
    for (const Look& look : looks_) {
      const auto held = look.held.find(last[node].node);
      last[node].behind.push_back(std::count_if(look.keys.begin(), look.keys.end(), [&](const std::string& key) {
        if (held == look.held.end()) return false;
        const auto then = held->second.find(key);
        if (then == held->second.end()) return in_the_end[node].count(key) > 0;  // the key had not reached the node yet
        const auto right = agreed.find(key);
        return right != agreed.end() && !(then->second == right->second);
      }));
    }
  }
}

}  // namespace harness
