// A web page about the ring, served on the client port at http://ADDRESS/. It shows live which ranges each node owns
// and how many keys each node holds.
#pragma once

#include <string>

#include "node/commands/ring_view.h"

namespace node {

// The whole HTTP response; the connection closes after it. Paths: / and /pie, /pie.svg, /pie.json.
std::string http_response(const RingView& view, const Words& request_line);

}  // namespace node
