#include "harness/session/run.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <iostream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/own_run.h"
#include "harness/cli/series.h"
#include "harness/report/progress.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/session/trial_tour.h"
#include "harness/settings/schedule_file.h"
#include "harness/systems/all.h"

namespace harness {

namespace {

constexpr const char* kRunExamples = R"(Examples
  harness run --workload cart --strict --nemesis partition
      Test shopping carts with strict quorums while the network is partitioned.
  harness run --workload register --lin --nemesis partition,kill --nodes 3
      Check linearizability under partitions and crashes.
  harness run --target etcd --nemesis pause --time-limit 1m --rate 50
      Test another store.
  harness run --bin ./node.py --workload broadcast --concurrency 2n
      Test a Maelstrom node.
  harness run --sim --nemesis all --seed 7 --runs 20 --junit results.xml
      Simulate twenty runs, and write the verdicts for a CI system.
  harness run --schedule store/latest
      Replay the operations and faults of the last run.

More examples
  harness run --workload register --strict --plain --nemesis pause,partition \
    --rate 1000
      Show that R + W > N alone is not linearizable.
  harness run --merge last-write-wins --nemesis partition
      Count the items that last-write-wins loses.
  harness run --bug forget-hints --replicas 2 --nemesis partition
      Plant a bug; harness list bugs has the flags that expose each one.
  harness run --nemesis partition,kill --time-limit 5m --dashboard
      Watch the ring, the failure detectors and the faults in a browser.
  harness run --nemesis none --rate 0 --storage memory --keep-running
      Run at full speed, then inspect the nodes with redis-cli -p PORT.

Durations are written as 20s, 500ms or 2m. Every run prints its seed and the
command that repeats it.
)";

// Repeats the run, and describes the first difference in the programs' output. Returns "" if there is none.
std::string difference_when_repeated(const RunSettings& settings, const System& system,
                                     const std::vector<maelstrom::Said>& said, checkers::Verdict verdict) {
  if (said.empty() || Signals::interrupted()) return "";
  // Scenarios are many short runs, so this would double their cost.
  if (!settings.programs.scenario.empty() && verdict != checkers::Verdict::kInvalid) return "";
  constexpr std::chrono::seconds kShort{5};  // the time limit of the repeated run; runs usually differ early
  // How long to wait, in real time, for output from the programs' own timers, which virtual time may not have fired.
  // The wait is slightly longer than the time that replicas get to converge. A slower timer would be too late in a
  // real-time run as well.
  const Millis listen =
      verdict == checkers::Verdict::kValid ? Millis(0) : settings.convergence_limit + std::chrono::seconds(1);
  // Nobody needs to replay a valid run, so the start of a long one is enough.
  constexpr size_t kStart = 1'000;
  const bool briefly = verdict == checkers::Verdict::kValid && supervision_warning().empty();
  const auto enough = [briefly, is_late = after_real_time(kShort)](size_t lines) {
    return (briefly && lines >= kStart) || is_late(lines);
  };
  return first_difference(settings, system, said, enough, listen);
}

// Obeys --tour.
std::expected<void, RunError> add_tour(RunSettings& settings, const System& system, Terminal& terminal) {
  if (!settings.wants_tour || !tour_of(settings).empty()) return {};
  terminal.print_line("  for the tour, a first run without faults finds out which nodes the store can do without");
  Progress progress(terminal, Detail::kBrief);
  RunWatcher watcher;
  watcher.state = std::bind_front(&Progress::update, &progress);
  auto nodes = dispensable_nodes(settings, system, watcher);
  terminal.clear_status();
  if (!nodes)
    return std::unexpected(RunError{nodes.error().exit_code, "--tour: the first run failed: " + nodes.error().message});
  if (nodes->empty()) {
    return std::unexpected(
        RunError{kBadArguments,
                 "--tour has no effect: even a new cluster accepts no write while any one of its nodes is cut off"});
  }
  tour_of(settings) = std::move(*nodes);
  return {};
}

// Runs the test. If the programs cannot run on virtual time, reruns it in real time, provided the settings allow that.
std::expected<RunResult, RunError> run_with_fallback(const RunSettings& settings, const System& system,
                                                     Terminal& terminal, SteadyClock::time_point began) {
  if (!settings.sim || !system.can(Capability::kStandardStreams)) return run(settings, system, terminal, began);
  RunSettings in_real_time = settings;
  in_real_time.sim = false;
  const bool can_fall_back = !settings.schedule && validate(in_real_time, system);
  const auto warn = [&terminal](const std::string& why) {
    terminal.print_line("  " + terminal.paint(Colour::kYellow, "not repeatable") + "  " + wrap(why, 18));
  };
  if (const std::string warning = supervision_warning(); !warning.empty()) terminal.print_line(wrap(warning, 0));
  const auto objection = [&](const auto& said, checkers::Verdict verdict) {
    const std::string difference = difference_when_repeated(settings, system, said, verdict);
    if (!can_fall_back && !difference.empty()) warn(difference);
    return can_fall_back ? difference : "";
  };
  auto result = run(settings, system, terminal, began, {.possible = can_fall_back, .objection = objection});
  if (result || !result.error().needs_real_time || !can_fall_back || Signals::interrupted()) return result;
  warn(result.error().message);
  terminal.print_line("\n  Repeating the run in real time; the verdict will come from that run.");
  return run(in_real_time, system, terminal, SteadyClock::now());
}

}  // namespace

std::expected<std::unique_ptr<System>, std::string> system_of(const TypedFlags& flags) {
  const std::string implied = flags.contains("bin") ? "maelstrom" : "dynamo";
  return make_system(flags.contains("target") ? flags.at("target") : implied, node_program());
}

std::expected<RunSetup, std::string> set_up_run(const TypedFlags& flags) {
  auto system = system_of(flags);
  if (!system) return std::unexpected(system.error());
  return settings_of(flags, **system).transform([&](const RunSettings& settings) {
    return RunSetup{std::move(*system), settings};
  });
}

int run_command(const TypedFlags& flags, SteadyClock::time_point began, std::string* json,
                const std::string& typed_command) {
  auto setup = set_up_run(flags);
  if (!setup) return refuse_flags(setup.error());
  if (std::error_code ignored;
      flags.contains("schedule") && equivalent(schedule_file(flags.at("schedule")), setup->settings.trace, ignored))
    return complain(kBadArguments, fmt::format("--trace {} would overwrite the schedule", flags.at("trace")));
  auto& [system, settings] = *setup;
  settings.typed_command = typed_command;

  Signals signals;
  Terminal terminal(settings.json ? stderr : stdout);
  try {
    if (auto added = add_tour(settings, *system, terminal); !added)
      return complain(added.error().exit_code, added.error().message);
    auto result = run_with_fallback(settings, *system, terminal, began);
    mark_as_own(result ? result->directory : result.error().directory, all_flags(settings));
    if (!result) return complain(result.error().exit_code, result.error().message);
    if (json != nullptr) *json = result->json;
    if (settings.json) std::cout << result->json << std::flush;
    return checkers::exit_code(result->verdict);
  } catch (const std::exception& error) {
    return complain(kHarnessFailed, fmt::format("internal error: {}", error.what()));
  }
}

ChildResult run_command_in_child(const TypedFlags& flags, bool captured, const std::string& typed_command) {
  const auto work = [&](const Report& report) {
    std::string json;
    const int exit_code = run_command(flags, SteadyClock::now(), &json, typed_command);
    if (const auto results = checkers::parse_json(json)) report(*results);
    return exit_code;
  };
  return run_in_child(work, {.captured = captured, .interrupted_once = true});
}

TypedFlags as_typed(const std::vector<Flag>& flags) {
  TypedFlags typed;
  for (const auto& [name, value] : flags) typed[name] = value;
  return typed;
}

std::expected<TypedFlags, std::string> flags_of_replay(const std::string& path, const TypedFlags& typed) {
  std::vector<std::string> arguments = {"run", "--schedule", path};
  for (const auto& [name, value] : typed) arguments.push_back("--" + name + (value.empty() ? "" : "=" + value));
  const auto expanded = with_schedule_header(arguments);
  if (!expanded) return std::unexpected(expanded.error());
  CLI::App app("", "run");
  TypedFlags flags;
  add_run_flags(app, flags);
  if (auto parsed = parse_arguments(app, {expanded->begin() + 1, expanded->end()}); !parsed)
    return std::unexpected(fmt::format("{}: header: {}", path, parsed.error()));
  return flags;
}

CarryOut add_run(CLI::App& app, SteadyClock::time_point began) {
  auto flags = std::make_shared<TypedFlags>();
  app.footer(kRunExamples);
  add_flags(app, kOfRun, *flags);
  return [flags, began] {
    TypedFlags run = with_defaults(kOfRun, *flags);
    Series series = take_series(run);
    series.stop_at_failure = run.contains("fail-fast");
    if (series.count > 1 && run.contains("sim"))
      run.erase("fail-fast");  // --fail-fast still ends the series, but does not cut a simulated run short
    return run_series(run, series, began);
  };
}

}  // namespace harness
