// The flags of `harness run`, one row each. From the row follow parsing, `--help` and its page, the header of
// schedules, and the command that repeats a run.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "harness/settings/settings.h"

namespace harness {

struct RunFlag {
  std::string_view name;           // without dashes
  std::string_view argument = {};  // "COUNT"; "[IP:PORT]": may be left out; empty: a switch
  std::string_view group = {};     // of --help
  std::string_view help = {};
  // Sets what was typed; a switch is given "". The error says what was typed and what would be right.
  std::function<tl::expected<void, std::string>(RunSettings&, const std::string&)> read = nullptr;
  // As one would type it; nothing: it goes without saying. Null: it changes nothing in what a run does.
  std::function<std::optional<std::string>(const RunSettings&)> write = nullptr;
  std::vector<std::string_view> excludes = {};
  std::string_view usual = {};  // for --help, where `help` does not say it
  std::string_view letter = {};
};
inline constexpr std::string_view kProgramFlags = "Maelstrom's nodes";  // a group
// In the order in which they are read: what another one counts by comes before it.
const std::vector<RunFlag>& run_flags();

// What was typed, by name.
using TypedFlags = std::map<std::string, std::string, std::less<>>;

// Sets what was typed, and nothing that follows from it.
tl::expected<void, std::string> read_flags(const TypedFlags& typed, RunSettings& settings);

// The settings that these flags ask for, with the target's own where nothing was typed.
tl::expected<RunSettings, std::string> settings_of(const TypedFlags& typed, const System& system);

// The flags that make these settings, as they would be typed.
struct Flag {
  std::string name;   // without dashes
  std::string value;  // empty: a switch
  friend bool operator==(const Flag&, const Flag&) = default;
};
std::vector<Flag> all_flags(const RunSettings& settings);
// Only those that are not as usual, and always the seed: "harness run --workload cart … --seed 7"
std::string command_line(const RunSettings& settings, const System& system);
std::string schedule_header(const RunSettings& settings);  // all: "workload=cart nodes=5 … seed=7"

// What the header of a schedule says, as arguments; without what `typed` says already, or what goes against it.
std::vector<std::string> header_arguments(const std::string& header, const std::vector<std::string>& typed);

// "200us-2ms", "1ms": a time, or the shortest and the longest of several.
tl::expected<std::pair<std::chrono::microseconds, std::chrono::microseconds>, std::string> parse_range(
    std::string_view text);

// "12", or "2n": twice as many as there are nodes.
tl::expected<int, std::string> parse_concurrency(const std::string& text, int nodes);

}  // namespace harness
