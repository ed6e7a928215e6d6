// Reads the logs of a run's nodes for the report's timeline.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string_view>

#include "checkers/history.h"

namespace harness {

// A file beside the logs. Each line is "n1 4096 1500000000": n1.log had reached 4,096 bytes at that time, in
// nanoseconds of the clock that clock_zero_ns in results.json refers to.
inline constexpr std::string_view kLogTimesFile = "log-times.txt";

// The logs share this many bytes equally. A longer log keeps its beginning and its end.
inline constexpr size_t kMaxLogBytes = size_t{2} << 20;
inline constexpr size_t kMaxLogLineBytes = 500;

// Returns a list with a map for each log in `run`/nodes that is not empty:
//   name       "n1"
//   lines      [[time, text], …]; the time is in microseconds since `zero`, or null if it was not recorded
//   cut_bytes  how much was left out in the middle
//   cut_at     the position in `lines` before which it was left out
checkers::Value read_log_lines(const std::filesystem::path& run, checkers::Nanos zero);

}  // namespace harness
