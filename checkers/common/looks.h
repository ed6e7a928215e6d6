// Nemesis records that are observations of the nodes, not faults (docs/files.md).
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

inline constexpr std::string_view kTableRecord = "routing-table";  // which routing table a node has
inline constexpr std::string_view kProbeRecord = "probe";  // whether a node answered after the last fault
inline constexpr std::string_view kWriteProbeRecord =
    "write-probe";  // whether some node accepted a write after the final reads
inline constexpr std::string_view kMeasurementRecord = "measurement";  // the measurements of faults that no record ends
inline constexpr std::string_view kMessagesRecord = "messages";  // how many messages Maelstrom's nodes have sent

// True if a nemesis record with this `f` is one of the observations above.
constexpr bool is_look(std::string_view f) {
  return f == kTableRecord || f == kProbeRecord || f == kWriteProbeRecord || f == kMeasurementRecord ||
         f == kMessagesRecord;
}

struct Trial;

// Holders by what replies say, routing tables by what nodes say; and is there any of that in the history?
Result check_holders(const Trial& trial);
Result check_routing(const Trial& trial);
bool names_any_holders(const Trial& trial);
bool tells_of_tables(const Trial& trial);

}  // namespace checkers
