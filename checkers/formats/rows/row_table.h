// The rows of a file of JSON or CSV as they were written, before any field has a meaning.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/formats/events/reading_flags.h"
#include "checkers/value.h"

namespace checkers {

class RowTable {
 public:
  static constexpr uint32_t kTop = UINT32_MAX;  // the parent of the columns that are not nested
  static constexpr size_t kSamples = 16;

  // The parts of a small object or list are columns too. The content of {"Put": …} has the name "*".
  struct Column {
    std::string name, path;
    uint32_t parent = kTop;
    size_t filled = 0;                // the rows in which it is neither null nor ""
    size_t maps = 0, lists = 0;       // those in which it is an object, or a list
    std::vector<Value> samples = {};  // its first distinct values that are neither
    bool repeats = false;             // a sample occurs twice
  };
  struct Cell {
    uint32_t column = 0;
    uint32_t nested = 0;  // so many of the following cells are parts of this one
    Value value;          // to save memory, an input or output that has parts is an empty object: see whole()
  };
  struct Row {
    std::span<const Cell> cells;
    int64_t line = 1;

    const Cell* find(uint32_t column) const;
    const Value& operator[](uint32_t column) const;  // null if the row lacks it
  };

  RowTable() = default;
  RowTable(RowTable&&) = default;  // a copy's rows would point into the original
  RowTable& operator=(RowTable&&) = default;

  // Adds a field to the next row. Returns false if that row has it already.
  bool add(std::string_view name, Value value);
  bool is_too_wide() const { return top_columns_ > kMaxFieldsOfOperation; }  // the reader must stop then
  void end_row(int64_t line);
  void begin_file(std::string name) { files_[rows_.size()] = std::move(name); }

  const std::vector<Column>& columns() const { return columns_; }
  const std::deque<Row>& rows() const { return rows_; }
  uint32_t column_at(std::string_view path) const;  // kTop if there is none
  std::string file_of(size_t row) const;            // "" unless the rows come from several files
  Value whole(const Cell& cell) const;
  Value as_written(size_t row) const;

  std::string rows_path;             // the array in which the rows stood, if an object was around it
  std::vector<std::string> beside;   // the other fields of that object
  int64_t broken_off = 0;            // the number of the last line, if it was incomplete and is ignored
  std::set<std::string> bare_words;  // words for null in CSV that are kept as text, because a put writes them

 private:
  uint32_t column_of(uint32_t parent, std::string_view name);
  void add_cell(uint32_t column, Value value, int depth);

  std::vector<Column> columns_;
  size_t top_columns_ = 0;
  std::map<std::pair<uint32_t, std::string>, uint32_t> numbers_;
  std::vector<size_t> last_rows_;  // for each column, the last row that has it, counted from 1
  std::vector<Cell> next_;
  Value in_parts_ = Map();
  std::vector<std::vector<Cell>> blocks_;  // they never grow beyond their first capacity
  std::deque<Row> rows_;
  std::map<size_t, std::string> files_;  // by their first rows
};

}  // namespace checkers
