// Measures the cost of a student's plug-in for the node: time, bytes, or leftover records. Each cost is measured in its
// own scene: a small simulated cluster with a fixed script and fixed latencies.
//
// Costs catch useless plug-ins that the history checkers would accept. For example, a plug-in that does nothing loses
// no data, and one that sends all its data repairs every difference.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "node/plugin/part.h"

namespace harness {
struct Story;
}

namespace harness::lab {

struct Cost {
  using Count = std::expected<int64_t, std::string>;  // the error says why nothing could be measured

  std::string_view name;                                   // as exercise.toml names it
  std::string_view scene;                                  // describes the measured scenario to the student
  std::string_view unit;                                   // describes what is counted
  std::string_view excess;                                 // what it means if the count is too high, as a clause
  Count (*count)(const plugin::Plug* part, Story& story);  // `story` gets the rows of what happened
};

const std::vector<Cost>& all_costs();
const Cost* find_cost(std::string_view name);  // null if there is no such cost

}  // namespace harness::lab
