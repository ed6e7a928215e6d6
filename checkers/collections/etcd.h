// The checker `etcd`: the operations and watches in a report of etcd's robustness tests (checkers/rules.md).
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

inline constexpr std::string_view kEtcdPromise =
    "etcd's revisions follow real time, responses show the keys as they were at their revision, and watches miss "
    "nothing";

Result check_etcd(const CheckerInput& input);

}  // namespace checkers
