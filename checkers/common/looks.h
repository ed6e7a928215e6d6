// Nemesis records that are observations of the nodes, not faults (docs/reference/files.md).
#pragma once

#include <string_view>

namespace checkers {

inline constexpr std::string_view kTableRecord = "routing-table";  // which routing table a node has
inline constexpr std::string_view kProbeRecord = "probe";          // whether a node answered after the last fault
// The record that says whether some node accepted a write after the final reads.
inline constexpr std::string_view kWriteProbeRecord = "write-probe";
// The record that says whether the store accepted a write while a tour had cut one node off.
inline constexpr std::string_view kTourStopRecord = "tour-stop";
// The record that holds a fault's measured effect, such as a count of evictions, if no other record ends that fault.
inline constexpr std::string_view kMeasurementRecord = "measurement";
inline constexpr std::string_view kMessagesRecord = "messages";    // how many messages Maelstrom's nodes have sent
inline constexpr std::string_view kSkippedRecord = "skipped";      // a fault that could not be carried out
inline constexpr std::string_view kAssertionRecord = "assertion";  // see cluster/assertions.h
inline constexpr std::string_view kRuleRecord = "rule";            // see judge/rules.h
// The files that the store wrote where power cuts do not reach.
inline constexpr std::string_view kOutsideFilesRecord = "outside-files";

// True if a nemesis record with this `f` is an observation of the nodes, not a fault.
constexpr bool is_look(std::string_view f) {
  return f == kTableRecord || f == kProbeRecord || f == kWriteProbeRecord || f == kMeasurementRecord ||
         f == kMessagesRecord || f == kSkippedRecord || f == kAssertionRecord || f == kOutsideFilesRecord ||
         f == kTourStopRecord || f == kRuleRecord;
}

}  // namespace checkers
