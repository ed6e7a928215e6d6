// The checker `kafka`: logs of messages at offsets, which consumers poll and commit (checkers/rules.md).
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

inline constexpr std::string_view kKafkaPromise =
    "each message has one unique offset. Successive polls neither skip nor repeat offsets, but a consumer may resume "
    "at another offset after a node was killed";

Result check_kafka(const CheckerInput& input);

}  // namespace checkers
