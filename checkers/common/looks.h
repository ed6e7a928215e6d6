// Records of the nemesis that are no faults, but looks at the nodes (docs/files.md), and who judges by them.
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

inline constexpr std::string_view kTableRecord = "routing-table";  // which routing table a node has
inline constexpr std::string_view kProbeRecord = "probe";          // did a node answer when all faults were over?
inline constexpr std::string_view kWriteProbeRecord =
    "write-probe";  // did some node take a write after the final reads?
inline constexpr std::string_view kMeasurementRecord = "measurement";  // what faults did that no record ends
inline constexpr std::string_view kMessagesRecord = "messages";        // how many Maelstrom's nodes have sent

// Is a record of the nemesis with this `f` one of these?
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
