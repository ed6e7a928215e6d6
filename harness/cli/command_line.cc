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
#include "harness/cli/old_junit.h"
#include "harness/cli/slips.h"
#include "harness/cli/spellings.h"
#include "harness/report/advice.h"
#include "harness/session/run.h"

namespace harness {

namespace {

constexpr const char* kAbout = "test a distributed store under network and node faults";

constexpr const char* kExamples = R"(Examples
  harness run --nemesis partition
      Test the built-in Dynamo on five nodes, under network partitions.
  harness run --target etcd --nemesis partition,kill --time-limit 1m
      Test another store: a bundled one, or your own target file.
  harness test -w broadcast --bin ./node.py --node-count 5
      Test a Maelstrom node.
  harness check history.edn
      Check a history that Jepsen or your own test wrote.
  harness fuzz --time 10m
      Search simulated runs for failures, and shrink them.
  harness story
      Explain the first violation of the newest run or fuzz failure.
  harness serve
      Browse all runs and fuzz failures.

Exit codes
  0 valid  1 invalid  2 unknown  254 bad arguments  255 the harness failed

harness COMMAND --help shows a command's examples and main options, and
harness COMMAND --help-all shows all its options.
)";

struct CommandRow {
  const char* name;
  const char* what;
  std::function<CarryOut(CLI::App&)> add;  // empty for an OwnCommand
  bool hidden = false;
};

std::vector<CommandRow> all_commands(SteadyClock::time_point began) {
  return {
      {"run", "run a workload under faults, and check the history",
       [began](CLI::App& app) { return add_run(app, began); }},
      {"test", "test a Maelstrom node, with Maelstrom's flags",
       [began](CLI::App& app) { return add_test(app, began); }},
      {"fuzz", "search many simulated runs for failures", add_fuzz},
      {"matrix", "compare consistency settings under each kind of fault", add_matrix},
      {"explore", "try every interleaving of a few operations", add_explore},
      {"shrink", "reduce a failing run to a minimal schedule", add_shrink},
      {"check", "check a recorded history", add_check},
      {"story", "explain a violation step by step", add_story},
      {"debug", "replay a finding, and open gdb on the node that fails", add_debug},
      {"convert", "convert a history to another format", add_convert},
      {"up", "start a cluster with an interactive dashboard", add_up},
      {"target", "write or validate the TOML file that describes your own store", add_target},
      {"serve", "browse saved runs and fuzz failures", add_serve},
      {"lab", "work on the included exercises for students, or grade them", nullptr},
      {"list", "list the workloads, nemeses, checkers and more", add_list},
      {"version", "print the version", add_version},
      {"analyze", "Jepsen's name for check; without a history it checks store/latest", add_analyze, true},
      {"text", "print a manual page or a shell completion script", add_text, true},
      {"bench", "run the benchmarks, as bin/bench does", nullptr, true},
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

// Advice is written for `run` and `check`. A subcommand first refers to the command above it, as `fuzz merge` to
// `fuzz`.
OtherCommands others_than(const CLI::App& harness, const CLI::App& command) {
  OtherCommands others;
  for (const CLI::App* each : shown_commands(harness)) others.names.push_back(full_name(*each));
  const CLI::App *run = harness.get_subcommand("run"), *check = harness.get_subcommand("check");
  for (const CLI::App* other : {command.get_parent(), run, check}) {
    for (const std::string& flag : flag_names(*other)) others.of_flag.emplace(flag, full_name(*other));
  }
  for (const std::string& flag : flag_names(command)) others.of_flag.erase(flag);
  return others;
}

}  // namespace

int refuse_flags(const std::string& why) { return complain(kBadArguments, for_this_command(why)); }

std::expected<void, std::string> parse_arguments(CLI::App& app, const std::vector<std::string>& arguments) {
  std::vector<std::string> backwards(arguments.rbegin(), arguments.rend());  // CLI11 reads from the back
  try {
    app.parse(backwards);
  } catch (const CLI::Error& error) {
    return std::unexpected(std::string(error.what()));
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
  app.set_help_flag("-h,--help", "print examples and the main options");
  app.set_help_all_flag("--help-all", "print all options");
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
    std::cerr << short_help(app);
    return kBadArguments;
  }
  std::vector<std::string> arguments = in_own_spelling(app, in_our_words({argv + 1, argv + argc}));
  const std::string first = arguments.front();
  for (const auto& [command, carry_out] : commands) {
    if (!carry_out && command->get_name() == first) return hand_over(first, arguments);
  }
  if (add_reconcile == nullptr && first == "fuzz" && std::ranges::count(arguments, "reconcile") > 0)
    return hand_over("reconcile", {argv + 1, argv + argc});
  remove_old_junit(arguments);
  if (auto expanded = with_schedule_header(arguments)) {
    arguments = std::move(*expanded);
  } else {
    return complain(kBadArguments, expanded.error());
  }
  try {
    std::reverse(arguments.begin(), arguments.end());  // CLI11 wants the arguments in reverse order
    app.parse(arguments);
  } catch (const CLI::Success& request) {
    if (app.get_subcommands().empty() && !first.starts_with('-'))
      return complain(kBadArguments, unknown_command(app, first));
    std::cout << (request.get_name() == "CallForAllHelp" ? full_help : short_help)(typed_command(app));
    return 0;
  } catch (const CLI::ParseError& error) {
    if (app.get_subcommands().empty()) return complain(kBadArguments, unknown_command(app, first));
    if (const std::string unknown = leftover_argument(app); !unknown.empty()) return complain(kBadArguments, unknown);
    if (first == "test" && error.get_name() == "RequiredError")
      return complain(kBadArguments,
                      "harness test needs --bin PROGRAM, as maelstrom test does. To test a database as with Jepsen, "
                      "use harness run");
    std::string why = error.what();
    constexpr std::string_view kExcludes = " excludes ";
    if (const size_t at = why.find(kExcludes); error.get_name() == "ExcludesError" && at != std::string::npos)
      why.replace(at, kExcludes.size(), " cannot be used together with ");
    return complain(kBadArguments, wrong_usage(typed_command(app), why));
  }
  if (const std::string unknown = leftover_argument(app); !unknown.empty()) return complain(kBadArguments, unknown);
  set_other_commands(others_than(app, typed_command(app)));
  const auto parsed =
      std::find_if(commands.begin(), commands.end(), [](const auto& each) { return each.first->parsed(); });
  return parsed->second ? parsed->second() : complain(kBadArguments, unknown_command(app, first));
}

}  // namespace harness
