#include "checkers/base/utf8.h"

#include <utf8.h>

#include <cstring>
#include <iterator>

namespace checkers {

size_t utf8_sequence(std::string_view text) {
  if (text.empty() || static_cast<unsigned char>(text[0]) < 0x80 || find_no_utf8(text.substr(0, 4)) == 0) return 0;
  const char* next = text.data();
  utf8::unchecked::next(next);
  return static_cast<size_t>(next - text.data());
}

size_t find_no_utf8(std::string_view text) {
  // Most texts are ASCII, which the library would decode byte by byte.
  size_t ascii = 0;
  for (uint64_t eight = 0; ascii + sizeof eight <= text.size(); ascii += sizeof eight) {
    std::memcpy(&eight, text.data() + ascii, sizeof eight);
    if ((eight & 0x8080808080808080) != 0) break;
  }
  while (ascii < text.size() && static_cast<unsigned char>(text[ascii]) < 0x80) ++ascii;
  const auto bad = utf8::find_invalid(text.begin() + ascii, text.end());
  return bad == text.end() ? std::string_view::npos : static_cast<size_t>(bad - text.begin());
}

void append_utf8(std::string& out, uint32_t code_point) {
  utf8::unchecked::append(code_point, std::back_inserter(out));
}

}  // namespace checkers
