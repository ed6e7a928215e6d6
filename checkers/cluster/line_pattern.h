// Patterns for the lines of logs.
#pragma once

#include <regex.h>

#include <string>

namespace checkers {

// A POSIX extended regular expression, applied to one line.
class CompiledPattern {
 public:
  explicit CompiledPattern(const std::string& text) {
    const int code = ::regcomp(&compiled_, text.c_str(), REG_EXTENDED | REG_NOSUB);
    if (code == 0) return;
    char why[200];
    ::regerror(code, &compiled_, why, sizeof why);
    error = why;
  }
  ~CompiledPattern() {
    if (error.empty()) ::regfree(&compiled_);
  }
  CompiledPattern(const CompiledPattern&) = delete;
  CompiledPattern& operator=(const CompiledPattern&) = delete;

  bool matches(const std::string& line) const { return ::regexec(&compiled_, line.c_str(), 0, nullptr, 0) == 0; }

  std::string error;  // why the pattern does not compile, or empty

 private:
  regex_t compiled_{};
};

}  // namespace checkers
