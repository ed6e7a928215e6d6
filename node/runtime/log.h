// The node's log, on stderr, with UTC timestamps. It records events that help an operator understand the node's
// behaviour, and never single requests.
#pragma once

#include <string_view>

namespace node {

// Writes a line such as "2031-05-06T07:08:09.123Z n1 ready on 10.0.0.1:7000". It uses a single write, so that lines of
// several processes do not mix.
void log_line(std::string_view name, std::string_view text);

}  // namespace node
