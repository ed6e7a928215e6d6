// Which operations may change what a store holds.
#pragma once

#include <algorithm>

#include "workloads/workload.h"

namespace workloads {

// True unless `step`, which is [f, key, value], is a read.
inline bool is_write_step(const checkers::Value& step) { return step.list()[0].string() != "r"; }

inline bool writes(const Operation& operation) {
  const checkers::List& steps = operation.value.list();
  if (operation.f == "txn") return std::any_of(steps.begin(), steps.end(), is_write_step);
  if (operation.kind == Operation::Kind::kCustom) return operation.f != "read";
  return operation.f != "read" && operation.f != "echo" && operation.f != "poll" && operation.f != "assign" &&
         operation.f != "watch";
}

}  // namespace workloads
