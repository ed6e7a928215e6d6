// Parses the replies of simulated nodes. Each arrives in one piece, so it needs none of the buffering of hiredis
// (harness/systems/resp.h).
#pragma once

#include <optional>
#include <string_view>

#include "harness/systems/reply.h"

namespace harness::sim {

// Returns the RESP2 reply with which `bytes` begins, or nullopt if it is malformed or incomplete.
std::optional<Reply> parse_whole_reply(std::string_view bytes);

}  // namespace harness::sim
