// The flags of `harness run`: from flags to settings, and from settings back to flags.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/flag_row.h"
#include "harness/settings/settings.h"

namespace harness {

using RunFlag = FlagRow<RunSettings>;
inline constexpr std::string_view kProgramFlags = "Maelstrom nodes";  // the heading for these flags in --help
// Flags are read in this order, so a flag may depend on one that stands before it.
const std::vector<RunFlag>& run_flags();

// The values that the user typed, by the name of the flag.
using TypedFlags = std::map<std::string, std::string, std::less<>>;

// Stores the typed values only. It derives no other setting from them, and validates nothing.
std::expected<void, std::string> read_flags(const TypedFlags& typed, RunSettings& settings);

// The complete, validated settings: the typed values, the target's defaults, and what follows from both.
std::expected<RunSettings, std::string> settings_of(const TypedFlags& typed, const System& system);

// One command-line flag, as the user would type it.
struct Flag {
  std::string name;   // without dashes
  std::string value;  // empty if the flag is a switch
  friend bool operator==(const Flag&, const Flag&) = default;
};
std::vector<Flag> all_flags(const RunSettings& settings);
// Those that differ from the store's defaults, and always the workload, the nemesis and the seed.
std::vector<Flag> telling_flags(const RunSettings& settings, const System& system);
// The arguments that say where the nodes run, each after a space: " --sim", " --hosts FILE", or none.
std::string place_arguments(const RunSettings& settings);
// The command with all these, such as "harness run --workload cart … --seed 7".
std::string command_line(const RunSettings& settings, const System& system);
// The same, but in the words of the command that the user typed.
std::string again_line(const RunSettings& settings, const System& system);
std::string header_of(const std::vector<Flag>& flags);  // of a schedule: "workload=cart nodes=5 … seed=7"
std::string schedule_header(const RunSettings& settings);

// Converts a schedule's header to command-line arguments. Leaves out flags that the user's own arguments (`typed`)
// override or conflict with.
std::vector<std::string> header_arguments(const std::string& header, const std::vector<std::string>& typed);

// Reads a range of times, "200us-2ms", or a single time, "1ms".
std::expected<std::pair<std::chrono::microseconds, std::chrono::microseconds>, std::string> parse_range(
    std::string_view text);

// Of a comma-separated list of consistency models, returns the one that implies all the others.
std::expected<std::string, std::string> strongest_model(const std::string& list);

// Parses a number of clients: either absolute ("12") or per node ("2n" is twice the number of nodes).
std::expected<int, std::string> parse_concurrency(const std::string& text, int nodes);

}  // namespace harness
