// The commands of dynamo-node that are not for clients: ADMIN and DEBUG DUMP (node/commands.md).
#pragma once

#include "harness/systems/dumps.h"
#include "harness/systems/membership.h"

namespace harness {

const Membership& dynamo_membership();
const Dumps& dynamo_dumps();

}  // namespace harness
