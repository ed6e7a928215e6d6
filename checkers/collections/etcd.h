// The checker `etcd`: the operations in a report of etcd's robustness tests (docs/checkers.md).
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

inline constexpr std::string_view kEtcdPromise =
    "etcd's revisions follow real time, and every response shows the keys as they were at its revision";

Result check_etcd(const CheckerInput& input);

}  // namespace checkers
