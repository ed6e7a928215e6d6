// The limits that a program declares on its input (docs/reference/reconcilers.md), and the accounts that keep a history
// within them.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

inline constexpr int64_t kMaxClock = int64_t{1} << 52;  // a double holds every time exactly

// A name is an item of a set, a key of a map, or a value of a register.
struct Limits {
  static constexpr size_t kNone = std::numeric_limits<size_t>::max();

  size_t max_items = kNone;    // the number of different items in a history, and that of different keys
  size_t max_updates = kNone;  // the number of updates by one actor
  size_t min_length = 0;       // of a name, in bytes
  size_t max_length = kNone;
  std::string alphabet = {};               // the characters of names; empty: all
  std::vector<std::string> reserved = {};  // names that must not be used
  size_t max_actors = kNone;               // the number of actors that make updates in a history
  size_t max_actor_number = kNone;         // the 11 in r11; it does not apply to the replicas' own numbers
  size_t max_time = kNone;
  size_t max_time_span = kNone;  // between the earliest and the latest time of a history
  bool absent_deletes = true;    // whether an lww-map gets deletes of keys that it does not show

  bool allows(const std::string& name) const;
  bool allows_clocks(int64_t earliest, int64_t latest) const;  // as Step::clock
  bool operator==(const Limits&) const = default;
};

std::expected<Limits, std::string> parse_limits(const Json& json);
Json to_json(const Limits& limits);  // has only the fields that set a limit

// Splits valid UTF-8 into its characters.
std::vector<std::string_view> characters_of(std::string_view text);

// What one history has used so far. Every update is admitted here, so shrinking cannot leave the limits either.
class Usage {
 public:
  explicit Usage(const Limits& limits) : limits_(limits) {}

  // Counts an update and returns true, unless the update would exceed a limit. `operation` is one that a model listed.
  // For the operations of `laws`, whose fields mean nothing to the harness, it is an empty object.
  bool admit(const Json& operation, const std::string& actor, int64_t clock);

  bool has_used(const std::string& name) const { return items_.contains(name) || keys_.contains(name); }
  size_t items() const { return items_.size(); }
  size_t keys() const { return keys_.size(); }

 private:
  const Limits& limits_;
  std::set<std::string> items_;
  std::set<std::string> keys_;
  std::map<std::string, size_t> updates_;
  int64_t earliest_clock_ = kMaxClock, latest_clock_ = 0;
  int64_t amounts_ = 0;  // the sum of the absolute amounts of all increments
};

}  // namespace harness::reconcile
