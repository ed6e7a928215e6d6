// The checker `messages`. It computes Maelstrom's two performance figures: messages per operation, and stable latency.
// The stable latency of an element of a grow-only set is the time from its acknowledgement to the last read that missed
// it.
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

// The fields of the record kMessagesRecord (common/looks.h). The limits are present only if the run sets them.
inline constexpr std::string_view kServerMessages = "servers";  // messages among nodes and services
inline constexpr std::string_view kClientMessages = "clients";  // messages to and from clients
inline constexpr std::string_view kMostMessagesPerOperation = "require_msgs_per_op";
inline constexpr std::string_view kMostMedianLatency = "require_median_latency_ms";
inline constexpr std::string_view kMostLatency = "require_max_latency_ms";

bool has_counted_messages(const CheckerInput& input);
Result check_messages(const CheckerInput& input);

}  // namespace checkers
