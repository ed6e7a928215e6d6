// Guesses which column of a table has which role, from its name and its values.
#pragma once

#include <array>
#include <expected>
#include <string>
#include <vector>

#include "checkers/formats/events/reading_flags.h"
#include "checkers/formats/rows/row_table.h"

namespace checkers {

// A role may have several columns. The first that a row fills counts; the parts of a key are joined.
class RowFields {
 public:
  std::vector<uint32_t>& operator[](FieldRole role) { return columns_[static_cast<size_t>(role)]; }
  const std::vector<uint32_t>& operator[](FieldRole role) const { return columns_[static_cast<size_t>(role)]; }
  bool has(FieldRole role) const { return !(*this)[role].empty(); }
  // The first cell for `role` that is filled, or else the first that the row has, or else null.
  const RowTable::Cell* cell(const RowTable::Row& row, FieldRole role) const;
  const Value& value(const RowTable::Row& row, FieldRole role) const;
  std::string operation(const RowTable::Row& row) const;  // its name in the file

 private:
  std::array<std::vector<uint32_t>, kRoleCount> columns_;
};

// Fails if `given` names a field that no row has.
std::expected<RowFields, std::string> guess_fields(const RowTable& table, const GivenReading& given);
// The same from the names in a header. Column i has names[i], if they all differ.
RowFields guess_fields(const std::vector<std::string>& names, const GivenReading& given);

int64_t unit_in_name(const std::string& name);  // in nanoseconds, from a name such as start_ms; or 0
bool is_call_word(const Value& event);
// True if all the column's values are true, false, 1 or 0.
bool is_flag(const RowTable::Column& column);

}  // namespace checkers
