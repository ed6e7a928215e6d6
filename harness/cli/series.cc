#include "harness/cli/series.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <random>

#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/cli/flags.h"
#include "harness/report/story/subject.h"
#include "harness/report/text.h"
#include "harness/report/wording.h"
#include "harness/session/report_facts.h"
#include "harness/session/results/store.h"
#include "harness/session/results/stored_run.h"
#include "harness/session/run_error.h"

namespace harness {

using checkers::Value;

namespace {

struct EndedRun {
  uint64_t seed = 0;
  int exit_code = 0;
  Value results = {};  // as in results.json; null if there was no verdict
};

EndedRun run_here(const TypedFlags& flags, const Series& series, SteadyClock::time_point began) {
  std::string json;
  EndedRun run{.exit_code = run_command(flags, began, &json, series.typed_command)};
  run.results = checkers::parse_json(json).value_or(Value());
  return run;
}

EndedRun run_one_of_many(TypedFlags flags, const Series& series, uint64_t seed) {
  flags["seed"] = std::to_string(seed);
  const ChildResult run = run_command_in_child(flags, /*captured=*/false, series.typed_command);
  if (run.signal != 0) return {seed, complain(kHarnessFailed, fmt::format("a run ended with signal {}", run.signal))};
  if (!run.errors.empty()) return {seed, complain(kHarnessFailed, run.errors)};
  return {seed, run.exit_code, run.results};
}

checkers::TestInfo test_of(const EndedRun& run) { return test_record_of(run.results["run"]["directory"].string()); }

// Formats the run's seed and the checkers that gave the run's overall verdict: "seed 8 (cart, convergence)".
std::string seed_and_checkers(const EndedRun& run) {
  std::vector<std::string> names;
  for (const Value& result : run.results["results"].list()) {
    if (result["verdict"] == run.results["verdict"])
      names.push_back(shown_name(result["checker"].string(), test_of(run)));
  }
  return fmt::format("seed {}{}", run.seed, names.empty() ? "" : " (" + checkers::join(names) + ")");
}

bool is_valid_with_losses(const EndedRun& run) {
  return run.exit_code == 0 && !allowed_losses_in(run.results, {}).empty();
}

// Counts and lists the runs with this exit code: "2: seed 8 (cart); seed 11 (cart)". Empty if there are none.
std::string runs_with(const std::vector<EndedRun>& runs, int exit_code) {
  constexpr size_t kMostNamed = 10;
  std::vector<std::string> named;
  size_t count = 0;
  for (const EndedRun& run : runs) {
    if (run.exit_code == exit_code && count++ < kMostNamed) named.push_back(seed_and_checkers(run));
  }
  return count == 0 ? "" : fmt::format("{}: {}{}", count, checkers::join(named, "; "), count > kMostNamed ? "; …" : "");
}

// Returns the first run with the worst outcome. An error is worse than invalid, and invalid is worse than unknown.
const EndedRun& worst_of(const std::vector<EndedRun>& runs) {
  const auto severity = [](const EndedRun& run) { return run.exit_code == 1 ? 3 : run.exit_code; };
  return *std::max_element(runs.begin(), runs.end(),
                           [&](const auto& a, const auto& b) { return severity(a) < severity(b); });
}

void print_summary(Terminal& terminal, const std::vector<EndedRun>& runs, const Series& series) {
  const auto valid = std::count_if(runs.begin(), runs.end(), [](const EndedRun& run) { return run.exit_code == 0; });
  const auto lossy = std::count_if(runs.begin(), runs.end(), is_valid_with_losses);
  const Value worst = worst_of(runs).exit_code == 0 ? Value() : worst_of(runs).results["run"];
  const std::string& directory = worst["directory"].string();
  terminal.print_line("\n" + terminal.paint(Colour::kBold, fmt::format("{} of {} runs, from seed {}", runs.size(),
                                                                       series.count, runs.front().seed)));
  print_facts(
      terminal,
      {{"valid", fmt::format("{}{}", valid, lossy == 0 ? "" : fmt::format(", of which {} with allowed losses", lossy))},
       {"INVALID", runs_with(runs, 1)},
       {"unknown", runs_with(runs, 2)},
       {"error", runs_with(runs, kHarnessFailed)},
       {"report", directory.empty() ? "" : shown(std::filesystem::path(directory) / "report.html")},
       shrink_fact(directory, worst_of(runs).exit_code == 1),
       {"again", series.typed_command.empty() || worst.is_null()
                     ? worst["command"].string()
                     : fmt::format("{} --seed {}", series.typed_command, worst_of(runs).seed)}});
}

std::vector<JunitSuite> suites_of(const std::vector<EndedRun>& runs, const TypedFlags& flags) {
  std::vector<JunitSuite> suites;
  for (const EndedRun& run : runs) {
    // The suite's name does not contain the seed, so that a CI system can follow a test from one build to the next.
    std::string name = std::filesystem::path(run.results["run"]["directory"].string()).parent_path().filename();
    if (name.empty()) name = flags.contains("workload") ? flags.at("workload") : "run";
    if (!suites.empty()) name += fmt::format("-{}", suites.size() + 1);
    suites.push_back({name, run.results, test_of(run),
                      fmt::format("the run ended with exit code {}; see its output for the reason", run.exit_code)});
  }
  return suites;
}

std::expected<uint64_t, std::string> first_seed(const TypedFlags& flags) {
  if (!flags.contains("seed")) return std::random_device()() % 1'000'000;
  RunSettings settings;
  return read_flags({{"seed", flags.at("seed")}}, settings).transform([&settings] { return settings.cluster.seed; });
}

std::vector<EndedRun> run_all(const TypedFlags& flags, const Series& series, uint64_t seed) {
  const Signals signals;
  std::vector<EndedRun> runs;
  for (bool go_on = true; go_on; ++seed) {
    runs.push_back(run_one_of_many(flags, series, seed));
    const int code = runs.back().exit_code;
    const bool failed = code >= kBadArguments || (code != 0 && series.stop_at_failure);
    go_on = std::ssize(runs) < series.count && !failed && !Signals::interrupted();
  }
  return runs;
}

}  // namespace

Series take_series(TypedFlags& flags) {
  return {.count = std::stoi(take_flag(flags, "runs").value()), .junit = take_flag(flags, "junit").value_or("")};
}

int run_series(const TypedFlags& flags, const Series& series, SteadyClock::time_point began) {
  if (series.count > 1 && flags.contains("keep-running"))
    return complain(kBadArguments, "--keep-running cannot be combined with --runs");
  const auto seed = first_seed(flags);
  if (!seed) return complain(kBadArguments, seed.error());
  if (const std::string why = why_not_writable("--junit", series.junit); !series.junit.empty() && !why.empty())
    return complain(kBadArguments, why);

  const std::vector<EndedRun> runs =
      series.count == 1 ? std::vector{run_here(flags, series, began)} : run_all(flags, series, *seed);
  const int worst = worst_of(runs).exit_code;
  Terminal terminal(flags.contains("json") ? stderr : stdout);
  if (series.count > 1 && worst != kBadArguments) print_summary(terminal, runs, series);
  if (!series.junit.empty() && !write_junit(series.junit, suites_of(runs, flags))) return kHarnessFailed;
  const bool interrupted = worst == 0 && std::ssize(runs) < series.count;
  return interrupted ? kNoVerdict : worst;
}

bool write_junit(const std::string& file, const std::vector<JunitSuite>& suites) {
  if (file.empty()) return true;
  const auto written = write_file(file, junit_xml(suites));
  if (!written) complain(kHarnessFailed, "--junit: " + written.error());
  return written.has_value();
}

std::string why_not_writable(std::string_view flag, const std::string& file) {
  std::error_code ignored;
  const bool existed = std::filesystem::exists(std::filesystem::symlink_status(file, ignored));
  if (!std::ofstream(file, std::ios::app)) return errno_text(fmt::format("{}: cannot write {}", flag, file));
  if (!existed) std::filesystem::remove(file, ignored);
  return "";
}

}  // namespace harness
