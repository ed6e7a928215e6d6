// The command `harness fuzz placement`.
#include <fmt/format.h>

#include <sstream>

#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/cli/command.h"
#include "harness/cli/options.h"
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
  SteadyClock::time_point deadline;
  bool json = false;
};

constexpr const char* kPlacementTimeIsUp = "the time is up";

// Wraps `placement` so that calls after the deadline fail.
Placement until(std::chrono::steady_clock::time_point deadline, Placement placement) {
  return [deadline, placement = std::move(placement)](const Names& members, const Names& keys) {
    return std::chrono::steady_clock::now() < deadline ? placement(members, keys)
                                                       : std::unexpected<std::string>(kPlacementTimeIsUp);
  };
}

int placement_command(const PlacementFlags& flags) {
  const std::vector<std::string> argv = words_of(flags.program);
  if (argv.empty()) return complain(kBadArguments, "--program is empty");
  const auto program = make_program_placement(argv);
  if (!program) return complain(kBadArguments, "--program: " + program.error());
  const PlacementSearch& search = flags.search;
  std::string wrong;
  PlacementFailure failure;
  // Tries a small request first. If the program cannot answer at all, the error message then stays short.
  if (const auto tried = (*program)({"n1", "n2", "n3"}, {"cart:1"}); !tried) {
    wrong = tried.error();
  } else if (const auto other = flags.pure ? make_forgetful_placement(argv) : make_program_placement(argv); !other) {
    return complain(kHarnessFailed, "--program: " + other.error());
  } else {
    wrong = search_placement(until(flags.deadline, *program), *other, search, &failure);
  }
  const bool late = wrong == kPlacementTimeIsUp;
  if (late) wrong.clear();
  Terminal terminal(flags.json ? stderr : stdout);
  if (late) {
    terminal.print_line(
        fmt::format("  {} ran out of time before all clusters were tested; none failed so far. Raise --time",
                    terminal.paint(Colour::kYellow, "?")));
  } else if (wrong.empty()) {
    terminal.print_line(
        fmt::format("  {} {} clusters of 3 to {} members, {} keys each: keys move only to the members that join",
                    terminal.paint(Colour::kGreen, "✓"), search.clusters, search.members, with_commas(search.keys)));
  } else {
    terminal.print_line(fmt::format("  {} {} fails on this cluster", terminal.paint(Colour::kRed, "✗"), argv[0]));
    std::istringstream lines(wrong);
    for (std::string line; std::getline(lines, line);) terminal.print_line("      " + wrap(line, 8));
  }
  if (flags.json) {
    checkers::List loads;
    for (const auto& [name, copies, received, joins] : failure.loads)
      loads.push_back(checkers::Map{{"name", name}, {"copies", copies}, {"received", received}, {"joins", joins}});
    print_json(checkers::List{checkers::Map{{"clusters", search.clusters},
                                            {"members", search.members},
                                            {"keys", search.keys},
                                            {"out_of_time", late},
                                            {"broken_rule", failure.rule},
                                            {"loads", loads},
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

Each cluster starts with three members and grows by one at a time. The program
is asked which three members store each key. Every node must get the same
answer, and when a node joins, almost all copies that move must move to it. The
smallest cluster that breaks a rule is printed. docs/guides/fuzzing.md
explains how to write such a program.
)");
  add_value(app, "--program", "PROGRAM", flags->program, "the program to test; it reads and writes JSON lines")
      ->required();
  add_count(app, "--runs", search.clusters, 1, 10'000, "number of clusters, each with its own node names and keys");
  add_count(app, "--members", search.members, 4, 200, "the size to which each cluster grows");
  add_count(app, "--keys", search.keys, 1, 1'000'000, "number of keys in each cluster");
  app.add_option("--fullest", search.fullest,
                 "maximum load of one member, as a multiple of the average (default: no limit)")
      ->type_name("SHARES")
      ->check(CLI::Range(1.0, 100.0));
  add_value(app, "--seed", "NUMBER", search.seed, "the seed of all random choices");
  app.add_flag("--pure", flags->pure, "repeat queries in a new process for each cluster, to detect hidden state");
  add_deadline(app, flags->deadline);
  add_json_flag(app, flags->json);
  return [flags] { return placement_command(*flags); };
}

}  // namespace harness
