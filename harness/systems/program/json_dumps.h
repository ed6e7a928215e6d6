// The operation `dump` of a client program: all keys that one node holds, each with the value that a read of this
// replica alone would answer (docs/guides/replicas.md).
#pragma once

#include "harness/systems/dumps.h"

namespace harness {

const Dumps& json_dumps();
const Dumps& json_dumps_of_carts();  // for nodes that answer `dump` in no other workload

}  // namespace harness
