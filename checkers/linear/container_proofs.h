// Explains a conflict of a queue or a stack (containers.h).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/input.h"
#include "checkers/linear/containers.h"

namespace checkers::linear {

// Describes a removal with what it returned, or an insertion with its outcome.
Text describe_in_container(const checkers::Operation& operation);

// Stay::value points into `values`, and Period::position into the operations of `input`. An insertion without a
// position stands for an initial element.
Witness prove_conflict(const Conflict& conflict, Container container, const std::vector<int64_t>& unanswered,
                       const std::vector<const checkers::Value*>& values, const CheckerInput& input);

}  // namespace checkers::linear
