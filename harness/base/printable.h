// Text from histories, nodes and files, made safe to print: a terminal obeys control characters.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Replaces control characters, and bytes that are not UTF-8, by "�". Line ends and tabs stay; CRLF becomes LF.
std::string defused(std::string_view text);

// Makes text safe to print on a single line: as defused(), but a line end becomes the two characters \n.
std::string on_one_line(std::string_view text);

}  // namespace harness
