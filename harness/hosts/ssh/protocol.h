// What the harness and the agent on another host agree on before their first message (agent/agent.h).
//
// The harness has ssh run a short script (login.cc). The conversation is in lines, and the harness skips what does not
// begin with a marker, such as the output of a .bashrc:
//
//   script    DYNAMOCS-HOST Linux x86_64 CLIENT_ADDRESS CLIENT_PORT SERVER_ADDRESS SERVER_PORT
//   harness   the size of the agent in bytes; then the agent
//   agent     DYNAMOCS-AGENT VERSION USER_ID
//
// Whatever fails says why on standard error, and exits.
#pragma once

#include <string>

namespace harness {

inline constexpr char kHostMarker[] = "DYNAMOCS-HOST";
inline constexpr char kAgentMarker[] = "DYNAMOCS-AGENT";
inline constexpr int kAgentVersion = 1;

// How the path of the copied agent begins. The agent deletes that file as soon as it runs.
inline constexpr char kAgentCopy[] = "/var/tmp/dynamocs-agent.";

// The only folder that an agent writes to. The agent removes the folder when it ends.
inline std::string agent_folder(unsigned user_id) { return "/var/tmp/dynamocs-" + std::to_string(user_id); }

}  // namespace harness
