// Splits log lines such as: 7 put "a key" 12 15 value="a" node=n1
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace checkers {

struct LineWords {
  std::vector<std::string> plain;                          // in the order of the columns
  std::vector<std::pair<std::string, std::string>> named;  // the NAME=VALUE pairs after them
};

// Refuses a line with more than `columns` plain words. A comment has no words.
std::expected<LineWords, std::string> split_log_words(std::string_view line, size_t columns);

}  // namespace checkers
