// Operations with a start and an end, and the one way from them to a history, whose events are in order.
#pragma once

#include <deque>
#include <optional>
#include <string_view>
#include <vector>

#include "checkers/formats/events/history_builder.h"

namespace checkers {

// A time as a file gives it. A long double holds every integer of 64 bits and every double exactly.
struct Stamp {
  enum class Kind { kNumber, kLocalDate, kDateWithZone };  // times of different kinds cannot be compared
  long double at = 0;                                      // for a date, nanoseconds since 1970
  Kind kind = Kind::kNumber;
};
// Reads a number, a number in quotes, or a time in ISO 8601 with or without its date.
std::optional<Stamp> stamp_of(const Value& written);
// True for a date without a zone in an hour that the clocks of some country show twice, because summer time ends.
bool may_occur_twice(const Stamp& stamp);
inline constexpr std::string_view kRepeatedHour =
    "the times have no zone, and lie in an hour that repeats where summer time ends, so their order is not known: "
    "record them in UTC with a Z, or with their offset";

struct Interval {
  static constexpr int64_t kNoProcess = -3;
  long double start = 0, end = 0;
  int64_t line = 1;
  Event invocation;                      // its index and time are ignored; a fault has only this event
  EventType outcome = EventType::kInfo;  // with `output` and `fields`, the completion
  Value output, fields;
};

// A process has one open operation at a time. An operation whose process is busy, or that has none, borrows a spare
// process. This field of its invocation then has its own process, or "none".
inline constexpr std::string_view kOwnProcess = "own_process";

// The interval that an event was made from, by its position.
struct EventOrigin {
  uint32_t interval = 0;
  bool ends = false;
};

// Adds the events to `builder` in order of time, and finishes it. Operations that touch are concurrent. `unit` is the
// nanoseconds in a unit of time, and matters only for reports. `origins` gets an entry for each event.
std::expected<PackedHistory, ReadError> history_of(std::deque<Interval> intervals, long double unit,
                                                   HistoryBuilder& builder, const Reading& how,
                                                   std::vector<EventOrigin>* origins = nullptr);

}  // namespace checkers
