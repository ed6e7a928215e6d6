// The command `harness fuzz`.
#include "harness/cli/fuzz.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <thread>
#include <utility>

#include "checkers/verdict.h"
#include "harness/base/checks.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/fuzz_report.h"
#include "harness/cli/own_run.h"
#include "harness/cli/results.h"
#include "harness/cli/series.h"
#include "harness/cli/spellings.h"
#include "harness/cli/test.h"
#include "harness/report/advice.h"
#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/search/fuzz/episodes.h"
#include "harness/search/fuzz/search_file.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/session/protection.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"
#include "harness/session/results/stored_run.h"
#include "harness/session/run.h"
#include "harness/settings/run_flags.h"
#include "harness/settings/subjects.h"

namespace harness {

namespace {

constexpr std::chrono::milliseconds kDefaultSearchTime{60'000};

Checked take_duration(TypedFlags& flags, const char* name, auto& into) {
  const std::string text = take_flag(flags, name).value_or("");
  if (text.empty()) return {};
  const auto duration = parse_duration(text);
  if (!duration) return std::unexpected(fmt::format("--{}: {}", name, duration.error()));
  into = *duration;
  return {};
}

// Returns the name of a flag that sets a limit, or "".
std::string limit_in(const TypedFlags& flags) {
  const auto last =
      std::find_if(flags.rbegin(), flags.rend(), [](const auto& flag) { return flag.first.starts_with("require-"); });
  return last == flags.rend() ? "" : last->first;
}

// With --bin, flags mean what they mean to `harness test`. What they leave open is still chosen at random.
Checked follow_test(SwarmFrame& frame, std::vector<std::string>& notes) {
  TypedFlags& flags = frame.flags;
  TypedFlags typed = flags;
  typed["workload"] = frame.workload;
  typed["nemesis"] = "pause";  // --nemesis-interval is translated only beside a nemesis
  if (frame.time_limit) typed["time-limit"] = to_flag(*frame.time_limit);
  const auto test = test_as_run(typed);
  if (!test) return std::unexpected(test.error());
  const TypedFlags& run = test->flags;
  const auto adopt = [&](const char* name) { return run.contains(name) && flags.emplace(name, run.at(name)).second; };
  for (const auto& [flag, why] : test->ignored) {
    flags.erase(flag);
    notes.push_back(why);
  }
  if (adopt("no-load")) flags.erase("rate");
  if (take_flag(flags, "nemesis-interval") && adopt("nemesis-interval") && !frame.time_limit && adopt("time-limit")) {
    notes.push_back(
        fmt::format("with --nemesis-interval, each run lasts {} unless --time-limit is given", run.at("time-limit")));
  }
  const bool has_nodes = take_flag(flags, "nodes").has_value();
  if (has_nodes) {
    for (const char* rule : {"nodes", "as-maelstrom", "first-node", "topology", "request-timeout", "convergence-limit"})
      adopt(rule);
    notes.emplace_back("--nodes also selects the names, topology, timeouts and rules of harness test");
    if (flags["nodes"] == "1" && std::erase(frame.nemeses, "partition") > 0) {
      if (frame.nemeses.empty()) frame.nemeses = {"none"};
      notes.emplace_back(kNoPartitionOfOne);
    }
  }
  // The limits of a challenge hold for its own network only.
  const std::string limit = limit_in(flags);
  if (!limit.empty() && (has_nodes || limit != "require-availability") && adopt("sim-latency"))
    notes.push_back(fmt::format("with --{}, the network has the latencies of harness test, and no random ones", limit));
  return {};
}

// Checks that all of `frame` fits together. Otherwise draw_swarm(), which picks random settings until they are valid,
// would loop forever.
Checked check_frame(const SwarmFrame& frame, const SearchStrategy& strategy) {
  if (!frame.workloads.empty() || !frame.beside_all.empty()) {
    for (const std::string& workload : frame.workloads.empty() ? std::vector{frame.workload} : frame.workloads) {
      SwarmFrame part = frame;
      part.workload = workload;
      part.workloads = part.beside_all = {};
      if (auto fits = check_frame(part, strategy); !fits) return fits;
      part.nemeses = frame.beside_all;
      if (auto fits = part.nemeses.empty() ? Checked() : check_frame(part, strategy); !fits) return fits;
    }
    return {};
  }
  auto sample = strategy.sample(frame, {{"sim", ""}, {"seed", "0"}, {"bin", command_of(frame.program)}});
  if (!sample) return std::unexpected(sample.error());
  sample->cluster.spares = spares_needed(*sample);
  if (auto valid = validate(*sample, strategy.system()); !valid) return valid;
  if (auto obeyed = check_typed_flags(frame.flags, *sample, strategy.system()); !obeyed) return obeyed;
  sample->nemesis_interval = kShortestInterval;
  if (auto schedule = nemesis::draw_schedule(nemesis_settings(*sample)); !schedule)
    return std::unexpected(schedule.error());
  if (can_draw_swarm(frame, strategy)) return {};
  return std::unexpected(
      std::string("no fault can be scheduled with these flags: try a longer --time-limit, or more nodes"));
}

std::expected<SwarmFrame, std::string> frame_of(TypedFlags flags, std::vector<std::string>& notes) {
  SwarmFrame frame;
  const auto take = [&flags](const char* name) { return take_flag(flags, name).value_or(""); };
  frame.target = take("target");
  frame.program = words_of(take("bin"));
  frame.bug = take("bug");
  frame.plugin_file = take("mend");
  frame.workload = take("workload");
  if (frame.workload.find(',') != std::string::npos) frame.workloads = comma_list(frame.workload);
  if (!frame.workloads.empty()) frame.workload = frame.workloads.front();
  frame.nemeses = comma_list(take("nemesis"));
  if (std::ranges::count(frame.nemeses, "none") == 0 && std::erase(frame.nemeses, "all") > 0)
    frame.beside_all = std::exchange(frame.nemeses, {});
  if (const std::string name = take("mode"); !name.empty()) {
    const auto mode = parse_enum<Mode>("mode", name);
    if (!mode) return std::unexpected(mode.error());
    frame.mode = *mode;
    if (*mode == Mode::kLin && frame.workload.empty() && frame.program.empty()) frame.workload = "register";
  }
  if (auto taken = take_duration(flags, "time-limit", frame.time_limit); !taken) return std::unexpected(taken.error());
  if (take_flag(flags, "tour")) frame.has_tours = true;
  if (take_flag(flags, "no-tour")) {
    if (frame.has_tours) return std::unexpected(std::string("--tour and --no-tour exclude each other"));
    frame.has_tours = false;
  }
  frame.flags = std::move(flags);
  if (frame.program.empty()) return frame;
  if (!frame.workloads.empty()) return std::unexpected(std::string("a search with --bin takes only one workload"));
  return follow_test(frame, notes).transform([&frame] { return frame; });
}

// `typed` has the flags of kOfSeeds.
std::expected<FuzzSetup, std::string> setup_of(TypedFlags typed) {
  FuzzSetup setup;
  for (const char* name : {"target", "bin", "workload", "nemesis", "mode", "bug", "mend", "time-limit"}) {
    if (typed.contains(name) && typed.at(name).empty()) typed.erase(name);
  }
  auto system = system_of(typed);
  if (!system) return std::unexpected(system.error());
  setup.system = std::move(*system);
  setup.strategy = search_strategy(*setup.system);

  // No node is available or fast while it is paused, so a limit would fail under faults that the user has not chosen.
  const std::string limit = typed.contains("bin") ? limit_in(typed) : "";
  if (!limit.empty() && typed.emplace("nemesis", "none").second) {
    setup.notes.push_back(fmt::format(
        "with --{}, no faults are injected unless you name them: add --nemesis partition, or --nemesis all", limit));
  }
  // Searches can be merged if their arguments are equal, so defaults are left out.
  std::erase_if(typed, [&limit](const auto& flag) {
    return flag.second == "all" && (flag.first == "workload" || (flag.first == "nemesis" && limit.empty()));
  });
  if (!typed.contains("bin") && typed.contains("target") && typed.at("target") == "dynamo") typed.erase("target");
  setup.arguments = arguments_of(kOfSeeds, typed);

  setup.settings.independent = take_flag(typed, "independent").has_value();
  setup.settings.shrink_time = setup.strategy->shrink_time();
  auto frame = frame_of(std::move(typed), setup.notes);
  if (!frame) return std::unexpected(frame.error());
  if (auto fits = check_frame(*frame, *setup.strategy); !fits) return std::unexpected(fits.error());
  setup.settings.frame = std::move(*frame);
  return setup;
}

// `flags` has those of kOfSearch, with their defaults.
Checked read_search_flags(TypedFlags flags, CampaignSettings& settings) {
  const auto count = [&flags](const char* name) { return std::stoi(take_flag(flags, name).value_or("0")); };
  settings.runs = count("runs");
  if (settings.runs == 0) settings.time = kDefaultSearchTime;
  settings.jobs = count("jobs");
  if (settings.jobs == 0) settings.jobs = static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
  settings.first_only = settings.first_class_only = flags.contains("first-only");
  const auto from = parse_origin(flags["from"]);
  if (!from) return std::unexpected("--from: " + defused(from.error()));
  settings.from = *from;
  const auto known = KnownFindings::read(flags["known"]);
  if (!known) return std::unexpected(known.error());
  settings.known = *known;
  RunSettings first;
  const Checked read = read_flags({{"seed", flags["seed"]}}, first);
  settings.first_seed = first.cluster.seed;
  return first_error(
      {read, take_duration(flags, "time", settings.time), take_duration(flags, "shrink-time", settings.shrink_time)});
}

// What the flags leave open is taken from the settings that the first seeds will have.
void print_plan(Terminal& terminal, const FuzzSetup& setup) {
  constexpr int64_t kMaxSeeds = 200;
  const CampaignSettings& settings = setup.settings;
  const SwarmFrame& frame = settings.frame;
  std::set<std::string> workloads(frame.workloads.begin(), frame.workloads.end());
  std::set<std::string> nemeses(frame.nemeses.begin(), frame.nemeses.end());
  const bool is_open = frame.workload.empty() || frame.nemeses.empty();
  if (!frame.workload.empty()) workloads.insert(frame.workload);
  nemeses.insert(frame.beside_all.begin(), frame.beside_all.end());
  const int64_t seeds = !is_open ? 0 : settings.runs == 0 ? kMaxSeeds : std::min(settings.runs, kMaxSeeds);
  for (int64_t i = 0; i < seeds && !Signals::interrupted(); ++i) {
    const RunSettings run = draw_swarm(frame, *setup.strategy, settings.first_seed + static_cast<uint64_t>(i));
    workloads.insert(run.workload);
    nemeses.merge(nemeses_of(run));
  }
  if (nemeses.size() > 1) nemeses.erase("none");
  print_facts(terminal, {{"workloads", fmt::format("{}", fmt::join(workloads, ", "))},
                         {"faults", fmt::format("{}", fmt::join(nemeses, ", "))}});
  for (const std::string& what : setup.strategy->left_out(frame))
    print_facts(terminal, {{"not tested", for_this_command(what)}});
  for (const std::string& note : setup.notes) print_facts(terminal, {{"note", note}});
  const bool could_have_episodes = setup.strategy->learns() || frame.pace.election > Millis(0);
  if (const std::string flag = flag_against_episodes(frame); could_have_episodes && !flag.empty()) {
    print_facts(terminal,
                {{"note", fmt::format("with --{}, faults come as in harness run, and not in aimed episodes", flag)}});
  }
}

void print_tours(Terminal& terminal, const Pace& pace) {
  std::map<std::vector<std::string>, std::vector<std::string>> workloads;  // by tour
  for (const auto& [workload, nodes] : pace.tours) workloads[nodes].push_back(workload);
  for (const auto& [nodes, names] : workloads) {
    const std::string under = workloads.size() > 1 ? fmt::format("under {}, ", fmt::join(names, ", ")) : "";
    const std::string text =
        nodes.empty() ? "a new cluster accepted no write while any one node was cut off, so seeds have no tour"
                      : fmt::format("a new cluster works without any one of {}, so seeds end with a tour of these",
                                    fmt::join(nodes, ", "));
    terminal.print_line("  " + wrap(under + text, 4, terminal.width()));
  }
}

void print_pace(Terminal& terminal, const SwarmFrame& frame) {
  const Pace& pace = frame.pace;
  if (const size_t sites = pace.crash_sites.size(); sites > 0) {
    terminal.print_line(fmt::format("  a first run showed {} {} of crash points, which the seeds try in turn", sites,
                                    sites == 1 ? "kind" : "kinds"));
  }
  if (pace.clients > 0) {
    terminal.print_line(fmt::format(
        "  by what they cost in a first run, an episode gets about {} operations from {} clients", pace.operations,
        frame.flags.contains("concurrency") ? frame.flags.at("concurrency") : std::to_string(pace.clients)));
  }
  if (pace.starts_formed)
    terminal.print_line("  the first start is slow, so most seeds begin from the data folders of a formed cluster");
  print_tours(terminal, pace);
  if (pace.alone) terminal.print_line("  the store also works with one node, so some seeds crash such a node");
  for (const auto& [wrapper, program] : pace.wrappers) {
    print_facts(terminal,
                {{"note", defused(fmt::format("{} is a wrapper, which makes each of its starts slower. Name {} in the "
                                              "target file, or put its folder first on the PATH",
                                              wrapper, program))}});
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
  terminal.print_line(fmt::format(
      "  {} starting at {}, {} in {} with {} {}: {} × real time", seeds_in_words(state.seeds), settings.first_seed,
      simulated_time(state), to_text(state.search_time), settings.jobs, settings.jobs == 1 ? "process" : "processes",
      speed < 1 ? fmt::format("{:.2f}", speed) : with_commas(static_cast<int64_t>(speed))));
  if (state.continued_seeds > 0) {
    terminal.print_line(
        fmt::format("  {} of them repeated an earlier seed, with a fault at a new crash point or assertion",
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
  if (!state.difference.empty() || state.interrupted) return;
  for (const FoundClass& found : state.found) {
    const std::vector<std::string> lines = strategy.remarks(found.failure, settings.frame);
    if (!lines.empty()) terminal.print_line(fmt::format("\n  {}", fmt::join(lines, "\n  ")));
  }
}

int fuzz_command(const TypedFlags& of_seeds, TypedFlags of_search) {
  auto setup = setup_of(of_seeds);
  if (!setup) return refuse_flags(setup.error());
  CampaignSettings& settings = setup->settings;
  if (auto read = read_search_flags(of_search, settings); !read) return complain(kBadArguments, read.error());
  const bool json = of_search.contains("json");
  const std::string junit = of_search["junit"];
  if (const std::string why = junit.empty() ? "" : why_not_writable("--junit", junit); !why.empty())
    return complain(kBadArguments, why);
  if (auto created = create_search_directory(of_search["store"], settings); !created)
    return complain(kBadArguments, created.error());
  const std::filesystem::path file = settings.directory / kSearchFileName;
  const SearchTask task{program_version(), setup->arguments, settings.first_seed, settings.runs};
  CampaignState searched;  // as it was before shrinking, which is what the file holds
  settings.save = [&](const CampaignState& now) { return write_search_file(file, task, searched = now); };
  // Saves the result file before the first seed runs, so that `fuzz merge` finds the range of seeds in it even if the
  // search is killed at once.
  if (auto saved = settings.save({}); !saved) return complain(kBadArguments, "--store: " + saved.error());

  Signals signals;
  Terminal terminal(json ? stderr : stdout);
  const SearchStrategy& strategy = *setup->strategy;
  if (const std::string warning = strategy.warning(); !warning.empty()) terminal.print_line(wrap(warning, 0));
  settings.frame.pace = strategy.pace(settings.frame);
  if (const auto run = settings_of_seed(settings.frame, strategy, settings.first_seed, settings.from); !run)
    return complain(kBadArguments, "--from: " + run.error());
  print_plan(terminal, *setup);
  print_pace(terminal, settings.frame);
  const CampaignState state = run_campaign(settings, strategy, progress_on(terminal));
  terminal.clear_status();

  if (state.seeds > 0 || state.error.empty()) print_speed(terminal, state, settings);
  print_findings(terminal, state, task.arguments);
  print_remarks(terminal, state, settings, strategy);
  print_given_up(terminal, settings.known.lines);
  const checkers::Verdict verdict = verdict_of_search(state, !state.interrupted && state.error.empty());
  if (auto saved = write_search_file(file, task, searched, std::string(checkers::to_string(verdict))); !saved)
    complain(0, saved.error());
  if (!write_junit(junit, {{.name = "fuzz", .results = {}, .cases = junit_cases(state, verdict, task.arguments)}}))
    return kHarnessFailed;
  if (!state.error.empty())
    return complain(state.refused ? kBadArguments : kHarnessFailed, for_this_command(state.error));
  if (json) print_results(to_value(state, settings.first_seed, verdict));
  if (state.interrupted && state.found.empty()) {
    terminal.print_line(fmt::format("  to continue, search again with --seed {}",
                                    settings.first_seed + static_cast<uint64_t>(state.consecutive_seeds)));
  }
  terminal.print_line(last_line_of_search(state, verdict));
  if (state.interrupted || !state.found.empty()) return checkers::exit_code(verdict);
  const std::string why = state.seeds == 0 ? "unknown: no run finished in time; use a longer --time, or --runs 1"
                                           : why_search_is_unknown(state);
  return why.empty() ? checkers::exit_code(verdict) : complain(checkers::exit_code(verdict), why);
}

}  // namespace

std::expected<FuzzSetup, std::string> fuzz_setup_of(const std::vector<std::string>& arguments) {
  TypedFlags flags;
  CLI::App app;
  app.set_help_flag();
  add_flags(app, kOfSeeds, flags);
  if (auto parsed = parse_arguments(app, in_own_spelling(app, arguments)); !parsed)
    return std::unexpected(parsed.error());
  return setup_of(flags);
}

std::expected<void, std::string> create_search_directory(const std::string& store, CampaignSettings& settings) {
  const auto directory = create_other_directory(store, kSearchesFolder);
  if (!directory) return std::unexpected("--store: " + directory.error());
  settings.directory = *directory;
  const SwarmFrame& frame = settings.frame;
  std::vector<Flag> own{{"bin", command_of(frame.program)}, {"target", frame.target}, {"mend", frame.plugin_file}};
  for (const auto& [name, value] : frame.flags) own.push_back({name, value});
  mark_as_own(*directory, own);
  return {};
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
  auto of_seeds = std::make_shared<TypedFlags>(), of_search = std::make_shared<TypedFlags>();
  app.footer(R"(Examples
  harness fuzz --time 10m
      Search all workloads and faults of the built-in store for ten minutes.
  harness fuzz --workload cart --nemesis partition,kill --runs 1000 --seed 1
  harness fuzz --bug forget-hints --first-only
      Plant a bug, stop when it is found, and shrink the failing run.
  harness fuzz -w broadcast --bin ./node.py --nodes 5 --nemesis partition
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
  add_flags(app, kOfSeeds, *of_seeds);
  add_flags(app, kOfSearch, *of_search);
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
  return [of_seeds, of_search, subcommands] {
    for (const auto& [subcommand, carry_out] : subcommands) {
      if (subcommand->parsed()) return carry_out();
    }
    return fuzz_command(*of_seeds, with_defaults(kOfSearch, *of_search));
  };
}

}  // namespace harness
