#include "checkers/formats/rows/row_table.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "checkers/base/spelling.h"

namespace checkers {

const RowTable::Cell* RowTable::Row::find(uint32_t column) const {
  for (const Cell& cell : cells) {
    if (cell.column == column) return &cell;
  }
  return nullptr;
}

const Value& RowTable::Row::operator[](uint32_t column) const {
  static const Value none;
  const Cell* cell = find(column);
  return cell != nullptr ? cell->value : none;
}

uint32_t RowTable::column_of(uint32_t parent, std::string_view name) {
  // Most rows have the fields of the row before them.
  if (!rows_.empty() && next_.size() < rows_.back().cells.size()) {
    const uint32_t likely = rows_.back().cells[next_.size()].column;
    if (columns_[likely].parent == parent && columns_[likely].name == name) return likely;
  }
  std::string text(name);
  const auto [entry, fresh] = numbers_.try_emplace({parent, text}, static_cast<uint32_t>(columns_.size()));
  if (fresh) {
    columns_.push_back({text, parent == kTop ? text : columns_[parent].path + "." + text, parent});
    last_rows_.push_back(0);
    top_columns_ += parent == kTop;
  }
  return entry->second;
}

bool RowTable::add(std::string_view name, Value value) {
  const uint32_t column = column_of(kTop, name);
  if (std::exchange(last_rows_[column], rows_.size() + 1) > rows_.size()) return false;
  add_cell(column, std::move(value), 1);
  return true;
}

void RowTable::add_cell(uint32_t column, Value value, int depth) {
  // What is larger or deeper is data, and no struct of a recorder.
  constexpr size_t kMaxFields = 32, kMaxArguments = 3, kMaxLevels = 3, kMaxColumns = 1000, kRowsForRepeats = 10'000;
  Column& about = columns_[column];
  about.filled += !says_nothing(value);
  about.maps += value.is_map();
  about.lists += value.is_list();
  const bool learns = about.samples.size() < kSamples || (!about.repeats && about.filled < kRowsForRepeats);
  if (learns && !says_nothing(value) && !value.is_map() && !value.is_list()) {
    // Equal short strings mostly share their text.
    const auto is_same = [&value](const Value& sample) {
      return value.is_int() ? sample.is_int() && sample.integer() == value.integer()
                            : value.is_string() && &sample.string() == &value.string();
    };
    const bool known = std::ranges::any_of(about.samples, is_same) || std::ranges::count(about.samples, value) > 0;
    about.repeats |= known;
    if (!known && about.samples.size() < kSamples) about.samples.push_back(value);
  }
  if (!value.is_map() && !value.is_list()) return next_.push_back({column, 0, std::move(value)});
  const size_t place = next_.size();
  next_.push_back({column, 0, {}});
  const Map& fields = value.map();
  const List& arguments = value.list();
  if (std::cmp_less(depth, kMaxLevels) && fields.size() <= kMaxFields && columns_.size() < kMaxColumns) {
    const bool is_tag = depth == 1 && fields.size() == 1 && key_value_verb(fields[0].first);
    for (const auto& [field, part] : fields) add_cell(column_of(column, is_tag ? "*" : field), part, depth + 1);
    const std::string& name = columns_[column].name;
    if (!is_tag && !fields.empty() && (name == "Input" || name == "Output" || name == "input" || name == "output"))
      value = in_parts_;
  }
  if (depth == 1 && !arguments.empty() && arguments.size() <= kMaxArguments && !arguments[0].is_list()) {
    for (size_t i = 0; i < arguments.size(); ++i)
      add_cell(column_of(column, std::to_string(i)), arguments[i], kMaxLevels);
  }
  next_[place].nested = static_cast<uint32_t>(next_.size() - place - 1);
  next_[place].value = std::move(value);
}

void RowTable::end_row(int64_t line) {
  constexpr size_t kCellsInBlock = 4096;
  if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < next_.size())
    blocks_.emplace_back().reserve(std::max(kCellsInBlock, next_.size()));
  std::vector<Cell>& block = blocks_.back();
  std::ranges::move(next_, std::back_inserter(block));
  rows_.push_back({std::span(block).last(next_.size()), line});
  next_.clear();
}

uint32_t RowTable::column_at(std::string_view path) const {
  const auto found = std::ranges::find(columns_, path, &Column::path);
  return found == columns_.end() ? kTop : static_cast<uint32_t>(found - columns_.begin());
}

std::string RowTable::file_of(size_t row) const {
  return files_.empty() ? "" : std::prev(files_.upper_bound(row))->second;
}

Value RowTable::whole(const Cell& cell) const {
  if (cell.nested == 0 || !cell.value.is_map() || !cell.value.map().empty()) return cell.value;
  Map fields;
  for (const Cell* part = &cell + 1; part <= &cell + cell.nested; part += 1 + part->nested)
    fields.emplace_back(columns_[part->column].name, whole(*part));
  return fields;
}

Value RowTable::as_written(size_t row) const {
  Map fields;
  for (const Cell& cell : rows_[row].cells) {
    if (columns_[cell.column].parent == kTop) fields.emplace_back(columns_[cell.column].name, whole(cell));
  }
  return fields;
}

}  // namespace checkers
