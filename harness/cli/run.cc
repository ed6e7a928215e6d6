#include "harness/session/run.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <iostream>

#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/settings/schedule_file.h"
#include "harness/systems/all.h"

namespace harness {

namespace {

constexpr const char* kRunExamples = R"(Examples
  harness run --workload cart --nemesis partition
      Five nodes, three copies of each key, writes and reads answered by two. The network is cut
      and healed in shapes drawn from the seed; at the end every copy of every cart is compared.
  harness run --workload counter --nemesis partition,kill
      Identified increments, repeated at other nodes when no answer came: each counts once.
  harness run --workload register --strict --nemesis pause --read-quorum 2 --write-quorum 2
      R + W > N and no fallbacks: a read must see every write acknowledged before it began.
  harness run --workload register --lin --nemesis partition,kill
      Each operation seems to happen at one instant: what clients saw has such an order.
  harness run --workload register --strict --plain --nemesis pause,partition --rate 1000
      The same clients without it: R + W > N alone lets a read see what the next one misses.
  harness run --merge last-write-wins --nemesis partition
      What the other way of reconciling carts costs, counted.
  harness run --sim --nemesis partition,kill --time-limit 10m --seed 7
      Ten minutes of a simulated cluster, in some seconds; again, to the last event.
  harness run --schedule store/latest/schedule.txt
      What that run did once more, line by line; with --sim in the simulated world.
  harness run --nemesis partition,kill --time-limit 5m --dashboard
      The run in a browser while it goes on: the ring, who takes whom for dead, the faults in force.
  harness run --nemesis none --rate 0 --storage memory --keep-running
      As fast as it goes; then look around with redis-cli -p PORT.

Durations are written 20s, 500ms or 2m. A run prints its seed and the command that repeats it.
)";

}  // namespace

void add_run_flags(CLI::App& app, TypedFlags& typed, const std::function<bool(const RunFlag&)>& wanted) {
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);  // so that a flag can be appended
  std::map<std::string_view, CLI::Option*> options;
  for (const RunFlag& flag : run_flags()) {
    if (wanted && !wanted(flag)) continue;
    const std::string name =
        (flag.letter.empty() ? "" : fmt::format("-{},", flag.letter)) + fmt::format("--{}", flag.name);
    const std::string key(flag.name), help(flag.help);
    CLI::Option* option = flag.argument.empty()
                              ? app.add_flag_callback(
                                    name, [&typed, key] { typed[key] = ""; }, help)
                              : app.add_option_function<std::string>(
                                    name, [&typed, key](const std::string& value) { typed[key] = value; }, help);
    option->group(std::string(flag.group));
    if (!flag.argument.empty()) option->type_name(std::string(flag.argument));
    if (flag.argument.starts_with('[')) option->expected(0, 1);
    if (!flag.usual.empty()) option->default_str(std::string(flag.usual));
    for (const std::string_view other : flag.excludes) option->excludes(options.at(other));
    options[flag.name] = option;
  }
}

namespace {

// Do the programs of a simulated run write the same once more? If not, says where they differ.
bool repeats(const RunSettings& settings, const System& system, const RunResult& result, Terminal& terminal) {
  if (result.said.empty() || Signals::interrupted()) return true;
  constexpr std::chrono::seconds kShort{5};  // what programs do otherwise they mostly do at once
  // A timer that is slower than the time to settle would not have helped in real time either.
  const Millis listen =
      result.verdict == checkers::Verdict::kValid ? Millis(0) : settings.convergence_limit + std::chrono::seconds(1);
  const std::string difference = first_difference(settings, system, result.said, kShort, listen);
  if (difference.empty()) return true;
  terminal.print_line("  " + terminal.paint(Colour::kYellow, "not repeatable") + "  " + wrap(difference, 18));
  return false;
}

}  // namespace

int run_command(const TypedFlags& flags, SteadyClock::time_point began) {
  const auto target = flags.find("target");
  auto system = make_system(target == flags.end() ? "dynamo" : target->second, node_program());
  if (!system) return complain(kBadArguments, system.error());
  auto settings = settings_of(flags, **system);
  if (!settings) return complain(kBadArguments, settings.error());

  Signals signals;
  Terminal terminal(settings->json ? stderr : stdout);
  try {
    auto result = run(*settings, **system, terminal, began);
    if (result && !repeats(*settings, **system, *result, terminal)) {
      settings->sim = false;  // a program with timers of its own is judged unfairly on virtual time
      if (!settings->schedule && validate(*settings, **system)) {
        terminal.print_line("\n  It runs again in real time, and that verdict counts.");
        result = run(*settings, **system, terminal, SteadyClock::now());
      }
    }
    if (!result) return complain(result.error().exit_code, result.error().message);
    if (settings->json) {
      std::cout << result->json;
      if (!std::cout.flush()) return complain(kHarnessFailed, "cannot write the results to standard output");
    }
    return checkers::exit_code(result->verdict);
  } catch (const std::exception& error) {
    return complain(kHarnessFailed, fmt::format("failed: {}", error.what()));
  }
}

tl::expected<std::vector<std::string>, std::string> with_schedule_header(std::vector<std::string> arguments) {
  const std::string flag = "--schedule";
  std::string file;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (word == flag && i + 1 < arguments.size()) file = arguments[i + 1];
    if (word.rfind(flag + "=", 0) == 0) file = word.substr(flag.size() + 1);
  }
  if (file.empty()) return arguments;
  const auto schedule = read_schedule(file);
  if (!schedule) return tl::unexpected(schedule.error());
  const std::vector<std::string> header = header_arguments(schedule->header, arguments);
  arguments.insert(arguments.begin() + 1, header.begin(), header.end());
  return arguments;
}

tl::expected<TypedFlags, std::string> parse_run_flags(std::vector<std::string> arguments) {
  CLI::App app("", "run");
  TypedFlags flags;
  app.allow_extras();  // they are refused below, by name
  add_run_flags(app, flags);
  try {
    std::reverse(arguments.begin(), arguments.end());
    app.parse(arguments);
  } catch (const CLI::Error& error) {
    return tl::unexpected(std::string(error.what()));
  }
  if (app.remaining_size() > 0) return tl::unexpected("unknown argument " + app.remaining().front());
  return flags;
}

CarryOut add_run(CLI::App& app, SteadyClock::time_point began) {
  auto flags = std::make_shared<TypedFlags>();
  app.footer(kRunExamples);
  add_run_flags(app, *flags);
  return [flags, began] { return run_command(*flags, began); };
}

}  // namespace harness
