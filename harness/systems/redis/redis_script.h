// The scripts that turn operations into commands to one redis-server. Requests have no ids, so none is retried once it
// may have had an effect.
#pragma once

#include <memory>

#include "harness/systems/system.h"

namespace harness {

// `operation` is one on a register, a counter or a set.
std::unique_ptr<Script> redis_script(const workloads::Operation& operation);

}  // namespace harness
