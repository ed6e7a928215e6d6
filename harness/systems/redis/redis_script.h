// The scripts that turn operations into commands to one redis-server. Requests have no ids, so a request that may have
// had an effect is never retried.
#pragma once

#include <memory>

#include "harness/systems/system.h"

namespace harness {

// `operation` must be an operation on a register, a counter or a set.
std::unique_ptr<Script> redis_script(const workloads::Operation& operation);

}  // namespace harness
