// The faults inside the connections of a simulated database (docs/reference/faults.md#connections-of-databases).
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "nemesis/action.h"
#include "workloads/workload.h"

namespace nemesis {

// The nemeses. Linux does not split a short request on an idle connection, and many small servers count on that. So the
// second is not among the usual ones of a search.
inline constexpr std::string_view kConnections = "connections", kPartialRequests = "partial-requests";
inline constexpr std::string_view kClients = "clients";  // as one end of a link

// The harness cannot decode what a database sends, so its messages have only these types.
inline constexpr std::string_view kRequest = "request", kAnswer = "answer";
// The moments of break-connections.
inline constexpr std::string_view kAtConnect = "connect", kAtAccept = "accept", kMidMessage = "mid-message",
                                  kAfterSend = "after-send";
inline constexpr std::array kBreakMoments = {kAtConnect, kAtAccept, kMidMessage, kAfterSend};

inline bool needs_connections(FaultEvent::Action action) {
  return action == FaultEvent::Action::kSplitMessages || action == FaultEvent::Action::kBreakConnections;
}

// Lines for the links of `victim`, which may be a placeholder. They spare its answers to clients, because a careless
// client program would report half of an answer as the store's.
FaultEvent one_break(const std::string& victim, const std::vector<std::string>& nodes, workloads::Random& random);
FaultEvent pieces(const std::string& victim, const std::vector<std::string>& nodes);  // there must be another node
FaultEvent one_partial_request(const std::string& victim, workloads::Random& random);

}  // namespace nemesis
