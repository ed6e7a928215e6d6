// The catalogue of all client commands. It serves COMMAND, suggests corrections for typos, and checks the arguments of
// the commands that the node answers locally.
#pragma once

#include <string>
#include <string_view>

#include "node/wire/command.h"
#include "node/wire/resp3.h"

namespace node {

// The encoded reply to COMMAND. Cluster clients use it to find the key in a request.
std::string command_command(const Words& words);

// Returns the canonical name of a command that the node answers locally. Fails if the command is unknown, or has the
// wrong number of arguments.
Result<std::string_view> own_command(const Words& words);
// The command's syntax: "CONFIG GET pattern …".
std::string usage_of(std::string_view name);
// The RESP3 types of the command's reply.
resp::Types types_of(const Words& words);

}  // namespace node
