// Stores a workload's state for each pair of process and key, such as sequence numbers, running totals or the last
// value read. An entry is dropped when its key or process is no longer used.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>

namespace workloads {

template <typename State>
class Memory {
 public:
  State& of(int64_t process, const std::string& key) { return states_[process][key]; }

  // Returns what the process remembers about the key, or null if nothing was stored or the entry has been dropped.
  State* find(int64_t process, const std::string& key) {
    auto keys = states_.find(process);
    if (keys == states_.end()) return nullptr;
    auto state = keys->second.find(key);
    return state == keys->second.end() ? nullptr : &state->second;
  }

  void forget_process(int64_t process) { states_.erase(process); }
  void forget_key(const std::string& key) {
    for (auto& [process, keys] : states_) keys.erase(key);
  }

 private:
  std::map<int64_t, std::unordered_map<std::string, State>> states_;
};

}  // namespace workloads
