// Histories with one row for each operation: a JSON object or a line of CSV (docs/jepsen-formats.md).
#pragma once

#include <array>
#include <set>

#include "checkers/formats/intervals.h"

namespace checkers {

// Finds out by their names what the columns of a row mean.
class RowLayout {
 public:
  enum Role { kStart, kEnd, kProcess, kF, kKey, kInput, kOutput, kValue, kOutcome, kError, kRoles };

  void fit(const Map& row);  // is quick if the row has the names of the previous one
  bool has(Role role) const { return places_[role] < names_.size(); }
  size_t place(Role role) const { return places_[role]; }
  const Value& of(const Map& row, Role role) const { return has(role) ? row[places_[role]].second : null_; }
  Role role_at(size_t place) const;       // kRoles if the column has none
  int64_t unit() const { return unit_; }  // in nanoseconds, from a name such as start_ms; or 0
  bool mixes_units() const { return unit_ != 0 && end_unit_ != 0 && unit_ != end_unit_; }

 private:
  std::vector<std::string> names_;
  std::array<size_t, kRoles> places_ = {};
  int64_t unit_ = 0, end_unit_ = 0;
  Value null_;
};

class RowHistory {
 public:
  explicit RowHistory(const Reading& how) : how_(how), builder_(HistoryBuilder::Clock::kOne, how) {}

  std::optional<ReadError> add(const Map& row, int64_t line);
  // Adds objects that follow one another or stand in arrays.
  std::optional<ReadError> add_json(std::string_view text);
  tl::expected<PackedHistory, ReadError> finish();

 private:
  // Each returns why the row is refused, or "".
  std::string read_outcome(const Map& row, Interval& interval);
  std::string read_times(const Map& row, Interval& interval);

  void read_call(const Map& row, Interval& interval);
  void open_structs(Interval& interval);
  void note_error(const Value& error, Interval& interval);
  void keep(Value& fields, const std::string& name, const Value& value);
  void number_names();

  const Reading& how_;
  HistoryBuilder builder_;
  RowLayout layout_, input_layout_, output_layout_;
  std::deque<Interval> intervals_;
  std::map<std::string, std::vector<size_t>> named_;  // the intervals of each process that has no number
  std::set<std::string> others_;                      // the names of columns without a role
  std::optional<Stamp::Kind> clock_;
  bool fractions_ = false;
  int64_t unended_ = 0, errors_ = 0;
};

bool looks_like_json_rows(std::string_view head);
tl::expected<PackedHistory, ReadError> read_json_rows(TextInput& in, const Reading& how);
bool looks_like_csv(std::string_view head);
tl::expected<PackedHistory, ReadError> read_csv(TextInput& in, const Reading& how);

}  // namespace checkers
