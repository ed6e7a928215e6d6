#include "harness/systems/reply.h"

#include <fmt/format.h>

#include <charconv>

namespace harness {

std::unexpected<std::string> expected_but(std::string_view what, const Reply& reply) {
  return std::unexpected(fmt::format("expected {}, got {}", what, describe(reply)));
}

bool is_text(const Reply& reply) { return reply.kind == Reply::Kind::kString || reply.kind == Reply::Kind::kStatus; }

std::string describe(const Reply& reply) {
  constexpr size_t kLongest = 120;
  const std::string text = reply.text.size() <= kLongest ? reply.text : reply.text.substr(0, kLongest) + "…";
  switch (reply.kind) {
    case Reply::Kind::kStatus:
      return fmt::format("status \"{}\"", text);
    case Reply::Kind::kError:
      return fmt::format("error \"{}\"", text);
    case Reply::Kind::kInteger:
      return fmt::format("integer {}", reply.integer);
    case Reply::Kind::kString:
      return fmt::format("string \"{}\"", text);
    case Reply::Kind::kNull:
      return "null";
    case Reply::Kind::kArray:
      return fmt::format("array of {}", reply.elements.size());
  }
  return "nothing";
}

std::string beginning_of(std::string_view text) {
  constexpr size_t kKept = 200;
  return text.empty() ? "(empty)" : std::string(text.substr(0, kKept));
}

Parsed<int64_t> parse_integer(const Reply& reply) {
  if (reply.kind == Reply::Kind::kInteger) return reply.integer;
  if (is_text(reply)) {
    int64_t number = 0;
    const char* end = reply.text.data() + reply.text.size();
    const auto [stop, error] = std::from_chars(reply.text.data(), end, number);
    if (error == std::errc() && stop == end && !reply.text.empty()) return number;
  }
  return expected_but("an integer", reply);
}

}  // namespace harness
