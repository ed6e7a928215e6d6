// The states that nodes report about themselves, as lines `state {"term": 3, "role": "leader"}` of their logs.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/history.h"

namespace harness {

struct NodeState {
  checkers::Nanos time{0};
  std::string node;
  checkers::Value fields;  // a map
  int64_t offset = 0;      // of its line in the log
};

// Longer lines are ignored, and so is the rest of a log that is longer.
inline constexpr size_t kMaxStateBytes = 4096, kMaxLogBytesForStates = size_t{16} << 20;

// The state that a line of a log reports, or null.
checkers::Value state_in_line(std::string_view line);

// The reports of these nodes that differ from their previous one, in the order of time. `zero` is the start of the
// history, on the nodes' clock.
std::vector<NodeState> read_node_states(const std::filesystem::path& run, const std::vector<std::string>& nodes,
                                        checkers::Nanos zero);

// What differs between two states: "term 2 → 3, role follower → candidate". `before` is null for a first state.
std::string changes_between(const checkers::Value& before, const checkers::Value& after);

}  // namespace harness
