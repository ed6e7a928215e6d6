// The replicated state machine: strings, which also serve as counters, and sets.
#pragma once

#include <map>
#include <set>

#include "tests/bench/raft_server/words.h"

namespace raft_server {

inline bool is_read(const Words& command) {
  return command.size() == 2 && (command[0] == "GET" || command[0] == "SMEMBERS");
}

inline bool is_write(const Words& command) {
  if (command.size() == 4) return command[0] == "CAS";
  return command.size() == 3 &&
         (command[0] == "SET" || command[0] == "INCRBY" || command[0] == "SADD" || command[0] == "SREM");
}

class State {
 public:
  // Carries out a read or a write, and returns the answer for the client. The empty command does nothing.
  std::string execute(const Words& command) {
    if (command.empty()) return {};
    const std::string &name = command[0], &key = command[1];
    if (name == "GET") return strings_.contains(key) ? bulk(strings_[key]) : "$-1\r\n";
    if (name == "SMEMBERS") return encode(sets_.contains(key) ? Words(sets_[key].begin(), sets_[key].end()) : Words{});
    if (name == "SADD") return sets_[key].insert(command[2]).second ? ":1\r\n" : ":0\r\n";
    if (name == "SREM") return sets_[key].erase(command[2]) != 0 ? ":1\r\n" : ":0\r\n";
    if (name == "INCRBY") {
      strings_[key] = std::to_string(to_number(strings_[key]) + to_number(command[2]));
      return ":" + strings_[key] + "\r\n";
    }
    if (name == "CAS" && (!strings_.contains(key) || strings_[key] != command[2])) return ":0\r\n";
    strings_[key] = command.back();
    return "+OK\r\n";
  }

  // A snapshot is the commands that build this state from an empty one.
  std::string snapshot() const {
    std::string bytes;
    for (const auto& [key, value] : strings_) bytes += encode({"SET", key, value});
    for (const auto& [key, members] : sets_) {
      for (const auto& member : members) bytes += encode({"SADD", key, member});
    }
    return bytes;
  }

  void load(std::string_view bytes) {
    while (const auto command = take_words(bytes)) execute(*command);
  }

 private:
  std::map<std::string, std::string> strings_;
  std::map<std::string, std::set<std::string>> sets_;
};

}  // namespace raft_server
