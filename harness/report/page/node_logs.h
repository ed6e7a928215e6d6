// Reads the logs of a run's nodes for the report's timeline.
#pragma once

#include <cstddef>
#include <filesystem>

#include "harness/report/log_excerpts.h"

namespace harness {

inline constexpr size_t kMaxLogLineBytes = 500;

// Returns a list with a map for each log in `run`/nodes that is not empty:
//   name       "n1"
//   lines      [[time, text], …]; the time is in microseconds since `zero`, or null if it was not recorded
//   cut_bytes  how much was left out in the middle
//   cut_at     the position in `lines` before which it was left out
checkers::Value read_log_lines(const std::filesystem::path& run, checkers::Nanos zero);

}  // namespace harness
