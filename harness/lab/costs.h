// Measures what a student's part of the node costs: time, bytes, or records left behind. A part that does nothing loses
// no data, and one that sends everything finds every difference, so no history tells them from a good part. Each cost
// is measured in a scene of its own: a small simulated cluster with a fixed script and fixed latencies.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "node/mend/part.h"

namespace harness::lab {

struct Cost {
  using Count = tl::expected<int64_t, std::string>;  // the error says why nothing could be measured

  std::string_view name;   // as exercise.toml names it
  std::string_view scene;  // describes the scene to the student
  std::string_view unit;   // describes what is counted
  Count (*count)(const mend::Plug* part);
};

const std::vector<Cost>& all_costs();
const Cost* find_cost(std::string_view name);  // null if there is no such cost

}  // namespace harness::lab
