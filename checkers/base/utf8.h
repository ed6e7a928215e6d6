// UTF-8 as defined by RFC 3629: no overlong forms, no surrogates, nothing above U+10FFFF.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace checkers {

// The length of the valid multi-byte sequence at the start of `text`. 0 if the start is invalid or ASCII.
size_t utf8_sequence(std::string_view text);

// The position of the first byte that is not valid UTF-8, or npos.
size_t find_no_utf8(std::string_view text);

void append_utf8(std::string& out, uint32_t code_point);

}  // namespace checkers
