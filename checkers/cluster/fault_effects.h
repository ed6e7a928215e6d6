// The checker `faults`. It reports what the faults of a run did. If none had an effect, or one missed the store
// (common/missed_faults.h), or its power cuts could not reach the store's data, the run is unknown.
//
// A new measurement is a name below, and one row of the table in fault_effects.cc:
//
//   {kDroppedPackets, "packets dropped", {"start-partition"}},
#pragma once

#include <string_view>

namespace checkers {

struct Result;
struct CheckerInput;

inline constexpr std::string_view kFaultsPromise =
    "reports the measured effect of each fault; the verdict is unknown if no fault had an effect";

// The names of the measurements of a fault's effect. Each is a field in the value of the nemesis event that confirms
// the fault (the event marked `done`).
inline constexpr std::string_view kStoppedProcesses = "stopped_processes";
inline constexpr std::string_view kKilledProcesses = "killed_processes";
inline constexpr std::string_view kLostBytes = "lost_bytes";
inline constexpr std::string_view kExposedFiles = "exposed_files";  // on the disks that lost their power
inline constexpr std::string_view kKeptMappedFiles = "mapped_files";
inline constexpr std::string_view kUnsyncedChanges = "unsynced_changes";
inline constexpr std::string_view kDamagedFiles = "damaged_files";
inline constexpr std::string_view kResetConnections = "reset_connections";
inline constexpr std::string_view kCustomCommands = "custom_commands";
inline constexpr std::string_view kChangedClocks = "changed_clocks";
inline constexpr std::string_view kChangedMembers = "changed_members";
// The names of measurements that are known only when a fault is over. They are in the record that ends the fault.
inline constexpr std::string_view kDroppedPackets = "dropped_packets";
inline constexpr std::string_view kLostReplies = "lost_replies";
inline constexpr std::string_view kBlockedPackets = "blocked_packets";
inline constexpr std::string_view kDisturbedMessages = "disturbed_messages";
inline constexpr std::string_view kInterceptedMessages = "intercepted_messages";
inline constexpr std::string_view kDelayedMessages = "delayed_messages";
inline constexpr std::string_view kThrottledPackets = "throttled_packets";
inline constexpr std::string_view kDisturbedWrites = "disturbed_writes";
inline constexpr std::string_view kThreadStalls = "thread_stalls";
inline constexpr std::string_view kFailedTries = "failed_tries";
// The name of the measurement that counts evictions. No event ends an eviction fault, so the harness writes the count
// in an extra event when it heals the cluster (kMeasurementRecord in common/looks.h).
inline constexpr std::string_view kEvictions = "evictions";

// How the checker `faults` counts:
// - A fault had an effect if its main measurement, such as the number of dropped packets, is above 0. So wiping an
//   empty disk counts as no effect, even though the node was killed.
// - Faults that one event ends together count as one fault, such as several partitions followed by one heal.
// - A fault that missed a node had no effect.
// - A fault that was skipped, or that ended in an error, never began.
bool has_measured_faults(const CheckerInput& input);
Result check_fault_effects(const CheckerInput& input);

}  // namespace checkers
