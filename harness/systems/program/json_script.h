// An operation for a client program: a line of JSON out, a line of JSON back (docs/targets.md).
#pragma once

#include <memory>

#include "harness/systems/system.h"

namespace harness {

std::unique_ptr<Script> json_script(const workloads::Operation& operation);

// json_ping() is a harmless operation on an unused key. is_alive() is true if the node answered the ping, or if the
// node itself refused the ping, as followers do.
Request json_ping(std::string_view data);
bool is_alive(const Reply& reply);

}  // namespace harness
