// Speaks of a history in the terms of the user's file: its lines, its times and its fields.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "checkers/formats/rows.h"

namespace checkers {

// How the file was read: lines with their labels, and the same for --json.
std::vector<std::pair<std::string, std::string>> reading_in_words(const RowAccount& account);
Value reading_as_value(const RowAccount& account);

// The rows of these events, each once and in the order of the events.
std::vector<size_t> rows_of(const RowAccount& account, std::vector<int64_t> events);
// "line 53"; or "row 53" if the rows share their lines.
std::string place_of_row(const RowTable& table, size_t row);

// Checkers name operations by "events 4 and 5, 0.001 s to 0.002 s", and moments by "event 5". Returns `proof` with the
// file's lines, times and processes in their place. Quoted text stays as it is.
std::string pointing_into_file(const RowAccount& account, std::string_view proof);

}  // namespace checkers
