// Classifies ASCII characters, independently of the locale.
#pragma once

#include <string_view>

namespace checkers {

inline constexpr std::string_view kWhitespace = " \t\r\n";

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

}  // namespace checkers
