// Describes one command-line flag, as a row of a table. The row is used to parse the flag and to print `--help`. It is
// also used to write the flag out again, in the header of a schedule file and in the command for repeating a run.
//
// A new setting is a member of the settings, and a row in one of the tables that harness/settings/subjects.h lists:
//
//   rows::number({"keys", "COUNT", kLoadFlags, "keys in use at a time"}, &RunSettings::keys),
#pragma once

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <cmath>
#include <expected>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "harness/base/duration.h"
#include "harness/base/named_enum.h"

namespace harness {

template <typename Settings>
struct FlagRow {
  std::string_view name;  // the flag's name, without dashes
  // The placeholder in --help, such as "COUNT"; in brackets if the value is optional; empty for a switch.
  std::string_view argument = {};
  std::string_view group = {};  // the heading in --help
  std::string_view help = {};
  // Parses the value that the user typed ("" for a switch), and stores it in the settings. An error names the wrong
  // value and what is allowed.
  std::function<std::expected<void, std::string>(Settings&, const std::string&)> read = nullptr;
  // Returns the flag's value as a user would type it, or nothing if the flag can be left out. The function is null if
  // the flag does not affect a run.
  std::function<std::optional<std::string>(const Settings&)> write = nullptr;
  std::vector<std::string_view> excludes = {};
  // The default value that --help shows; empty if the text `help` already names the default.
  std::string_view usual = {};
  std::string_view alias = {};     // another spelling on command lines, with its dashes; files always have `name`
  std::string_view only_for = {};  // the only system under test that accepts this flag; empty if all do
};

// Each function in this namespace binds a flag to one member of the settings, by filling in the row's `read` and
// `write`.
namespace rows {

using Read = std::expected<void, std::string>;
using Written = std::optional<std::string>;

// Binds a flag to a string member. If the string is empty, the flag is omitted from generated commands and schedule
// files.
template <typename Settings>
FlagRow<Settings> text(FlagRow<Settings> row, std::string Settings::*member) {
  row.read = [member](Settings& settings, const std::string& typed) -> Read {
    settings.*member = typed;
    return {};
  };
  row.write = [member](const Settings& settings) {
    return (settings.*member).empty() ? std::nullopt : Written(settings.*member);
  };
  return row;
}

// Binds a flag to a numeric member. If the number equals `unset`, the flag is omitted from generated commands and
// schedule files.
template <typename Settings, typename Number>
FlagRow<Settings> number(FlagRow<Settings> row, Number Settings::*member,
                         std::type_identity_t<std::optional<Number>> unset = Number{}) {
  row.read = [member, name = row.name](Settings& settings, const std::string& typed) -> Read {
    const char* end = typed.data() + typed.size();
    const auto [rest, error] = std::from_chars(typed.data(), end, settings.*member);
    if (error == std::errc() && rest == end && !std::isnan(settings.*member)) return {};
    std::string wanted = "a number";
    if constexpr (std::is_integral_v<Number>)
      wanted = fmt::format("a whole number up to {}", std::numeric_limits<Number>::max());
    return std::unexpected(fmt::format("--{} \"{}\": expected {}", name, typed, wanted));
  };
  row.write = [member, unset](const Settings& settings) {
    return settings.*member == unset ? std::nullopt : Written(fmt::format("{}", settings.*member));
  };
  return row;
}
// Pass this as `unset` for a numeric flag that must never be omitted from generated commands and schedule files.
inline constexpr std::nullopt_t kAlwaysWritten = std::nullopt;

template <typename Settings>
FlagRow<Settings> duration(FlagRow<Settings> row, std::chrono::milliseconds Settings::*member) {
  row.read = [member, name = row.name](Settings& settings, const std::string& typed) -> Read {
    const auto time = parse_duration(typed);
    if (!time) return std::unexpected(fmt::format("--{}: {}", name, time.error()));
    settings.*member = *time;
    return {};
  };
  row.write = [member](const Settings& settings) { return Written(to_flag(settings.*member)); };
  return row;
}

// Binds a flag to an enum member. Errors call the value `what`.
template <typename Settings, NamedEnum Enum>
FlagRow<Settings> one_of(FlagRow<Settings> row, Enum Settings::*member, std::string_view what) {
  row.read = [member, what](Settings& settings, const std::string& typed) -> Read {
    return parse_enum<Enum>(what, typed).transform([&](Enum value) { settings.*member = value; });
  };
  row.write = [member](const Settings& settings) { return Written(to_string(settings.*member)); };
  return row;
}

// A switch that sets the member to `on`.
template <typename Settings, typename T>
FlagRow<Settings> choice(FlagRow<Settings> row, T Settings::*member, const std::type_identity_t<T>& on) {
  row.read = [member, on](Settings& settings, const std::string& /*typed*/) -> Read {
    settings.*member = on;
    return {};
  };
  row.write = [member, on](const Settings& settings) { return settings.*member == on ? Written("") : std::nullopt; };
  return row;
}

// Binds a switch or string flag that does not affect what a run does. The flag is always omitted from generated
// commands and schedule files.
template <typename Settings, typename T>
FlagRow<Settings> unwritten(FlagRow<Settings> row, T Settings::*member) {
  row.read = [member](Settings& settings, const std::string& typed) -> Read {
    if constexpr (std::is_same_v<T, bool>) {
      settings.*member = true;
    } else {
      settings.*member = typed;
    }
    return {};
  };
  return row;
}

// The same for a flag that is already bound.
template <typename Settings>
FlagRow<Settings> unwritten(FlagRow<Settings> row) {
  row.write = nullptr;
  return row;
}

// Appends the flags of a nested settings struct to the flags of the struct that contains it. `part` gets the nested
// struct from the outer one; it is a member pointer or a function.
template <typename Whole, typename Part, typename Access>
void append(std::vector<FlagRow<Whole>>& table, const std::vector<FlagRow<Part>>& more, Access part) {
  for (const FlagRow<Part>& row : more) {
    table.push_back({row.name, row.argument, row.group, row.help, nullptr, nullptr, row.excludes, row.usual, row.alias,
                     row.only_for});
    table.back().read = [read = row.read, part](Whole& whole, const std::string& typed) {
      return read(std::invoke(part, whole), typed);
    };
    if (!row.write) continue;
    table.back().write = [write = row.write, part](const Whole& whole) { return write(std::invoke(part, whole)); };
  }
}

template <typename Settings>
void append(std::vector<FlagRow<Settings>>& table, const std::vector<FlagRow<Settings>>& more) {
  table.insert(table.end(), more.begin(), more.end());
}

}  // namespace rows
}  // namespace harness
