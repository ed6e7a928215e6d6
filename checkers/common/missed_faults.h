// Faults that did not reach the store: the harness could still connect to a node that it had killed, paused or cut off.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace checkers {

struct Event;

// Measurements, like those of cluster/fault_effects.h. Each counts nodes whose address still accepted connections, and
// is absent if there were none. If a sidecar accepted them, nothing follows: it may be a proxy for all nodes.
inline constexpr std::string_view kMissedNodes = "missed_nodes";
inline constexpr std::string_view kListeningSidecars = "listening_sidecars";

inline constexpr const char* kAdviceForMissedSignals =
    "make [node] command run the server itself, in the foreground: signals do not reach a server that a daemon such as "
    "Docker or systemd starts";

bool has_missed(const Event& fault);

struct MissedFault {
  std::string why;
  std::string advice;
};
std::optional<MissedFault> first_missed_fault(const std::vector<const Event*>& faults);

}  // namespace checkers
