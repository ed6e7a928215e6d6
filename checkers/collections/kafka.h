// The checker `kafka`: logs of messages at offsets, which consumers poll and commit (docs/checkers.md).
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

inline constexpr std::string_view kKafkaPromise =
    "each message has one offset and each offset one message; polls neither skip nor repeat offsets, except after a "
    "node was killed";

Result check_kafka(const CheckerInput& input);

}  // namespace checkers
