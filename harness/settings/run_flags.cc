#include "harness/settings/run_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <limits>
#include <random>

#include "harness/base/comma_list.h"
#include "harness/base/shell.h"
#include "harness/settings/schedule_file.h"
#include "harness/settings/subjects.h"
#include "harness/systems/all.h"

namespace harness {
namespace {

Checked read_seed(RunSettings& settings, const std::string& text) {
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, settings.cluster.seed);
  if (error == std::errc() && rest == end) return {};
  return std::unexpected(
      fmt::format("--seed \"{}\": expected a number from 0 to {}", text, std::numeric_limits<uint64_t>::max()));
}

Checked read_schedule_into(RunSettings& settings, const std::string& path) {
  auto schedule = read_schedule(path);
  if (!schedule) return std::unexpected(schedule.error());
  settings.schedule = std::move(*schedule);
  settings.schedule_file = schedule_file(path);
  return {};
}

std::vector<RunFlag> what_flags() {
  return {
      rows::text({"workload", "NAME", kWhatFlags, "what the clients do; see harness list workloads (default cart)"},
                 &RunSettings::workload),
      {.name = "nemesis",
       .argument = "LIST",
       .group = kWhatFlags,
       .help = "faults to inject, separated by commas, or all; see harness list nemeses (default none)",
       .read = [](RunSettings& s, const std::string& typed) -> Checked {
         s.nemeses = comma_list(typed);
         return {};
       },
       .write = [](const RunSettings& s) { return rows::Written(fmt::format("{}", fmt::join(s.nemeses, ","))); }},
      rows::text({.name = "target",
                  .argument = "SYSTEM",
                  .group = kWhatFlags,
                  .help = "the store to test: a target file or a name from harness list systems",
                  .usual = "dynamo"},
                 &RunSettings::target),
      {.name = "bin",
       .argument = "PROGRAM",
       .group = kWhatFlags,
       .help = "test this Maelstrom node: a program and its arguments",
       .read = [](RunSettings& s, const std::string& typed) -> Checked {
         s.cluster.program = words_of(typed);
         return {};
       },
       .write =
           [](const RunSettings& s) {
             return s.cluster.program.empty() ? std::nullopt : rows::Written(command_of(s.cluster.program));
           }},
      rows::unwritten({"sim", "", kWhatFlags, "simulate on virtual time: a seed always gives the same run"},
                      &RunSettings::sim),
      rows::text({"upgrade-from", "PROGRAM", kWhatFlags,
                  "for --nemesis upgrade: the older dynamo-node that the nodes start with"},
                 &RunSettings::upgrade_from),
      {.name = "schedule",
       .argument = "FILE",
       .group = kWhatFlags,
       .help = "replay a schedule file, or the run in a folder",
       .read = read_schedule_into},
  };
}

std::vector<RunFlag> make_flags() {
  std::vector<RunFlag> table = what_flags();
  rows::append(table, node_count_flags());
  rows::append(table, store_flags(), &RunSettings::cluster);
  rows::append(table, cluster_flags());
  rows::append(table, load_flags());
  rows::append(table, fault_flags());
  table.push_back({.name = "seed",
                   .argument = "NUMBER",
                   .group = kLoadFlags,
                   .help = "seed for all random choices (default: random)",
                   .read = read_seed,
                   .write = [](const RunSettings& s) { return rows::Written(std::to_string(s.cluster.seed)); }});
  rows::append(table, verdict_flags());
  rows::append(table, program_flags());
  rows::append(table, output_flags());
  return table;
}

Checked check_bin(const RunSettings& s, const System& system) {
  const std::string command = command_of(s.cluster.program);
  if (system.can(Capability::kStandardStreams) != command.empty()) return {};
  if (command.empty())
    return std::unexpected(fmt::format("--target {} needs the node's program, such as --bin ./node.py", s.target));
  return std::unexpected(fmt::format("--bin {} has no effect: the target is {}", command, s.target));
}

// Resolves the links in `path`, because a link such as store/latest will point elsewhere after the next run. Relative
// paths stay relative.
std::string without_links(const std::filesystem::path& path) {
  std::error_code error;
  const std::filesystem::path real =
      path.is_absolute() ? std::filesystem::canonical(path, error) : std::filesystem::relative(path, error);
  return (error || real.empty() ? path : real).string();
}

}  // namespace

const std::vector<RunFlag>& run_flags() {
  static const std::vector<RunFlag> all = make_flags();
  return all;
}

std::expected<void, std::string> read_flags(const TypedFlags& typed, RunSettings& settings) {
  for (const RunFlag& flag : run_flags()) {
    const auto value = typed.find(flag.name);
    if (value == typed.end()) continue;
    if (auto read = flag.read(settings, value->second); !read) return std::unexpected(read.error());
  }
  return {};
}

std::expected<RunSettings, std::string> settings_of(const TypedFlags& typed, const System& system) {
  const auto is_typed = [&typed](std::string_view name) { return typed.find(name) != typed.end(); };
  RunSettings s = default_settings(system, is_typed("workload") ? typed.at("workload") : "");
  if (auto read = read_flags(typed, s); !read) return std::unexpected(read.error());
  // The remaining settings are derived from what the user typed.
  if (!s.programs.scenario.empty() && !s.schedule) s.schedule.emplace();
  follow_workload(s);
  system.adjust(s.cluster);
  s.cluster.rules->derive_quorums(s.cluster, conditions_of(s),
                                  {is_typed("replicas"), is_typed("read-quorum"), is_typed("write-quorum")});
  if (is_typed("lin") && !is_typed("workload")) s.workload = "register";
  if (!is_typed("concurrency")) s.concurrency = kClientsPerNode * serving_nodes(s);
  if (!is_typed("seed")) s.cluster.seed = std::random_device()() % 1'000'000;  // short enough to be typed
  s.live = s.live || s.fail_fast;
  s.all_nemeses = std::ranges::count(s.nemeses, "all") > 0 && std::ranges::count(s.nemeses, "none") == 0;
  if (s.all_nemeses) s.nemeses = possible_nemeses(s, system, &s.nemeses_left_out);
  // Power cuts must be rare enough to leave most writes outside the time that the store may lose.
  if (const auto may_lose = s.cluster.declared.may_lose; may_lose && s.all_nemeses && !is_typed("nemesis-interval"))
    s.nemesis_interval =
        std::max(s.nemesis_interval, std::min(8 * std::chrono::ceil<Millis>(*may_lose), s.time_limit / 2));
  if (s.schedule && is_typed("nemesis")) {
    for (const std::string& word : words_of(s.schedule->header)) {
      if (word.starts_with("nemesis=") && word != "nemesis=" + typed.at("nemesis"))
        s.nemeses_left_out = {typed.at("nemesis") + " (the schedule lists its own faults)"};
    }
  }
  s.cluster.spares = spares_needed(s);
  if (auto named = check_bin(s, system); !named) return std::unexpected(named.error());
  if (auto valid = validate(s, system); !valid) return std::unexpected(valid.error());
  if (auto obeyed = check_typed_flags(typed, s, system); !obeyed) return std::unexpected(obeyed.error());
  return s;
}

std::vector<Flag> all_flags(const RunSettings& settings) {
  std::vector<Flag> flags;
  for (const RunFlag& flag : run_flags()) {
    if (flag.write == nullptr) continue;
    if (auto value = flag.write(settings)) flags.push_back({std::string(flag.name), std::move(*value)});
  }
  return flags;
}

std::vector<Flag> telling_flags(const RunSettings& settings, const System& system) {
  RunSettings defaults = default_settings(system, settings.workload);
  defaults.concurrency = kClientsPerNode * serving_nodes(settings);
  defaults.cluster.rules->follow_nodes(defaults.cluster, conditions_of(settings));  // derived quorums are left out
  const std::vector<Flag> usual = all_flags(defaults);
  std::vector<Flag> flags;
  for (const Flag& flag : all_flags(settings)) {
    const bool must_say = flag.name == "workload" || flag.name == "nemesis" || flag.name == "seed" ||
                          (flag.name == "target" && flag.value != "dynamo");
    const bool as_usual = flag.name == "target" || std::find(usual.begin(), usual.end(), flag) != usual.end();
    // If hosts are given, their number sets the default of --nodes.
    const bool hosts_decide = flag.name == "nodes" && !settings.ssh.hosts.empty();
    if (hosts_decide ? settings.ssh.hosts_file.empty() : as_usual && !must_say) continue;
    flags.push_back(flag);
  }
  return flags;
}

std::string place_arguments(const RunSettings& settings) {
  return settings.sim ? " --sim" : hosts_arguments(settings.ssh);
}

std::string command_line(const RunSettings& settings, const System& system) {
  std::string line = program_name() + " run";
  for (const Flag& flag : telling_flags(settings, system)) {
    line += " --" + flag.name;
    if (!flag.value.empty()) line += " " + shell_quoted(flag.value);
  }
  line += place_arguments(settings);
  if (settings.schedule && settings.programs.scenario.empty())
    line += " --schedule " + shell_quoted(without_links(settings.schedule_file));
  return line;
}

std::string again_line(const RunSettings& settings, const System& system) {
  if (settings.typed_command.empty()) return command_line(settings, system);
  return fmt::format("{} --seed {}", settings.typed_command, settings.cluster.seed);
}

std::string header_of(const std::vector<Flag>& flags) {
  std::string line;
  for (const Flag& flag : flags) {
    line += (line.empty() ? "" : " ") + flag.name;
    if (!flag.value.empty()) line += "=" + shell_quoted(flag.value);
  }
  return line;
}

std::string schedule_header(const RunSettings& settings) {
  std::vector<Flag> flags = all_flags(settings);
  // The lines take their place.
  std::erase_if(flags, [](const Flag& flag) { return flag.name == "scenario" || flag.name == "tour"; });
  return header_of(flags);
}

std::vector<std::string> header_arguments(const std::string& header, const std::vector<std::string>& typed) {
  const auto is_typed = [&typed](std::string_view name) {
    return std::any_of(typed.begin(), typed.end(), [name](const std::string& word) {
      return word.rfind("--", 0) == 0 && std::string_view(word).substr(2, word.find('=') - 2) == name;
    });
  };
  const auto goes_against_typed = [&is_typed](std::string_view name) {
    return std::any_of(run_flags().begin(), run_flags().end(), [&](const RunFlag& flag) {
      const auto excludes = [&flag](std::string_view other) {
        return std::find(flag.excludes.begin(), flag.excludes.end(), other) != flag.excludes.end();
      };
      if (flag.name == name) return std::any_of(flag.excludes.begin(), flag.excludes.end(), is_typed);
      return excludes(name) && is_typed(flag.name);
    });
  };
  std::vector<std::string> arguments;
  for (const std::string& word : words_of(header)) {
    const std::string name = word.substr(0, word.find('='));
    if (!is_typed(name) && !goes_against_typed(name)) arguments.push_back("--" + word);
  }
  return arguments;
}

std::expected<std::pair<std::chrono::microseconds, std::chrono::microseconds>, std::string> parse_range(
    std::string_view text) {
  std::vector<std::chrono::microseconds> ends;
  for (std::string_view rest = text; ends.size() < 3;) {
    const size_t dash = rest.find('-');
    const std::string_view word = rest.substr(0, dash);
    int64_t number = 0;
    const auto [unit, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    const std::string_view name(unit, static_cast<size_t>(word.data() + word.size() - unit));
    const int64_t factor = name == "us" ? 1 : name == "ms" ? 1'000 : 0;
    if (error != std::errc() || factor == 0 || number < 0 || number > 10'000'000) {
      return std::unexpected(fmt::format("\"{}\": expected a range such as 200us-2ms, or one time such as 1ms", text));
    }
    ends.emplace_back(number * factor);
    if (dash == std::string_view::npos) break;
    rest.remove_prefix(dash + 1);
  }
  if (ends.size() > 2 || ends.front() > ends.back()) {
    return std::unexpected(fmt::format("\"{}\": expected the minimum and then the maximum, such as 200us-2ms", text));
  }
  return std::pair(ends.front(), ends.back());
}

}  // namespace harness
