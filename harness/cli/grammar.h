// Extracts commands and options from CLI11, for --help, manual pages, completion and suggestions.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

namespace harness {

std::vector<const CLI::App*> shown_commands(const CLI::App& app);
std::vector<const CLI::Option*> shown_options(const CLI::App& app);

// The command with all its parents, such as "harness fuzz reconcile".
std::string full_name(const CLI::App& command);

bool asks_for_help(const CLI::App& command, const CLI::Option& option);
bool takes_value(const CLI::Option& option);

// The placeholder for an option's value in the help: "FILE", "on|off". For a positional argument, returns its name.
std::string value_name(const CLI::Option& option);
// The range of numbers that an option accepts, such as "1 to 100"; empty if it has none.
std::string range_of(const CLI::Option& option);

}  // namespace harness
