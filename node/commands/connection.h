// The commands about connections: HELLO, AUTH, RESET and CLIENT. Each function returns the encoded reply.
#pragma once

#include <string>

#include "node/commands/session.h"

namespace node {

std::string hello_command(ClientId client, Session& session, const Words& words);
std::string auth_command(const Words& words);
std::string reset_command(Session& session);
// Executes the CLIENT command. CLIENT REPLY sets `answers`, which the caller passes on in the Reply effect.
std::string client_command(Sessions& sessions, ClientId client, const Words& words, Instant now, Answers& answers);

}  // namespace node
