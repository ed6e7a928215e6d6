// The checker `messages`: what Maelstrom's nodes cost, in Maelstrom's figures. Messages for each operation; and of a
// set that only grows the stable latencies, from the acknowledgement of an element to the last read that missed it.
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct Trial;

// Fields of the record kMessagesRecord (looks.h). Those that are limits are there only if the run has them.
inline constexpr std::string_view kServerMessages = "servers";  // among nodes and services
inline constexpr std::string_view kClientMessages = "clients";  // to and from clients
inline constexpr std::string_view kMostMessagesPerOperation = "require_msgs_per_op";
inline constexpr std::string_view kMostMedianLatency = "require_median_latency_ms";
inline constexpr std::string_view kMostLatency = "require_max_latency_ms";

bool has_counted_messages(const Trial& trial);
Result check_messages(const Trial& trial);

// Quantiles (explain.h) in nanoseconds, as the checker set-full finds them; null unless the run has sets that only
// grow.
Value stable_latencies(const Trial& trial);

}  // namespace checkers
