// The checker `watch`: keys that clients write, delete and watch (checkers/rules.md).
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

inline constexpr std::string_view kWatchPromise =
    "watches deliver every change of a key in order and once, and a key's revision never goes back";

Result check_watch(const CheckerInput& input);

}  // namespace checkers
