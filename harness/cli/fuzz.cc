// The command `harness fuzz`.
#include "harness/cli/fuzz.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <thread>

#include "checkers/verdict.h"
#include "harness/base/checks.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/fuzz_report.h"
#include "harness/cli/own_run.h"
#include "harness/cli/results.h"
#include "harness/cli/series.h"
#include "harness/cli/slips.h"
#include "harness/cli/test.h"
#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/search/fuzz/search_file.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/session/protection.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"
#include "harness/session/results/stored_run.h"
#include "harness/session/run.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/all.h"

namespace harness {

namespace {

struct FuzzFlags {
  std::string target;   // empty: maelstrom if there is a program, else dynamo
  std::string program;  // the user's program, with its arguments
  std::string workload = "all";
  std::string nemesis;  // empty, "all", or names separated by commas
  std::string bug;
  std::string plugin_file;
  std::string mode;
  std::string time_limit;
  std::string require_availability;
  std::optional<int64_t> runs;
  std::string time;
  int jobs = 0;  // how many seeds run at once; 0: one for each processor
  uint64_t seed = 1;
  std::string from;
  bool first_only = false, independent = false;
  std::string shrink_time;  // empty: SearchStrategy::shrink_time()
  std::string store = "store";
  std::string known, junit;
  bool json = false;
  TypedFlags of_runs;   // the flags of `harness run` that apply to every seed
  TestFlags challenge;  // the values of kChallengeFlags
  TypedFlags of_test;   // those of them that the user gave, as they were typed
};

// The flags that the challenges of Gossip Glomers have beside ours. With --bin they mean what they mean to `harness
// test`, and otherwise what `of_run` means to `harness run`.
constexpr struct ChallengeFlag {
  const char *name, *of_run;
} kChallengeFlags[] = {
    {"node-count", "nodes"},
    {"rate", "rate"},
    {"concurrency", "concurrency"},
    {"key-count", "keys"},
    {"nemesis-interval", "nemesis-interval"},
    {"availability", "require-availability"},
    {"consistency-models", "model"},
};

void add_challenge_flags(CLI::App& app, FuzzFlags& f) {
  const auto add = [&app](const char* name, auto& into, const char* type, const char* help) {
    return app.add_option(name, into, help)->type_name(type);
  };
  TestFlags& test = f.challenge;
  add("--node-count", test.node_count, "COUNT", "number of nodes, as in Maelstrom (default: a random number)")
      ->check(from_one_to(kMaxNodes));
  add("--rate", test.rate, "RATE", "total operations per second (default: random)");
  add("--concurrency", test.concurrency, "COUNT", "number of clients; 2n means two per node (default: random)");
  add("--key-count", test.key_count, "COUNT",
      "number of keys in use at a time; with --bin, only for transactions and kafka (default: random)")
      ->check(from_one_to(kMaxKeys));
  add("--nemesis-interval", test.nemesis_interval, "TIME",
      "mean time between faults; with --bin, the duration of each fault and of the pause after it (default: random)")
      ->transform(as_seconds);
  add("--availability", test.availability, "SHARE",
      "fraction of operations that must succeed, 0 to 1 (Maelstrom's name for --require-availability)");
  add("--consistency-models", test.models, "LIST",
      "transactions: the isolation levels to check, such as serializable (Maelstrom's name for --model)");
  // The transformation that is added last runs first, so it sees what was typed.
  for (const ChallengeFlag& flag : kChallengeFlags) {
    const auto remember = [&f, &flag](const std::string& typed) { return f.of_test[flag.name] = typed; };
    app.get_option(std::string("--") + flag.name)->transform(remember);
  }
}

// Fixes in `frame` what the flags of a challenge say. What they leave open is still drawn.
tl::expected<void, std::string> add_challenge(const FuzzFlags& flags, SwarmFrame& frame) {
  const TypedFlags& typed = flags.of_test;
  if (typed.empty() || flags.program.empty()) {
    for (const ChallengeFlag& flag : kChallengeFlags) {
      if (typed.contains(flag.name)) frame.flags[flag.of_run] = typed.at(flag.name);
    }
    return {};
  }
  TestFlags test = flags.challenge;
  test.bin = flags.program;
  test.workload = frame.workload;
  test.nemesis = "pause";  // --nemesis-interval is translated only beside a nemesis
  if (frame.time_limit) test.time_limit = std::chrono::duration<double>(*frame.time_limit).count();
  if (frame.flags.contains("latency")) test.same["latency"] = frame.flags.at("latency");
  auto run = run_flags_of_test(test);
  if (!run) return tl::unexpected(run.error());
  if (typed.contains("concurrency")) (*run)["concurrency"] = test.concurrency;  // 2n follows the nodes of each seed
  const auto take = [&](const char* name) { frame.flags.insert(run->extract(name)); };
  for (const ChallengeFlag& flag : kChallengeFlags) {
    if (typed.contains(flag.name)) take(flag.of_run);
  }
  if (typed.contains("nemesis-interval")) take("time-limit");
  if (typed.contains("node-count")) {
    for (const char* rule : {"as-maelstrom", "first-node", "topology", "request-timeout", "convergence-limit"})
      take(rule);
    if (frame.flags["nodes"] == "1" && std::erase(frame.nemeses, "partition") > 0 && frame.nemeses.empty())
      frame.nemeses = {"none"};
  }
  // A challenge's limits hold for its own network and faults only: no node is available while it is paused.
  if (std::any_of(frame.flags.begin(), frame.flags.end(),
                  [](const auto& flag) { return flag.first.starts_with("require-"); })) {
    take("sim-latency");
    if (flags.nemesis.empty()) frame.nemeses = {"none"};
  }
  return {};
}

// True for the flags of `harness run` that `harness fuzz` accepts too. They apply to every seed.
bool is_for_all_seeds(const RunFlag& flag) {
  constexpr std::string_view kOthers[] = {"model",   "max-txn-length", "max-writes-per-key", "convergence-limit",
                                          "storage", "disk-rules"};
  return (flag.group == kProgramFlags && flag.write != nullptr && flag.name != "scenario") ||
         std::find(std::begin(kOthers), std::end(kOthers), flag.name) != std::end(kOthers);
}

constexpr std::chrono::milliseconds kDefaultSearchTime{60'000};

// Completes `frame` by the flags that it shares with `harness run`, and checks that all of it fits together. Otherwise
// draw_swarm(), which picks random settings until they are valid, would loop forever.
Checked complete_frame(SwarmFrame& frame, const FuzzFlags& flags, const SearchStrategy& strategy) {
  TypedFlags typed{{"sim", ""}, {"seed", "0"}, {"bin", flags.program}};
  if (!flags.require_availability.empty()) typed["require-availability"] = flags.require_availability;
  RunSettings given;
  if (auto read = read_flags(typed, given); !read) return read;
  frame.program = given.cluster.program;
  frame.require_availability = given.require_availability;
  frame.flags = flags.of_runs;
  if (frame.flags.contains("storage") && flags.program.empty())
    return tl::unexpected(
        std::string("a search takes --storage only with --bin; for other stores it chooses the storage itself"));
  if (auto added = add_challenge(flags, frame); !added) return added;

  auto sample = strategy.sample(frame, typed);
  if (!sample) return tl::unexpected(sample.error());
  sample->cluster.spares = spares_needed(*sample);
  if (auto valid = validate(*sample, strategy.system()); !valid) return valid;
  if (frame.mode == Mode::kLin) frame.workload = "register";
  sample->nemesis_interval = kShortestInterval;
  if (auto schedule = nemesis::draw_schedule(nemesis_settings(*sample)); !schedule)
    return tl::unexpected(schedule.error());
  if (can_draw_swarm(frame, strategy)) return {};
  return tl::unexpected(
      std::string("no fault can be scheduled with these flags: try a longer --time-limit, or more nodes"));
}

tl::expected<CampaignSettings, std::string> campaign_of(const FuzzFlags& flags, const SearchStrategy& strategy) {
  CampaignSettings settings;
  SwarmFrame& frame = settings.frame;
  frame.target = flags.target;
  if (flags.workload.find(',') != std::string::npos) frame.workloads = comma_list(flags.workload);
  if (!frame.workloads.empty() && !flags.program.empty())
    return tl::unexpected(std::string("a search with --bin takes only one workload"));
  if (flags.workload != "all") frame.workload = frame.workloads.empty() ? flags.workload : frame.workloads.front();
  if (!flags.nemesis.empty() && flags.nemesis != "all") frame.nemeses = comma_list(flags.nemesis);
  frame.bug = flags.bug;
  frame.plugin_file = flags.plugin_file;
  if (!flags.mode.empty()) {
    const auto mode = parse_enum<Mode>("mode", flags.mode);
    if (!mode) return tl::unexpected(mode.error());
    frame.mode = *mode;
  }
  settings.runs = flags.runs.value_or(0);
  if (!flags.runs) settings.time = kDefaultSearchTime;
  settings.shrink_time = strategy.shrink_time();
  const auto take = [](const char* flag, const std::string& text, auto& into) -> Checked {
    if (text.empty()) return {};
    auto duration = parse_duration(text);
    if (!duration) return tl::unexpected(fmt::format("--{}: {}", flag, duration.error()));
    into = *duration;
    return {};
  };
  const Checked taken =
      first_error({take("time-limit", flags.time_limit, frame.time_limit), take("time", flags.time, settings.time),
                   take("shrink-time", flags.shrink_time, settings.shrink_time)});
  if (!taken) return tl::unexpected(taken.error());
  settings.jobs = flags.jobs > 0 ? flags.jobs : static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
  settings.first_seed = flags.seed;
  settings.first_only = settings.first_class_only = flags.first_only;
  for (const std::string& workload : frame.workloads) {
    SwarmFrame alone = frame;
    alone.workload = workload;
    if (auto fits = complete_frame(alone, flags, strategy); !fits) return tl::unexpected(fits.error());
  }
  if (auto completed = complete_frame(frame, flags, strategy); !completed) return tl::unexpected(completed.error());
  settings.independent = flags.independent;
  const auto from = parse_origin(flags.from);
  if (!from) return tl::unexpected("--from: " + defused(from.error()));
  settings.from = *from;
  return settings;
}

// Adds the flags that configure each seed's run. Flags that select the seeds or the output are added elsewhere.
void add_seed_flags(CLI::App& app, FuzzFlags& f) {
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  app.add_option("--target", f.target,
                 "the store to test: a target file or a name from harness list systems (default dynamo)")
      ->type_name("SYSTEM");
  app.add_option("--bin", f.program, "test this Maelstrom node: a program and its arguments")->type_name("PROGRAM");
  app.add_option("-w,--workload", f.workload,
                 "what the clients do, separated by commas; each seed uses one of them (see harness list workloads)")
      ->type_name("LIST")
      ->capture_default_str();
  add_nemesis_flag(app, "faults, separated by commas, or all; each seed uses some of them",
                   [&f](const std::string& list) { f.nemesis = list; })
      ->type_name("LIST")
      ->default_str("all");
  app.add_option("--mode", f.mode,
                 "for the built-in store, or carts with --bin: sloppy, strict or lin (default: random)")
      ->type_name("MODE");
  app.add_option("--bug", f.bug, "plant a bug in every node; see harness list bugs")->type_name("NAME");
  app.add_option("--plugin,--mend", f.plugin_file,
                 "for course exercises: a shared library that replaces one component of the built-in node, such as "
                 "read repair (see node/plugin/)")
      ->type_name("FILE");
  app.add_option("--time-limit", f.time_limit, "how long the workload runs in each seed (default: random)")
      ->type_name("TIME");
  app.add_option("--require-availability", f.require_availability,
                 "fraction of operations that must be answered in every run, 0 to 1 (default: none)")
      ->type_name("SHARE");
  app.add_flag("--independent", f.independent,
               "with a target file: no seed continues the run of an earlier one, so each depends only on its number");
  add_run_flags(app, f.of_runs, is_for_all_seeds);
  add_challenge_flags(app, f);
}

// Returns the flags of add_seed_flags() that have non-default values, as command-line arguments in a fixed order.
std::vector<std::string> seed_arguments(const FuzzFlags& flags) {
  std::vector<std::string> arguments;
  const FuzzFlags defaults;
  const auto add = [&](const char* flag, std::string FuzzFlags::*field) {
    if (flags.*field != defaults.*field) arguments.insert(arguments.end(), {flag, flags.*field});
  };
  if (flags.target != "dynamo") add("--target", &FuzzFlags::target);
  add("--bin", &FuzzFlags::program);
  add("--workload", &FuzzFlags::workload);
  if (flags.nemesis != "all" || !flags.of_test.empty()) add("--nemesis", &FuzzFlags::nemesis);
  add("--mode", &FuzzFlags::mode);
  add("--bug", &FuzzFlags::bug);
  add("--mend", &FuzzFlags::plugin_file);
  add("--time-limit", &FuzzFlags::time_limit);
  add("--require-availability", &FuzzFlags::require_availability);
  if (flags.independent) arguments.emplace_back("--independent");
  for (const auto& [flag, value] : flags.of_runs) {
    arguments.push_back("--" + flag);
    if (!value.empty()) arguments.push_back(value);
  }
  for (const auto& [flag, value] : flags.of_test) arguments.insert(arguments.end(), {"--" + flag, value});
  return arguments;
}

tl::expected<FuzzSetup, std::string> setup_of(const FuzzFlags& flags) {
  const std::string usual = flags.program.empty() ? "dynamo" : "maelstrom";
  auto system = make_system(flags.target.empty() ? usual : flags.target, node_program());
  if (!system) return tl::unexpected(system.error());
  auto strategy = search_strategy(**system);
  auto settings = campaign_of(flags, *strategy);
  if (!settings) return tl::unexpected(settings.error());
  return FuzzSetup{std::move(*system), std::move(strategy), std::move(*settings)};
}

void print_pace(Terminal& terminal, const Pace& pace) {
  if (const size_t sites = pace.crash_sites.size(); sites > 0) {
    terminal.print_line(fmt::format("  a first run showed {} {} of crash points; every second seed tries some", sites,
                                    sites == 1 ? "kind" : "kinds"));
  }
  if (pace.start + pace.election == Millis(0)) return;
  std::vector<std::string> parts;
  for (const auto& [what, time] :
       {std::pair("start", pace.start), {"elect a leader", pace.election}, {"recover", pace.recovery}}) {
    if (time > Millis(0)) parts.push_back(fmt::format("{} to {}", to_text(time), what));
  }
  terminal.print_line(fmt::format("  in a run without faults, the program took {}", fmt::join(parts, ", ")));
  if (pace.election == Millis(0) || pace.takeover.empty()) return;
  parts.clear();
  for (const auto& [type, is_sent] : pace.takeover) parts.push_back((is_sent ? "sends " : "gets ") + type);
  terminal.print_line(
      "  " + wrap(fmt::format("on taking over, a new leader {}", fmt::join(parts, ", ")), 4, terminal.width()));
}

void print_processor_times(Terminal& terminal, const CampaignState& state) {
  std::vector<std::pair<std::string, ProcessorTime>> times(state.processor_times.begin(), state.processor_times.end());
  std::ranges::stable_sort(times, std::greater(), [](const auto& each) { return each.second.used; });
  std::chrono::nanoseconds total{0};
  for (const auto& [account, time] : times) total += time.used;
  if (total.count() == 0) return;
  std::vector<std::string> parts;
  for (const auto& [account, time] : times) {
    const int64_t starts = (time.starts + state.seeds / 2) / state.seeds;
    parts.push_back(fmt::format("{} {} %{}", defused(account), (200 * time.used / total + 1) / 2,
                                starts > 1 ? fmt::format(" ({} starts)", starts) : ""));
  }
  terminal.print_line("  " + wrap(fmt::format("a seed took {} of processor time: {}", to_text(total / state.seeds),
                                              fmt::join(parts, ", ")),
                                  4, terminal.width()));
}

void print_speed(Terminal& terminal, const CampaignState& state, const CampaignSettings& settings) {
  const double seconds = std::chrono::duration<double>(state.search_time).count();
  const double speed = seconds > 0 ? std::chrono::duration<double>(state.virtual_time).count() / seconds : 0;
  terminal.print_line(fmt::format("  {} seed{} starting at {}, {} in {} with {} {}: {} × real time",
                                  with_commas(state.seeds), state.seeds == 1 ? "" : "s", settings.first_seed,
                                  simulated_time(state), to_text(state.search_time), settings.jobs,
                                  settings.jobs == 1 ? "process" : "processes",
                                  speed < 1 ? fmt::format("{:.2f}", speed) : with_commas(static_cast<int64_t>(speed))));
  if (state.continued_seeds > 0) {
    terminal.print_line(fmt::format("  {} of them went on from a rare call, log line or assertion of an earlier seed",
                                    with_commas(state.continued_seeds)));
  }
  print_processor_times(terminal, state);
}

void print_remarks(Terminal& terminal, const CampaignState& state, const CampaignSettings& settings,
                   const SearchStrategy& strategy) {
  for (const std::string& line : settings.known.lines) {
    const auto fits = [&line](const FoundClass& each) { return KnownFindings::matches(line, each.failure); };
    if (std::ranges::none_of(state.known, fits)) terminal.print_line("  known, but not seen  " + defused(line));
  }
  if (!state.difference.empty()) return;
  for (const FoundClass& found : state.found) {
    const std::vector<std::string> lines = strategy.remarks(found, settings);
    if (!lines.empty()) terminal.print_line(fmt::format("\n  {}", fmt::join(lines, "\n  ")));
  }
}

int fuzz_command(const FuzzFlags& flags) {
  auto setup = setup_of(flags);
  if (!setup) return complain(kBadArguments, setup.error());
  CampaignSettings& settings = setup->settings;
  const auto known = KnownFindings::read(flags.known);
  if (!known) return complain(kBadArguments, known.error());
  settings.known = *known;
  if (const std::string why = flags.junit.empty() ? "" : why_not_writable("--junit", flags.junit); !why.empty())
    return complain(kBadArguments, why);
  if (auto created = create_search_directory(flags.store, settings); !created)
    return complain(kBadArguments, created.error());
  const std::filesystem::path file = settings.directory / kSearchFileName;
  const SearchTask task{program_version(), seed_arguments(flags), settings.first_seed, settings.runs};
  CampaignState searched;  // as it was before shrinking, which is what the file holds
  settings.save = [&](const CampaignState& now) { return write_search_file(file, task, searched = now); };
  // Saves the result file before the first seed runs, so that `fuzz merge` finds the range of seeds in it even if the
  // search is killed at once.
  if (auto saved = settings.save({}); !saved) return complain(kBadArguments, "--store: " + saved.error());

  Signals signals;
  Terminal terminal(flags.json ? stderr : stdout);
  const SearchStrategy& strategy = *setup->strategy;
  if (const std::string warning = strategy.warning(); !warning.empty()) terminal.print_line(wrap(warning, 0));
  if (const std::string warning = unprotected_warning(*setup->system); !warning.empty()) terminal.print_line(warning);
  settings.frame.pace = strategy.pace(settings.frame);
  if (const auto run = settings_of_seed(settings.frame, strategy, settings.first_seed, settings.from); !run)
    return complain(kBadArguments, "--from: " + run.error());
  print_pace(terminal, settings.frame.pace);
  const CampaignState state = run_campaign(settings, strategy, progress_on(terminal));
  terminal.clear_status();

  if (state.seeds > 0 || state.error.empty()) print_speed(terminal, state, settings);
  print_findings(terminal, state, task.arguments);
  print_remarks(terminal, state, settings, strategy);
  const checkers::Verdict verdict = verdict_of_search(state, !state.interrupted && state.error.empty());
  if (auto saved = write_search_file(file, task, searched, std::string(checkers::to_string(verdict))); !saved)
    complain(0, saved.error());
  if (!write_junit(flags.junit, "fuzz", junit_cases(state, verdict, task.arguments))) return kHarnessFailed;
  if (!state.error.empty()) return complain(state.refused ? kBadArguments : kHarnessFailed, state.error);
  if (flags.json) print_results(to_value(state, settings.first_seed, verdict));
  if (!state.found.empty()) return checkers::exit_code(verdict);
  if (state.interrupted) {
    const uint64_t next = settings.first_seed + static_cast<uint64_t>(state.consecutive_seeds);
    terminal.print_line(
        fmt::format("  interrupted; no failure so far. To continue, search again with --seed {}", next));
  } else if (state.seeds == 0) {
    complain(checkers::exit_code(verdict), "unknown: no run finished in time; use a longer --time, or --runs 1");
  } else if (const std::string why = why_search_is_unknown(state); !why.empty()) {
    complain(checkers::exit_code(verdict), why);
  } else {
    terminal.print_line(all_clear(state));
  }
  return checkers::exit_code(verdict);
}

}  // namespace

tl::expected<FuzzSetup, std::string> fuzz_setup_of(const std::vector<std::string>& arguments) {
  FuzzFlags flags;
  CLI::App app;
  app.set_help_flag();
  add_seed_flags(app, flags);
  if (auto parsed = parse_arguments(app, arguments); !parsed) return tl::unexpected(parsed.error());
  return setup_of(flags);
}

tl::expected<void, std::string> create_search_directory(const std::string& store, CampaignSettings& settings) {
  const auto directory = create_other_directory(store, kSearchesFolder);
  if (!directory) return tl::unexpected("--store: " + directory.error());
  settings.directory = *directory;
  const SwarmFrame& frame = settings.frame;
  std::vector<Flag> own{{"bin", command_of(frame.program)}, {"target", frame.target}, {"mend", frame.plugin_file}};
  for (const auto& [name, value] : frame.flags) own.push_back({name, value});
  mark_as_own(*directory, own);
  return {};
}

void add_known_flag(CLI::App& app, std::string& file) {
  app.add_option(
         "--known", file,
         "a file with the names of known findings, one per line; they are counted, but do not change the exit code")
      ->type_name("FILE");
}

CarryOut with_own_flags_only(const CLI::App& app, CarryOut carry_out) {
  return [&app, carry_out = std::move(carry_out)] {
    for (const CLI::Option* option : app.get_parent()->get_options()) {
      if (option->count() > 0)
        return complain(kBadArguments,
                        fmt::format("{} must come after the word \"{}\"", option->get_name(), app.get_name()));
    }
    return carry_out();
  };
}

CarryOut add_fuzz(CLI::App& app) {
  auto flags = std::make_shared<FuzzFlags>();
  FuzzFlags& f = *flags;
  app.footer(R"(Examples
  harness fuzz --time 10m
      Search all workloads and faults of the built-in store for ten minutes.
  harness fuzz --workload cart --nemesis partition,kill --runs 1000 --seed 1
  harness fuzz --bug forget-hints --first-only
      Plant a bug, stop when it is found, and shrink the failing run.
  harness fuzz -w broadcast --bin ./node.py --node-count 5 --nemesis partition
      Test a Maelstrom node.
  harness fuzz --target ./mystore.toml --time 10m --jobs 4
      Test a real database on virtual time.

Each seed is one simulated run with a random cluster, load and set of faults.
Failures are grouped by checker and anomaly. One of each group is shrunk and
saved in a folder; harness serve lists them. To replay one, use
  harness run --sim --schedule FOLDER/schedule.txt
Without --sim, it is replayed on real processes.

To search on several machines, give each its own --seed and --runs, and combine
the results with harness fuzz merge.
)");
  add_seed_flags(app, f);
  app.add_option("--runs", f.runs, "number of seeds to run")->type_name("COUNT")->check(from_one_to(1'000'000'000));
  app.add_option("--time", f.time, "how long to search (default 1m)")->type_name("TIME");
  app.add_option("--jobs", f.jobs, "parallel runs (default: one per processor)")
      ->type_name("COUNT")
      ->check(CLI::Range(1, 256));
  app.add_option("--seed", f.seed, "the first seed")->type_name("NUMBER")->capture_default_str();
  app.add_option("--from", f.from,
                 "with a target file: the first seed replays another up to a fault, and goes on from there, as in "
                 "'12 @3.250s kill n1'; a search prints this flag where a finding needs it")
      ->type_name("ORIGIN");
  app.add_flag("--first-only", f.first_only, "stop at the first failing seed, and report only one of its violations");
  app.add_option("--shrink-time", f.shrink_time,
                 "time to shrink each kind of failure; 0s turns shrinking off (default 30s, or 3m with a target file)")
      ->type_name("TIME");
  app.add_option("--store", f.store, "the name of the results folder")->type_name("DIR")->capture_default_str();
  add_known_flag(app, f.known);
  add_junit_flag(app, f.junit);
  app.add_flag("--sim")->description("has no effect: a search is always simulated");
  app.add_flag("--json", f.json, "print the results as JSON; other output goes to stderr");
  CLI::App* reconcile = app.add_subcommand("reconcile", "test a CRDT or a merge function");
  CLI::App* placement =
      app.add_subcommand("placement", "test your own function that assigns keys to nodes, such as a hash ring");
  CLI::App* merge = app.add_subcommand("merge", "combine searches that ran on several machines");
  CLI::App* recheck = app.add_subcommand("recheck", "run old findings against a new build");
  const std::vector<std::pair<const CLI::App*, CarryOut>> subcommands = {
      {reconcile, add_reconcile != nullptr ? add_reconcile(*reconcile) : nullptr},
      {placement, add_placement(*placement)},
      {merge, add_fuzz_merge(*merge)},
      {recheck, add_fuzz_recheck(*recheck)}};
  return [flags, subcommands] {
    for (const auto& [subcommand, carry_out] : subcommands) {
      if (subcommand->parsed()) return carry_out();
    }
    return fuzz_command(*flags);
  };
}

}  // namespace harness
