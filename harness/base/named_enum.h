// Enums whose values have names, as flags and files spell them. Such an enum lists its names in the order of its
// values:
//
//   enum class Colour { kRed, kGreen };
//   inline std::vector<std::string> enum_names(Colour) { return {"red", "green"}; }
#pragma once

#include <algorithm>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/checks.h"

namespace harness {

template <typename Enum>
concept NamedEnum = requires(Enum value) {
  enum_names(value);
};

template <NamedEnum Enum>
std::string to_string(Enum value) {
  return enum_names(value).at(static_cast<size_t>(value));
}

// The error calls the value `what`, and lists the names.
template <NamedEnum Enum>
std::expected<Enum, std::string> parse_enum(std::string_view what, std::string_view name) {
  const std::vector<std::string> names = enum_names(Enum{});
  return check_word(what, name, names).transform([&] {
    return static_cast<Enum>(std::ranges::find(names, name) - names.begin());
  });
}

}  // namespace harness
