// Helpers to read a history from a string, and to get the error if that fails.
#pragma once

#include <sstream>
#include <string>

#include "checkers/history_file.h"

namespace checkers {

inline std::expected<History, ReadError> read(const std::string& text) {
  std::istringstream in(text);
  return read_history(in);
}

inline std::string error_of(const std::string& text) {
  const auto history = read(text);
  return history ? "no error" : to_string(history.error(), "h");
}

}  // namespace checkers
