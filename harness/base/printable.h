// Makes text from histories, nodes and files safe to print, by removing control characters that a terminal would act
// on.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Replaces control characters, and bytes that are not UTF-8, by "�". Line ends and tabs stay; CRLF becomes LF.
std::string defused(std::string_view text);

// Makes text safe to print on a single line: as defused(), but a line end becomes the two characters \n.
std::string on_one_line(std::string_view text);

// The words of the text, with one space between them.
std::string singly_spaced(const std::string& text);

// For bytes that need not be text: writes all but printable ASCII as \r, \n or \x1f.
std::string escaped(std::string_view bytes);

}  // namespace harness
