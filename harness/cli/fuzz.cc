// harness fuzz.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <thread>

#include "checkers/verdict.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/print_schedule.h"
#include "harness/cli/results.h"
#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/session/run.h"
#include "harness/session/store.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/all.h"
#include "harness/systems/dynamo/settings.h"

namespace harness {

namespace {

struct FuzzFlags {
  std::string target = "dynamo";
  std::string program;  // with its arguments
  std::string workload = "all";
  std::string nemesis = "all";  // or a comma list
  std::string bug;
  std::string mend;
  std::string mode;
  std::string time_limit;
  std::string require_availability;
  std::optional<int64_t> runs;
  std::string time;
  int jobs = 0;  // 0: one for each processor
  uint64_t seed = 1;
  bool first_only = false;
  std::string shrink_time = "30s";
  std::string store = "store";
  bool json = false;
  TypedFlags of_runs;
};

// The flags of `harness run` that a search takes for all its seeds.
bool is_for_all_seeds(const RunFlag& flag) {
  constexpr std::string_view kOthers[] = {"model", "max-txn-length", "max-writes-per-key", "convergence-limit"};
  return (flag.group == kProgramFlags && flag.write != nullptr) ||
         std::find(std::begin(kOthers), std::end(kOthers), flag.name) != std::end(kOthers);
}

using Clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds kUsualTime{60'000};

tl::expected<CampaignSettings, std::string> campaign_of(const FuzzFlags& flags, const System& system) {
  CampaignSettings settings;
  SwarmFrame& frame = settings.frame;
  if (flags.workload != "all") frame.workload = flags.workload;
  if (flags.nemesis != "all") frame.nemeses = comma_list(flags.nemesis);
  frame.bug = flags.bug;
  frame.mend = flags.mend;
  frame.mode = flags.mode;
  const auto take = [](const char* flag, const std::string& text, Millis& into) -> tl::expected<void, std::string> {
    auto duration = parse_duration(text);
    if (!duration) return tl::unexpected(fmt::format("--{}: {}", flag, duration.error()));
    into = *duration;
    return {};
  };
  if (!flags.time_limit.empty()) {
    frame.time_limit = Millis(0);
    if (auto taken = take("time-limit", flags.time_limit, *frame.time_limit); !taken) {
      return tl::unexpected(taken.error());
    }
  }
  settings.runs = flags.runs.value_or(0);
  if (!flags.runs) settings.time = kUsualTime;
  if (!flags.time.empty()) {
    if (auto taken = take("time", flags.time, settings.time); !taken) return tl::unexpected(taken.error());
  }
  if (auto taken = take("shrink-time", flags.shrink_time, settings.shrink_time); !taken) {
    return tl::unexpected(taken.error());
  }
  settings.jobs = flags.jobs > 0 ? flags.jobs : static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
  settings.first_seed = flags.seed;
  settings.first_only = settings.most_telling = flags.first_only;

  // What is fixed must fit together; the rest is drawn so that it does.
  TypedFlags typed{{"sim", ""}, {"seed", "0"}};
  if (!flags.require_availability.empty()) typed["require-availability"] = flags.require_availability;
  if (!flags.program.empty()) typed["bin"] = flags.program;
  auto usual = settings_of(typed, system);
  if (!usual) return tl::unexpected(usual.error());
  RunSettings tried = std::move(*usual);
  frame.program = tried.cluster.program;
  frame.require_availability = tried.require_availability;
  if (!frame.program.empty() && frame.workload.empty()) {
    return tl::unexpected(std::string("--bin needs --workload NAME: what the program serves, as broadcast"));
  }
  if (!frame.program.empty() && !frame.mode.empty()) {
    return tl::unexpected(fmt::format("--mode {} has no effect on a program of your own", frame.mode));
  }
  if (!frame.workload.empty()) tried.workload = frame.workload;
  if (!frame.nemeses.empty()) tried.nemeses = frame.nemeses;
  provide_storage(tried);
  if (!frame.mode.empty()) tried.cluster.mode = frame.mode;
  if (frame.mode == "lin") tried.workload = frame.workload.empty() ? "register" : frame.workload;
  dynamo_of(tried.cluster).bug = frame.bug;
  dynamo_of(tried.cluster).mend = frame.mend;
  if (frame.time_limit) tried.time_limit = *frame.time_limit;
  frame.flags = flags.of_runs;
  if (auto read = read_flags(frame.flags, tried); !read) return tl::unexpected(read.error());
  if (auto valid = validate(tried, system); !valid) return tl::unexpected(valid.error());
  if (!frame.mode.empty() && frame.mode != "sloppy" && frame.mode != "strict" && frame.mode != "lin") {
    return tl::unexpected(fmt::format("--mode \"{}\": there are sloppy, strict, lin", frame.mode));
  }
  if (frame.mode == "lin") frame.workload = "register";
  tried.nemesis_interval = kShortestInterval;
  auto schedule = nemesis::draw_schedule(nemesis_settings(tried));
  if (!schedule) return tl::unexpected(schedule.error());
  return settings;
}

// One overprinted line on a terminal; in a pipe a plain one every few seconds.
class FuzzProgress {
 public:
  explicit FuzzProgress(Terminal& terminal) : terminal_(terminal) {}
  void show(const CampaignState& state, const FoundClass* shrinking) {
    const auto now = Clock::now();
    if (now < next_) return;
    next_ = now + (terminal_.interactive() ? std::chrono::milliseconds(100) : std::chrono::milliseconds(5'000));
    const std::string line = text(state, shrinking);
    if (terminal_.interactive()) {
      terminal_.print("\r\x1b[K" + terminal_.paint(Colour::kCyan, clip(line, terminal_.columns() - 1)));
      shown_ = true;
    } else {
      terminal_.print_line(line);
    }
  }
  void clear() {
    if (shown_) terminal_.print("\r\x1b[K");
    shown_ = false;
  }

 private:
  static std::string text(const CampaignState& state, const FoundClass* shrinking) {
    std::string line = fmt::format("  {} seeds  {:.1f} h simulated", with_commas(state.seeds),
                                   std::chrono::duration<double>(state.virtual_time).count() / 3600);
    for (const FoundClass& found : state.found) {
      line += fmt::format("  │ {} ×{}, seed {}", to_text(found.failure), with_commas(found.seeds), found.first_seed);
    }
    if (shrinking != nullptr) line += fmt::format("  │ shrinking {}", to_text(shrinking->failure));
    return line;
  }

  Terminal& terminal_;
  Clock::time_point next_{};
  bool shown_ = false;
};

// Finds it again, and shrinks it.
std::string search_again(const FuzzFlags& flags, uint64_t seed) {
  std::string command = program_name() + " fuzz";
  const FuzzFlags usual;
  const auto add = [&command](const char* flag, const std::string& value, const std::string& unless) {
    if (value != unless) command += fmt::format(" --{} {}", flag, value);
  };
  add("target", flags.target, usual.target);
  add("bin", flags.program.empty() ? "" : shell_quoted(flags.program), usual.program);
  add("workload", flags.workload, usual.workload);
  add("nemesis", flags.nemesis, usual.nemesis);
  add("mode", flags.mode, usual.mode);
  add("bug", flags.bug, usual.bug);
  add("mend", flags.mend, usual.mend);
  add("time-limit", flags.time_limit, usual.time_limit);
  add("require-availability", flags.require_availability, usual.require_availability);
  for (const auto& [flag, value] : flags.of_runs)
    command += " --" + flag + (value.empty() ? "" : " " + shell_quoted(value));
  return command + fmt::format(" --seed {} --runs 1", seed);
}

void print_class(Terminal& terminal, const FoundClass& found, const CampaignState& state, const FuzzFlags& flags) {
  terminal.print_line("");
  terminal.print_line("  " + terminal.paint(Colour::kRed, "✗ " + to_text(found.failure)) +
                      fmt::format("   {} of {} seeds, the first is {}", with_commas(found.seeds),
                                  with_commas(state.seeds), found.first_seed));
  if (found.smallest) {
    terminal.print_line(fmt::format("    {} lines shrunk to {} in {} runs, {}", found.smallest->lines_before,
                                    found.smallest->lines_after, found.smallest->runs, to_text(found.smallest->time)));
    if (found.smallest->unfinished && !found.folder.empty()) {
      terminal.print_line(
          fmt::format("    the time was up; smaller  {} shrink {} --time 5m", program_name(), shown(found.folder)));
    }
    print_schedule(terminal, found.smallest->schedule);
    if (!found.folder.empty()) {
      terminal.print_line(
          fmt::format("    again  {} run --sim --schedule {}", program_name(), shown(found.folder / "schedule.txt")));
    }
  } else if (!state.difference.empty()) {
    terminal.print_line("    not shrunk: the program is not repeatable");
  } else if (!found.problem.empty()) {
    terminal.print_line("    not shrunk: " + found.problem);
  } else {
    terminal.print_line("    not shrunk; again, and small  " + search_again(flags, found.first_seed));
  }
}

checkers::Value to_value(const FoundClass& found) {
  checkers::Value value;
  value.set("checker", found.failure.checker);
  value.set("anomaly", found.failure.anomaly);
  value.set("seeds", found.seeds);
  value.set("first_seed", std::to_string(found.first_seed));
  value.set("found_after", found.found_after);
  if (found.smallest) value.set("smallest", to_value(*found.smallest));
  if (!found.folder.empty()) value.set("folder", found.folder.string());
  if (!found.problem.empty()) value.set("problem", found.problem);
  return value;
}

checkers::Value to_value(const CampaignState& state, uint64_t first_seed, checkers::Verdict verdict) {
  checkers::Value value;
  value.set("verdict", checkers::to_string(verdict));
  value.set("seeds", state.seeds);
  value.set("first_seed", std::to_string(first_seed));
  value.set("failed_seeds", state.failed_seeds);
  value.set("unknown_seeds", state.unknown_seeds);
  value.set("seconds", std::chrono::duration<double>(state.search_time).count());
  value.set("simulated_seconds", std::chrono::duration<double>(state.virtual_time).count());
  checkers::List found;
  for (const FoundClass& each : state.found) found.push_back(to_value(each));
  value.set("found", std::move(found));
  if (!state.difference.empty()) value.set("not_repeatable", state.difference);
  return value;
}

int fuzz_command(const FuzzFlags& flags) {
  auto system = make_system(flags.target, node_program());
  if (!system) return complain(kBadArguments, system.error());
  auto settings = campaign_of(flags, **system);
  if (!settings) return complain(kBadArguments, settings.error());
  auto directory = create_run_directory(flags.store, "fuzz", std::chrono::system_clock::now());
  if (!directory) return complain(kBadArguments, "--store: " + directory.error());
  settings->directory = *directory;

  Signals signals;
  Terminal terminal(flags.json ? stderr : stdout);
  FuzzProgress progress(terminal);
  const CampaignState state =
      run_campaign(*settings, **system,
                   [&](const CampaignState& now, const FoundClass* shrinking) { progress.show(now, shrinking); });
  progress.clear();

  const double seconds = std::chrono::duration<double>(state.search_time).count();
  const double simulated = std::chrono::duration<double>(state.virtual_time).count();
  terminal.print_line(fmt::format("  {} seeds from {} on, {:.1f} h simulated in {} by {} {}: {} × real time",
                                  with_commas(state.seeds), settings->first_seed, simulated / 3600,
                                  to_text(state.search_time), settings->jobs,
                                  settings->jobs == 1 ? "process" : "processes",
                                  with_commas(static_cast<int64_t>(seconds > 0 ? simulated / seconds : 0))));
  if (state.unknown_seeds > 0)
    terminal.print_line(
        fmt::format("  {} of them without evidence for some promise", with_commas(state.unknown_seeds)));
  for (const FoundClass& found : state.found) print_class(terminal, found, state, flags);
  if (!state.difference.empty()) {
    terminal.print_line("");
    terminal.print_line(
        "  " + terminal.paint(Colour::kYellow, "not repeatable") + "  " +
        wrap(fmt::format("{}. So no failure can be replayed or shrunk. {}", state.difference, kHowToRepeat), 18));
  }
  if (!state.error.empty()) return complain(kHarnessFailed, state.error);
  const bool no_evidence = state.seeds > 0 && state.unknown_seeds >= state.seeds;
  const bool too_early = state.interrupted || state.seeds == 0 || no_evidence;
  const checkers::Verdict verdict = !state.found.empty() ? checkers::Verdict::kInvalid
                                    : too_early          ? checkers::Verdict::kUnknown
                                                         : checkers::Verdict::kValid;
  if (flags.json) print_json(to_value(state, settings->first_seed, verdict));
  if (no_evidence) {
    return complain(checkers::exit_code(verdict),
                    "unknown: no seed had evidence for every promise; " + state.why_unknown);
  }
  if (state.found.empty())
    terminal.print_line(state.interrupted ? "  interrupted; no failure until then" : "  no failure");
  return checkers::exit_code(verdict);
}

}  // namespace

CarryOut add_fuzz(CLI::App& app) {
  auto flags = std::make_shared<FuzzFlags>();
  FuzzFlags& f = *flags;
  app.footer(R"(Examples
  harness fuzz --time 10m                            every workload, every nemesis, one process a processor
  harness matrix                                     every mode under every fault: what each costs
  harness fuzz --workload cart --nemesis partition,kill --runs 1000
  harness fuzz --bug forget-hints --first-only       how soon is a planted bug found, and how small does it get?
  harness fuzz --target maelstrom --bin ./node.py --workload broadcast
                                                     a program of your own that speaks Maelstrom's protocol

Each seed is a cluster, a load and a selection of faults of its own, run in the simulated world. Failures are grouped by
checker and anomaly; one of each is shrunk and kept in a folder: schedule.txt runs again with
  harness run --sim --schedule FOLDER/schedule.txt
and, without --sim, against real processes.
)");
  app.add_option("--target", f.target, "dynamo, or maelstrom: a program that speaks its protocol")
      ->type_name("SYSTEM")
      ->capture_default_str();
  app.add_option("--bin", f.program, "with --target maelstrom: the node's program and its arguments")
      ->type_name("PROGRAM");
  app.add_option("--workload", f.workload, "cart, counter, register, set or all")
      ->type_name("NAME")
      ->capture_default_str();
  app.add_option("--nemesis", f.nemesis, "faults, a comma list, or all; each seed has some of them")
      ->type_name("LIST")
      ->capture_default_str();
  app.add_option("--mode", f.mode, "sloppy, strict or lin (default: drawn)")->type_name("MODE");
  app.add_option("--bug", f.bug, "plant a bug in every node; see harness list bugs")->type_name("NAME");
  app.add_option("--mend", f.mend, "a library that stands in for a part of every node, as in the course (node/mend/)")
      ->type_name("FILE");
  app.add_option("--time-limit", f.time_limit, "length of each main phase (default: drawn)")->type_name("TIME");
  app.add_option("--require-availability", f.require_availability,
                 "least share of operations that must be answered in every run, 0 to 1 (default: none)")
      ->type_name("SHARE");
  app.add_option("--runs", f.runs, "number of seeds to try")->type_name("COUNT")->check(CLI::PositiveNumber);
  app.add_option("--time", f.time, "how long to search (default 1m)")->type_name("TIME");
  app.add_option("--jobs", f.jobs, "processes (default: one for each processor)")
      ->type_name("COUNT")
      ->check(CLI::Range(1, 256));
  app.add_option("--seed", f.seed, "the first seed")->type_name("NUMBER")->capture_default_str();
  app.add_flag("--first-only", f.first_only, "stop at the first failure, and show what says most of it");
  app.add_option("--shrink-time", f.shrink_time, "for shrinking each class of failures; 0s: do not shrink")
      ->type_name("TIME")
      ->capture_default_str();
  app.add_option("--store", f.store, "folder for what is found")->type_name("DIR")->capture_default_str();
  app.add_flag("--json", f.json, "results on standard output, everything else on standard error");
  add_run_flags(app, f.of_runs, is_for_all_seeds);
  CLI::App* reconcile = app.add_subcommand("reconcile", "search for histories that a reconciler merges wrongly");
  CLI::App* placement = app.add_subcommand("placement", "search for clusters in which a program misplaces keys");
  return [flags, reconcile, merge = add_reconcile(*reconcile), placement, place = add_placement(*placement)] {
    return reconcile->parsed() ? merge() : placement->parsed() ? place() : fuzz_command(*flags);
  };
}

}  // namespace harness
