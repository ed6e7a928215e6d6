// The script that runs an operation through a client program. It sends one line of JSON, and reads one line of JSON in
// reply (docs/guides/targets.md).
#pragma once

#include <memory>

#include "harness/systems/system.h"

namespace harness {

std::unique_ptr<Script> json_script(const workloads::Operation& operation);

// For carts, and for registers with siblings. A write that does not know what it replaces first reads its key.
std::unique_ptr<Script> context_script(const workloads::Operation& operation);

// json_ping() returns a harmless operation on an unused key, to test whether a node is running. is_alive() judges the
// reply: a success, a redirect, or a refusal (as from a follower) shows that the node is running.
Request json_ping(DataType data);
bool is_alive(const Reply& reply);
bool is_success(const Reply& reply);

// True if a line of a client program has the form of an answer.
bool is_answer_line(const std::string& line);

}  // namespace harness
