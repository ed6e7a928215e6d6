// Decides what counts where the times of a history disagree with the order of its lines
// (docs/reference/jepsen-formats.md).
#pragma once

#include "checkers/history_file.h"
#include "checkers/packed_history.h"

namespace checkers {

// The field in which an event keeps a `time` that is no integer.
inline constexpr std::string_view kWrittenTime = "written_time";
// The name of the field, such as `timestamp` or `time_ms`, that has the time of an event without `time`; or "".
std::string time_field_of(const Event& event);

struct LineTimes {
  std::string field;     // if not empty, the times are in this field
  bool complete = true;  // every invocation and every answer has a time
  int64_t line = 1;      // where time first runs backwards
  std::string note;      // for the user, if the order of the lines counts
};

// Returns the history as it is, or ordered by its times, or refuses it.
std::expected<PackedHistory, ReadError> settle_order(PackedHistory packed, const LineTimes& times);

}  // namespace checkers
