// Speaks of a history in the terms of the user's file: its lines, its times and its fields.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "checkers/formats/rows/rows.h"
#include "checkers/text.h"

namespace checkers {

// How the file was read: lines with their labels, and the same for --json.
std::vector<std::pair<std::string, std::string>> reading_in_words(const RowAccount& account);
Value reading_as_value(const RowAccount& account);

// The rows of these events, each once and in the order of the events.
std::vector<size_t> rows_of(const RowAccount& account, std::vector<int64_t> events);
// "line 53"; or "row 53" if the rows share their lines.
std::string place_of_row(const RowTable& table, size_t row);

// Words the references of `text` with the file's lines, times and processes, because the file has no event numbers.
void point_into_file(const RowAccount& account, Text& text);

}  // namespace checkers
