// The command `harness fuzz placement`.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <sstream>

#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/cli/command.h"
#include "harness/cli/results.h"
#include "harness/report/terminal.h"
#include "harness/search/placement/placement.h"
#include "harness/session/run.h"

namespace harness {

namespace {

struct PlacementFlags {
  std::string program;  // the program to test, with its arguments
  PlacementSearch search;
  bool pure = false;
  std::string time_limit;
  bool json = false;
};

constexpr const char* kPlacementTimeIsUp = "the time is up";

// Wraps `placement` so that calls after the deadline fail.
Placement until(std::chrono::steady_clock::time_point deadline, Placement placement) {
  return [deadline, placement = std::move(placement)](const Names& members, const Names& keys) {
    return std::chrono::steady_clock::now() < deadline ? placement(members, keys)
                                                       : tl::unexpected<std::string>(kPlacementTimeIsUp);
  };
}

int placement_command(const PlacementFlags& flags) {
  const std::vector<std::string> argv = words_of(flags.program);
  if (argv.empty()) return complain(kBadArguments, "--program: it names no program");
  auto deadline = std::chrono::steady_clock::time_point::max();
  if (!flags.time_limit.empty()) {
    const auto time = parse_duration(flags.time_limit);
    if (!time || time->count() == 0) {
      return complain(kBadArguments, "--time-limit: " + (time ? "it must be more than 0" : time.error()));
    }
    deadline = std::chrono::steady_clock::now() + *time;
  }
  const auto program = make_program_placement(argv);
  if (!program) return complain(kBadArguments, "--program: " + program.error());
  const PlacementSearch& search = flags.search;
  std::string wrong;
  // Tries a small request first. If the program cannot answer at all, the error message then stays short.
  if (const auto tried = (*program)({"n1", "n2", "n3"}, {"cart:1"}); !tried) {
    wrong = tried.error();
  } else if (const auto other = flags.pure ? make_forgetful_placement(argv) : make_program_placement(argv); !other) {
    return complain(kHarnessFailed, "--program: " + other.error());
  } else {
    wrong = search_placement(until(deadline, *program), *other, search);
  }
  const bool late = wrong == kPlacementTimeIsUp;
  if (late) wrong.clear();
  Terminal terminal(flags.json ? stderr : stdout);
  if (late) {
    terminal.print_line(fmt::format(
        "  {} the time was up before all clusters were tried; none went wrong until then. Raise --time-limit",
        terminal.paint(Colour::kYellow, "?")));
  } else if (wrong.empty()) {
    terminal.print_line(
        fmt::format("  {} {} clusters of 3 to {} members, {} keys each: copies move only to new members",
                    terminal.paint(Colour::kGreen, "✓"), search.clusters, search.members, with_commas(search.keys)));
  } else {
    terminal.print_line(fmt::format("  {} {} goes wrong in this cluster", terminal.paint(Colour::kRed, "✗"), argv[0]));
    std::istringstream lines(wrong);
    for (std::string line; std::getline(lines, line);) terminal.print_line("      " + wrap(line, 8));
  }
  if (flags.json) {
    print_json(checkers::List{checkers::Map{{"clusters", search.clusters},
                                            {"members", search.members},
                                            {"keys", search.keys},
                                            {"out_of_time", late},
                                            {"wrong", wrong.empty() ? checkers::Value() : checkers::Value(wrong)}}});
  }
  return late ? 2 : wrong.empty() ? 0 : 1;
}

}  // namespace

CarryOut add_placement(CLI::App& app) {
  auto flags = std::make_shared<PlacementFlags>();
  PlacementSearch& search = flags->search;
  app.footer(R"(Examples
  harness fuzz placement --program ./homes.py
  harness fuzz placement --program ./homes.py --fullest 1.1 --keys 20000

Clusters grow from three members on, one by one, and the program is asked which
three of them keep each key. Every node must find the same three, and when a
node joins, almost all copies that move must move to it. The smallest cluster
that breaks a rule is printed. Writing such a program: docs/fuzzing.md
)");
  app.add_option("--program", flags->program, "a program that speaks JSON on its standard input and output")
      ->type_name("PROGRAM")
      ->required();
  app.add_option("--clusters", search.clusters, "clusters, each with its own names and keys")
      ->type_name("COUNT")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000));
  app.add_option("--members", search.members, "the size to which each cluster grows")
      ->type_name("COUNT")
      ->capture_default_str()
      ->check(CLI::Range(4, 200));
  app.add_option("--keys", search.keys, "keys of each cluster")
      ->type_name("COUNT")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000'000));
  app.add_option("--fullest", search.fullest, "the most fair shares that one member may keep (default: no limit)")
      ->type_name("SHARES")
      ->check(CLI::Range(1.0, 100.0));
  app.add_option("--seed", search.seed, "the seed of all random choices")->type_name("NUMBER")->capture_default_str();
  app.add_flag("--pure", flags->pure, "compare each cluster with a new process, which remembers no earlier one");
  app.add_option("--time-limit", flags->time_limit,
                 "begin no further cluster after this time, and exit 2 (default: none)")
      ->type_name("TIME");
  app.add_flag("--json", flags->json, "results on standard output, everything else on standard error");
  return [flags] { return placement_command(*flags); };
}

}  // namespace harness
