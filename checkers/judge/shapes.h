// Checks that the operations of an imported history have the form that a checker reads. A Value of another type reads
// as 0 or as empty, so the checker itself would pass over it. The harness checks the answers of its own runs when it
// records them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/input.h"

namespace checkers {

struct Misfit {
  Text why;
  std::string advice;
  bool only_unread = false;  // the checker would skip an answer but misread nothing, so its violations hold
  std::string field = {};    // the one that it would skip
};

std::optional<Misfit> find_misfit(std::string_view checker, const CheckerInput& input);

// The indices of the events that a sample of a register history needs for find_misfit() to hold for all of it.
std::vector<int64_t> samples_for_shapes(const PackedOperations& operations);

}  // namespace checkers
