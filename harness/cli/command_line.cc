// The command line: which commands there are, and what all have in common.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iostream>

#include "harness/cli/command.h"
#include "harness/cli/grammar.h"
#include "harness/session/run.h"

namespace harness {

namespace {

constexpr const char* kAbout =
    "DynamoCS tests a distributed key-value store while its network and its nodes fail, and says whether it kept its "
    "promises.";

constexpr const char* kExamples = R"(Examples
  harness run --nemesis partition                    carts on five nodes whose network is cut and healed
  harness run --workload counter --nemesis partition,kill --time-limit 1m
  harness run --workload register --strict --nemesis pause --seed 7
  harness run --bug forget-hints --replicas 2 …      a planted bug; harness list bugs gives each one's flags
  harness run --target redis                         a foreign store: one redis-server
  harness target check ./mystore.toml                a store of your own: does its target file work?
  harness fuzz --time 10m                            searches simulated runs for failures, and shrinks them
  harness matrix                                     every mode under every fault: what each costs
  harness check store/latest                         checks a recorded history again
  harness story                                      what happened to the key of the latest run's first violation
  harness up                                         a cluster to play with, in a browser

Exit codes
  0 valid    1 invalid    2 unknown    254 bad arguments    255 the harness itself failed
)";

struct Command {
  const char* name;
  const char* what;
  std::function<CarryOut(CLI::App&)> add;
  bool hidden = false;
};
std::vector<Command> all_commands(SteadyClock::time_point began) {
  return {
      {"run", "run a cluster under faults, and check what it did",
       [began](CLI::App& app) { return add_run(app, began); }},
      {"test", "test a node for Maelstrom, by Maelstrom's command line",
       [began](CLI::App& app) { return add_test(app, began); }},
      {"fuzz", "search simulated runs for failures, and shrink them", add_fuzz},
      {"matrix", "what each mode costs under each kind of fault", add_matrix},
      {"explore", "try every order of a few operations", add_explore},
      {"shrink", "make the schedule of a failing run small", add_shrink},
      {"check", "check a recorded history", add_check},
      {"story", "tell what happened to a key", add_story},
      {"convert", "write a history in another format", add_convert},
      {"up", "start a cluster to play with, and its dashboard", add_up},
      {"target", "try a store of your own before a run", add_target},
      {"serve", "browse the runs of a store", add_serve},
      {"lab", "the course: exercises, and their grades", add_lab},
      {"list", "list workloads, nemeses, partitions, checkers, bugs or systems", add_list},
      {"version", "print the version", add_version},
      {"text", "a manual page, or completion for a shell", add_text, true},
      {"bench", "the measurements of bin/bench", add_bench, true},
  };
}

std::string unknown_command(const CLI::App& harness, const std::string& word) {
  std::vector<std::string> names;
  for (const CLI::App* command : shown_commands(harness)) names.push_back(command->get_name());
  const std::string last = names.back();
  names.pop_back();
  return fmt::format("unknown command \"{}\": there are {} and {} (harness --help)", word, fmt::join(names, ", "),
                     last);
}

// "harness fuzz reconcile"
std::string typed_command(const CLI::App& app) {
  const auto below = app.get_subcommands();
  return below.empty() ? full_name(app) : typed_command(*below[0]);
}

}  // namespace

int harness_main(int argc, const char* const* argv, SteadyClock::time_point began) {
  CLI::App app(kAbout, "harness");
  app.footer(kExamples);
  app.require_subcommand(1);
  app.get_formatter()->column_width(36);
  std::vector<std::pair<const CLI::App*, CarryOut>> commands;
  for (const Command& each : all_commands(began)) {
    CLI::App* command = app.add_subcommand(each.name, each.what);
    command->allow_extras();  // they are refused below, by name
    commands.emplace_back(command, each.add(*command));
    if (each.hidden) command->group("");  // now: its own subcommands would inherit that
  }

  if (argc < 2) {
    std::cerr << app.help();
    return kBadArguments;
  }
  std::vector<std::string> arguments(argv + 1, argv + argc);  // --schedule is a flag of `run` alone
  if (auto expanded = with_schedule_header(arguments)) {
    arguments = std::move(*expanded);
  } else {
    return complain(kBadArguments, expanded.error());
  }
  try {
    std::reverse(arguments.begin(), arguments.end());  // as CLI11 takes them
    app.parse(arguments);
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    if (app.get_subcommands().empty()) return complain(kBadArguments, unknown_command(app, argv[1]));
    return complain(kBadArguments, fmt::format("{} ({} --help shows the flags)", error.what(), typed_command(app)));
  }
  std::vector<std::string> unknown = app.remaining(true);
  std::erase(unknown, "--");  // it ends the flags
  if (!unknown.empty()) {
    return complain(kBadArguments, fmt::format("unknown argument \"{}\" ({} --help shows the flags)", unknown.front(),
                                               typed_command(app)));
  }
  const auto parsed =
      std::find_if(commands.begin(), commands.end(), [](const auto& each) { return each.first->parsed(); });
  return parsed->second();
}

}  // namespace harness
