#include "harness/base/printable.h"

#include <algorithm>

namespace harness {

namespace {

// The length in bytes of the UTF-8 character at the start of `text`, or 0 if `text` does not start with valid UTF-8.
size_t utf8_length(std::string_view text) {
  const auto first = static_cast<unsigned char>(text[0]);
  if (first < 0x80) return 1;
  const size_t length = first < 0xC2 ? 0 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : first < 0xF5 ? 4 : 0;
  if (length == 0 || length > text.size()) return 0;
  const std::string_view rest = text.substr(1, length - 1);
  const auto continues = [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0) == 0x80; };
  return std::all_of(rest.begin(), rest.end(), continues) ? length : 0;
}

bool is_control_character(std::string_view character) {
  const auto first = static_cast<unsigned char>(character[0]);
  if (first == 0xC2) return static_cast<unsigned char>(character[1]) < 0xA0;  // U+0080 to U+009F
  return first == 0x7F || (first < 0x20 && first != '\n' && first != '\t');
}

}  // namespace

std::string defused(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    if (text.starts_with("\r\n")) text.remove_prefix(1);
    const size_t length = utf8_length(text);
    const std::string_view character = text.substr(0, std::max<size_t>(length, 1));
    out += length == 0 || is_control_character(character) ? std::string_view("�") : character;
    text.remove_prefix(character.size());
  }
  return out;
}

std::string on_one_line(std::string_view text) {
  std::string out;
  for (const char c : defused(text)) out += c == '\n' ? std::string_view("\\n") : std::string_view(&c, 1);
  return out;
}

}  // namespace harness
