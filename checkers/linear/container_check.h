// The checker `linearizable` for FIFO queues and stacks.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/input.h"

namespace checkers::linear {

inline bool is_container(std::string_view data_type) {
  return data_type == "queue" || data_type == "fifo-queue" || data_type == "stack";
}

// Operations that are open at `end` get an unknown outcome, and later ones are left out.
Result check_container(const CheckerInput& input, std::optional<Nanos> end);

}  // namespace checkers::linear
