// The table of commands, and the parsing that they share.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iostream>

#include "harness/base/system_calls.h"
#include "harness/cli/command.h"
#include "harness/cli/grammar.h"
#include "harness/cli/help.h"
#include "harness/cli/slips.h"
#include "harness/session/run.h"

namespace harness {

namespace {

constexpr const char* kAbout =
    "DynamoCS tests a distributed key-value store while its network and its nodes fail, and says whether it kept its "
    "promises.";

constexpr const char* kExamples = R"(Examples
  harness run --nemesis partition
      carts on five nodes whose network is cut and healed
  harness run --workload counter --nemesis partition,kill --time-limit 1m
  harness run --workload register --strict --nemesis pause --seed 7
  harness run --bug forget-hints --replicas 2 …
      a planted bug; harness list bugs gives each one's flags
  harness run --target redis
      a foreign store: one redis-server
  harness target check ./mystore.toml
      a store of your own: does its target file work?
  harness fuzz --time 10m
      searches simulated runs for failures, and shrinks them
  harness matrix
      every mode under every fault: what each costs
  harness check store/latest
      checks a recorded history again
  harness story
      what happened to the key of the latest run's first violation
  harness up
      a cluster to play with, in a browser

Exit codes
  0 valid  1 invalid  2 unknown  254 bad arguments  255 the harness failed
)";

struct CommandRow {
  const char* name;
  const char* what;
  std::function<CarryOut(CLI::App&)> add;  // empty for an OwnCommand
  bool hidden = false;
};

std::vector<CommandRow> all_commands(SteadyClock::time_point began) {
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
      {"lab", "the course: exercises, and their grades", nullptr},
      {"list", "list workloads, nemeses, partitions, checkers, bugs or systems", add_list},
      {"version", "print the version", add_version},
      {"analyze", "Jepsen's name for check; without a history it checks store/latest", add_analyze, true},
      {"text", "a manual page, or completion for a shell", add_text, true},
      {"bench", "the measurements of bin/bench", nullptr, true},
  };
}

// The innermost command that was typed: `reconcile` in "harness fuzz reconcile".
const CLI::App& typed_command(const CLI::App& app) {
  const auto below = app.get_subcommands();
  return below.empty() ? app : typed_command(*below[0]);
}

// Returns the error message for the first unrecognized argument, or "" if there is none.
std::string leftover_argument(const CLI::App& app) {
  std::vector<std::string> unknown = app.remaining(true);
  std::erase(unknown, "--");  // "--" only marks the end of the flags
  return unknown.empty() ? "" : unknown_argument(typed_command(app), unknown.front());
}

}  // namespace

tl::expected<void, std::string> parse_arguments(CLI::App& app, const std::vector<std::string>& arguments) {
  std::vector<std::string> backwards(arguments.rbegin(), arguments.rend());  // CLI11 reads from the back
  try {
    app.parse(backwards);
  } catch (const CLI::Error& error) {
    return tl::unexpected(std::string(error.what()));
  }
  return {};
}

int hand_over(const std::string& name, std::vector<std::string> arguments) {
  const std::string program = this_program().replace_filename("harness-" + name);
  std::vector<char*> words{program_invocation_name};  // the commands that it prints keep the name that was typed
  for (std::string& argument : arguments) words.push_back(argument.data());
  words.push_back(nullptr);
  ::execv(program.c_str(), words.data());
  return complain(kHarnessFailed, errno_text("cannot start " + program));
}

int harness_main(int argc, const char* const* argv, SteadyClock::time_point began, const OwnCommand& own) {
  CLI::App app(kAbout, "harness");
  app.footer(kExamples);
  app.require_subcommand(1);
  std::vector<std::pair<const CLI::App*, CarryOut>> commands;
  for (CommandRow& each : all_commands(began)) {
    if (each.name == own.name) each.add = own.add;
    CLI::App* command = app.add_subcommand(each.name, each.what);
    command->allow_extras();  // unknown arguments are refused later, with a better message
    commands.emplace_back(command, each.add ? each.add(*command) : nullptr);
    // Hide a command only after its subcommands were added. Otherwise the subcommands would be hidden too.
    if (each.hidden) command->group("");
  }

  if (argc < 2) {
    std::cerr << help_text(app);
    return kBadArguments;
  }
  std::vector<std::string> arguments = in_our_words({argv + 1, argv + argc});
  const std::string first = arguments.front();
  for (const auto& [command, carry_out] : commands) {
    if (!carry_out && command->get_name() == first) return hand_over(first, arguments);
  }
  if (auto expanded = with_schedule_header(arguments)) {
    arguments = std::move(*expanded);
  } else {
    return complain(kBadArguments, expanded.error());
  }
  try {
    std::reverse(arguments.begin(), arguments.end());  // CLI11 wants the arguments in reverse order
    app.parse(arguments);
  } catch (const CLI::Success&) {
    if (app.get_subcommands().empty() && !first.starts_with('-'))
      return complain(kBadArguments, unknown_command(app, first));
    std::cout << help_text(typed_command(app));
    return 0;
  } catch (const CLI::ParseError& error) {
    if (app.get_subcommands().empty()) return complain(kBadArguments, unknown_command(app, first));
    if (const std::string unknown = leftover_argument(app); !unknown.empty()) return complain(kBadArguments, unknown);
    if (first == "test" && error.get_name() == "RequiredError")
      return complain(kBadArguments,
                      "--bin is required: harness test is Maelstrom's command; Jepsen's test is harness run");
    return complain(kBadArguments,
                    fmt::format("{} ({} --help shows the flags)", error.what(), full_name(typed_command(app))));
  }
  if (const std::string unknown = leftover_argument(app); !unknown.empty()) return complain(kBadArguments, unknown);
  const auto parsed =
      std::find_if(commands.begin(), commands.end(), [](const auto& each) { return each.first->parsed(); });
  return parsed->second ? parsed->second() : complain(kBadArguments, unknown_command(app, first));
}

}  // namespace harness
