// Histories in JSON or CSV with a row for each operation, or for each call and each return
// (docs/reference/reading-histories.md). The text becomes a RowTable, and a reading turns that into a history.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/formats/events/intervals.h"
#include "checkers/formats/rows/row_fields.h"
#include "checkers/formats/syntax/text_input.h"

namespace checkers {

// The rows of one operation. They are the same unless calls and returns are apart.
struct RowPair {
  static constexpr uint32_t kNoReturn = UINT32_MAX;
  uint32_t call = 0, answer = 0;
};

// How a table was read. For a file of events, there is no table, and only the base class is filled in.
struct RowAccount : ReadingAccount {
  std::shared_ptr<const RowTable> table;
  RowFields fields;
  std::vector<RowPair> pairs;        // by interval
  std::vector<EventOrigin> origins;  // by the index of the event

  std::map<std::string, std::string> renamed;  // operations
  std::map<std::string, int64_t> ignored;      // fields, with the number of rows that have them
  std::vector<ReadingDoubt> doubts;
  ReadingFlags suggested;  // for operations whose names mean nothing to the checkers

  std::string common_name(const std::string& in_file) const;  // of an operation, for the checkers
  std::string paths(FieldRole role) const;                    // as --field takes them
};

// A row that is refused.
struct RowError {
  size_t row = 0;
  std::string reason;
};

// `account` comes with its table and the user's part of the reading, and gets the rest.
std::expected<PackedHistory, RowError> read_rows(RowAccount& account, const Reading& how);

bool looks_like_json_rows(std::string_view head);
// Adds objects that follow one another or stand in arrays, or in one array inside an object.
std::optional<ReadError> add_json_rows(RowTable& table, std::string_view text, const GivenReading& given,
                                       const Reading& how);
std::optional<ReadError> add_edn_rows(RowTable& table, TextInput& in, const GivenReading& given, const Reading& how);
bool looks_like_csv(std::string_view head);
std::optional<ReadError> add_csv_rows(RowTable& table, std::string_view text, const GivenReading& given,
                                      const Reading& how);

// "OP_GET" and "kvGet" are get, and "Enqueue" is enqueue. Returns "" if the name has no common form.
std::string common_name_of(const std::string& name);

// The steps of read_rows(), in its order. intervals[i] belongs to account.pairs[i].
void name_operations(RowAccount& account);  // row_names.cc
std::optional<RowError> read_times(RowAccount& account, std::deque<Interval>& intervals,
                                   long double& unit);  // row_times.cc
// In row_values.cc. `refusals` has the output of each conditional write that did not succeed, by its interval.
void read_values(RowAccount& account, std::deque<Interval>& intervals, std::map<size_t, Value> refusals);
// In row_leftovers.cc. A field without a role must not take a name that an event has for itself.
std::string name_in_events(const RowTable::Column& column);
// `rows` counts, for each column, the rows in which it had no role. It ends early if `how` asks to stop.
void account_for_leftovers(RowAccount& account, const std::vector<int64_t>& rows, std::deque<Interval>& intervals,
                           const Reading& how);

}  // namespace checkers
