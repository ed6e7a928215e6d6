// The commands of `harness`. Each command has an entry in the table in command_line.cc, and a file of its own with its
// flags, its help and its code:
//
//   CarryOut add_greet(CLI::App& app) {
//     auto name = std::make_shared<std::string>();
//     app.add_option("NAME", *name, "whom to greet");
//     return [name] { return std::puts(name->c_str()) < 0 ? kHarnessFailed : 0; };
//   }
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/base/program.h"
#include "harness/session/parallel/children.h"
#include "harness/settings/run_flags.h"

namespace CLI {
class App;
}

namespace harness {

// Carries out a command after its flags are parsed, and returns the exit code.
using CarryOut = std::function<int()>;

inline constexpr int kNoVerdict = 2;  // the exit code of an unknown verdict

// Each add_…() function adds the flags and the help of one command to `app`.
CarryOut add_run(CLI::App& app, SteadyClock::time_point began);
CarryOut add_test(CLI::App& app, SteadyClock::time_point began);
CarryOut add_check(CLI::App& app);
CarryOut add_analyze(CLI::App& app);
CarryOut add_story(CLI::App& app);
CarryOut add_debug(CLI::App& app);
CarryOut add_convert(CLI::App& app);
CarryOut add_list(CLI::App& app);
CarryOut add_up(CLI::App& app);
CarryOut add_target(CLI::App& app);
CarryOut add_serve(CLI::App& app);
CarryOut add_fuzz(CLI::App& app);
CarryOut add_matrix(CLI::App& app);
CarryOut add_explore(CLI::App& app);
CarryOut add_shrink(CLI::App& app);
CarryOut add_version(CLI::App& app);
CarryOut add_text(CLI::App& app);
CarryOut add_placement(CLI::App& app);  // a subcommand of `harness fuzz`
// Another one. It is null in a program that is linked without it, which hands that command over to harness-reconcile.
[[gnu::weak]] CarryOut add_reconcile(CLI::App& app);

// Adds the arguments that `check` and `convert` share: the history's file, and how to read that file.
struct SourceFlags;
void add_source(CLI::App& app, SourceFlags& flags);

// Adds the flags of `harness run`, or only those for which `wanted` is true.
void add_run_flags(CLI::App& app, TypedFlags& typed, const std::function<bool(const RunFlag&)>& wanted = nullptr);

// If `arguments` contain --schedule FILE, adds the flags that are listed in the file's header. Flags that the user
// typed take precedence. It refuses flags that are no part of the experiment, shows the programs that the header names,
// and on a terminal asks before they may run, unless the run is the user's own (own_run.h).
std::expected<std::vector<std::string>, std::string> with_schedule_header(std::vector<std::string> arguments);

// Carries out one run with these flags, and returns the run's exit code. `json` gets the text of results.json, if the
// run produced that file. `typed_command` is for RunSettings.
int run_command(const TypedFlags& flags, SteadyClock::time_point began, std::string* json = nullptr,
                const std::string& typed_command = "");
// The same in a child process, which ctrl-C reaches as it would reach this one. Its results are those of results.json.
ChildResult run_command_in_child(const TypedFlags& flags, bool captured, const std::string& typed_command = "");
TypedFlags as_typed(const std::vector<Flag>& flags);

// Creates the store that --target names. The default is maelstrom if there is a --bin, else dynamo.
std::expected<std::unique_ptr<System>, std::string> system_of(const TypedFlags& flags);

// The store and the settings that the flags of a run stand for.
struct RunSetup {
  std::unique_ptr<System> system;
  RunSettings settings;
};
std::expected<RunSetup, std::string> set_up_run(const TypedFlags& flags);

// Reports bad arguments, with advice that fits the running command, and returns their exit code.
int refuse_flags(const std::string& why);

// Parses arguments that do not come from this process's command line. The error is CLI11's.
std::expected<void, std::string> parse_arguments(CLI::App& app, const std::vector<std::string>& arguments);

// The flags that replay the schedule in `path`: those of `typed`, and those that with_schedule_header() adds to them.
std::expected<TypedFlags, std::string> flags_of_replay(const std::string& path, const TypedFlags& typed);

// A command that has a program of its own, harness-NAME, which `harness NAME` starts. That program is a harness with
// one command more: `return harness_main(argc, argv, began, {"lab", add_lab});`.
struct OwnCommand {
  std::string name;
  CarryOut (*add)(CLI::App&) = nullptr;
};

// Replaces this process by harness-NAME. Returns an exit code if it cannot.
int hand_over(const std::string& name, std::vector<std::string> arguments);

// Parses the command line and carries out the command that it names. Exit codes: 0 valid (or done), 1 invalid, 2
// unknown, 254 bad arguments, 255 the harness itself failed.
int harness_main(int argc, const char* const* argv, SteadyClock::time_point began, const OwnCommand& own = {});

}  // namespace harness
