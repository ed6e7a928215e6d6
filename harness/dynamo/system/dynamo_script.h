// The scripts that turn operations into requests to dynamo-node.
//
//   cart      an add, or a remove with observed tags, has an id and is retried at another node;
//             a remove without tags is never retried, because it could then remove more
//   counter   an add has an id and is retried
//   register  a write is VGET, then VPUT with that context; the VPUT has no id and is never retried
//   all       a read is retried once at another node; a segregated cart is read with one request per item
#pragma once

#include <memory>

#include "harness/systems/system.h"

namespace harness {

// The connection must have sent SESSION META ON.
std::unique_ptr<Script> dynamo_script(const workloads::Operation& operation);

}  // namespace harness
