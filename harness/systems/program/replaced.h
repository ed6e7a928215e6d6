// Replaces all occurrences of a word in a text.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Replaces each `what` by `by`. The inserted text is not searched again.
inline std::string replaced(std::string text, std::string_view what, std::string_view by) {
  for (size_t at = text.find(what); at != std::string::npos; at = text.find(what, at + by.size())) {
    text.replace(at, what.size(), by);
  }
  return text;
}

}  // namespace harness
