// Validates user input. Each error message is one line that names the wrong input and says what is allowed.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <expected>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/nearest.h"

namespace harness {

using Checked = std::expected<void, std::string>;

inline Checked first_error(std::initializer_list<Checked> checks) {
  for (const Checked& check : checks) {
    if (!check) return check;
  }
  return {};
}

inline Checked check_word(std::string_view what, std::string_view word, const std::vector<std::string>& words) {
  if (std::find(words.begin(), words.end(), word) != words.end()) return {};
  return std::unexpected(fmt::format("unknown {} \"{}\": {}", what, word, choices_for(word, words)));
}

// Checks that `name` is the name of one of the rows of `table`.
template <typename Table>
Checked check_name(std::string_view what, std::string_view name, const Table& table) {
  std::vector<std::string> names;
  for (const auto& row : table) {
    if (row.name == name) return {};
    names.emplace_back(row.name);
  }
  return check_word(what, name, names);
}

inline Checked check_range(std::string_view what, int64_t value, int64_t least, int64_t most) {
  if (value < least) return std::unexpected(fmt::format("{0} must be at least {2}, not {1}", what, value, least));
  if (value > most) return std::unexpected(fmt::format("{0} must be at most {2}, not {1}", what, value, most));
  return {};
}

}  // namespace harness
