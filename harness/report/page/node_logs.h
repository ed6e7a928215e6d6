// Reads the logs of a run's nodes for the report's timeline.
#pragma once

#include <cstddef>
#include <filesystem>

#include "checkers/history.h"

namespace harness {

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
