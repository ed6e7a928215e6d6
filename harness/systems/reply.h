// Requests to a store, and the store's replies. Other protocols than RESP are translated into the same types.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

using Request = std::vector<std::string>;

// A RESP2 reply.
struct Reply {
  enum class Kind { kStatus, kError, kInteger, kString, kNull, kArray } kind = Kind::kNull;
  std::string text;  // the text of a status, an error or a string
  int64_t integer = 0;
  std::vector<Reply> elements;
  bool ends_with_connection = false;  // nothing else marks its end, so a node that died may have sent only a part
};

// The result of parsing a reply. The error says what was expected and what came.
template <typename T>
using Parsed = std::expected<T, std::string>;
std::unexpected<std::string> expected_but(std::string_view what, const Reply& reply);

bool is_text(const Reply& reply);
// Accepts an integer, or a string of decimal digits.
Parsed<int64_t> parse_integer(const Reply& reply);

// Describes a reply for error messages: "integer 3", "error \"TIMEOUT …\"", "array of 2". Long texts are cut.
std::string describe(const Reply& reply);

// The first 200 bytes of what a store or a client program wrote, as a history keeps them.
std::string beginning_of(std::string_view text);

}  // namespace harness
