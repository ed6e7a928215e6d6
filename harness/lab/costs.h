// What a mended part costs, or leaves undone. A part that does nothing loses no data, and one that sends everything
// finds every difference: no history tells them from a good one. So each cost is counted in a small simulated cluster
// of its own, in which nothing is left to chance.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "node/mend/part.h"

namespace harness::lab {

struct Cost {
  using Count = tl::expected<int64_t, std::string>;  // the error: what did not happen, so that nothing can be counted

  std::string_view name;   // in exercise.toml
  std::string_view scene;  // for the student: what happens
  std::string_view unit;   // and what is counted
  Count (*count)(const mend::Plug* part);
};

const std::vector<Cost>& all_costs();
const Cost* find_cost(std::string_view name);  // null: there is none

}  // namespace harness::lab
