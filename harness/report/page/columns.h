// Packs the operations of a history for a page: a column for each property, and each string only once in a table, so
// that a million operations take some tens of megabytes.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "checkers/history.h"

namespace harness {

// Where an event lies on the page's axis: microseconds; in histories without times, its index.
class Axis {
 public:
  explicit Axis(const checkers::History& history);
  bool timed() const { return timed_; }
  int64_t at(const checkers::Event& event) const { return timed_ ? at(event.time) : event.index; }
  int64_t at(checkers::Nanos time) const { return time / std::chrono::microseconds(1); }

 private:
  bool timed_;
};

// A browser cannot draw more operations than this. The later ones are left out.
inline constexpr size_t kMostDrawn = 3'000'000;

// The operations of a history as a JSON object. harness/web/history.js reads the object, and describes its fields. Only
// the first `most` operations are included, plus any later ones whose invocation is among `events`.
std::string columns_json(const checkers::History& history, const Axis& axis, const std::set<int64_t>& events = {},
                         size_t most = kMostDrawn);

// The value as JSON, cut after `longest` bytes, but never inside a character.
std::string brief_json(const checkers::Value& value, size_t longest);

}  // namespace harness
