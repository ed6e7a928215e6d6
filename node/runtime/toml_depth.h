// The TOML library limits the nesting of values, but not of dotted keys, and overflows the stack on a key such as
// a.a.a… with many thousands of parts. So a file is checked before it is parsed.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace node {

// Returns the position after the string or comment that begins at `start`.
inline size_t after_toml_text(std::string_view text, size_t start) {
  const char first = text[start];
  if (first == '#') return std::min(text.find('\n', start), text.size());
  const std::string triple(3, first);
  const std::string_view quote = text.substr(start, text.substr(start).starts_with(triple) ? 3 : 1);
  size_t at = start + quote.size();
  while (at < text.size() && !text.substr(at).starts_with(quote)) at += first == '"' && text[at] == '\\' ? 2 : 1;
  // A long string may end with quotes of its own.
  return std::min(quote.size() == 1 ? at + 1 : text.find_first_not_of(first, at), text.size());
}

// Returns "line N: …" if the keys of `text` may be nested too deeply, and otherwise "".
inline std::string why_toml_is_too_deep(std::string_view text) {
  constexpr int kMaxDots = 2'000;
  int dots = 0;
  for (size_t at = 0; at < text.size();) {
    if (text[at] == '.' && ++dots > kMaxDots) {
      return "line " + std::to_string(1 + std::ranges::count(text.substr(0, at), '\n')) +
             ": keys have too many parts: a file may have " + std::to_string(kMaxDots) +
             " dots outside strings and comments";
    }
    at = text[at] == '#' || text[at] == '"' || text[at] == '\'' ? after_toml_text(text, at) : at + 1;
  }
  return "";
}

}  // namespace node
