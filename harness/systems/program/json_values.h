// Converts the values in a client program's answers (docs/guides/targets.md) to the form that histories have
// (docs/reference/files.md). An error says what was expected.
#pragma once

#include "harness/systems/reply.h"
#include "workloads/workload.h"

namespace harness {

Parsed<checkers::Value> value_of_answer(const workloads::Operation& operation, const checkers::Value& value);
// For a read of a register that may have several values.
Parsed<checkers::Value> siblings_of_answer(const checkers::Value& value);
// For an append to a log.
Parsed<checkers::Value> offset_of_answer(const checkers::Value& value);

}  // namespace harness
