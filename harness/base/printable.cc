#include "harness/base/printable.h"

#include <algorithm>
#include <sstream>

#include "checkers/base/utf8.h"

namespace harness {

namespace {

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
    const size_t length = static_cast<unsigned char>(text[0]) < 0x80 ? 1 : checkers::utf8_sequence(text);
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

std::string singly_spaced(const std::string& text) {
  std::istringstream words(text);
  std::string out;
  for (std::string word; words >> word;) out += (out.empty() ? "" : " ") + word;
  return out;
}

std::string escaped(std::string_view bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  for (const char byte : bytes) {
    if (byte >= ' ' && byte <= '~') {
      text += byte;
    } else {
      text += byte == '\n'   ? "\\n"
              : byte == '\r' ? "\\r"
                             : std::string{'\\', 'x', kDigits[byte >> 4 & 15], kDigits[byte & 15]};
    }
  }
  return text;
}

}  // namespace harness
