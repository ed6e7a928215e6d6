// Turns the header of a schedule into flags. The file may come from a stranger, so it decides nothing about this
// machine.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/base/nearest.h"
#include "harness/base/printable.h"
#include "harness/base/shell.h"
#include "harness/cli/command.h"
#include "harness/cli/own_run.h"
#include "harness/settings/schedule_file.h"
#include "harness/systems/all.h"
#include "harness/systems/program/target_file.h"

namespace harness {
namespace {

// `argument` is --NAME or --NAME=VALUE.
Flag flag_in(const std::string& argument) {
  const size_t equals = argument.find('=');
  return {argument.substr(2, equals - 2), equals == std::string::npos ? "" : argument.substr(equals + 1)};
}

// Returns "" if a header may hold this flag.
std::string why_not_in_header(const Flag& flag) {
  const auto row = std::find_if(run_flags().begin(), run_flags().end(),
                                [&flag](const RunFlag& each) { return each.name == flag.name; });
  if (row == run_flags().end()) {
    std::vector<std::string> names;
    for (const RunFlag& each : run_flags()) names.emplace_back(each.name);
    const std::string meant = nearest_name(flag.name, names);
    return "is not a setting that a schedule can have" + (meant.empty() ? "" : "; did you mean --" + meant + "?");
  }
  const bool of_experiment = row->write || flag.name == "sim" || flag.name == "time-budget";
  if (!of_experiment || (flag.name == "nodes" && flag.value.find(',') != std::string::npos))
    return "is not allowed: output files and hosts can be set only on the command line";
  // The parser would take the next argument for the value.
  return !row->argument.empty() && flag.value.empty() ? "has no value" : "";
}

std::string commands_of_target(const std::string& name) {
  const auto file = read_target_file(target_file_of(name));
  if (!file) return "";  // the run says what is wrong with it
  std::vector commands = {file->environment, file->node,   file->sidecar,  file->initialise, file->ready,
                          file->leader,      file->client, file->workload, file->model,      file->newcomer,
                          file->join,        file->leave,  file->old_node, file->integrity};
  for (const auto& [fault_name, fault] : file->faults)
    commands.insert(commands.end(), {fault.begin, fault.end, fault.restart_with});
  for (const auto& [node, own] : file->single_nodes)
    commands.insert(commands.end(), {own.environment, own.command, own.ready});
  for (const TargetImage* image : {&file->node_image, &file->client_image}) {
    if (!image->source.empty()) commands.push_back({"image", image->source});
    if (image->entry_point) commands.push_back(*image->entry_point);
  }
  std::string lines;
  for (const std::vector<std::string>& command : commands) {
    if (!command.empty()) lines += "\n  " + on_one_line(command_of(command));
  }
  return lines;
}

}  // namespace

std::expected<std::vector<std::string>, std::string> with_schedule_header(std::vector<std::string> arguments) {
  std::string file;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i] == "--schedule" && i + 1 < arguments.size()) file = arguments[i + 1];
    if (arguments[i].starts_with("--schedule=")) file = flag_in(arguments[i]).value;
  }
  if (file.empty()) return arguments;
  const auto schedule = read_schedule(file);
  if (!schedule) return std::unexpected(schedule.error());
  const std::filesystem::path path = schedule_file(file);
  file = on_one_line(path.string());
  const std::vector<std::string> header = header_arguments(schedule->header, arguments);
  std::string needed, commands;
  for (const std::string& argument : header) {
    const Flag flag = flag_in(argument);
    if (const std::string why = why_not_in_header(flag); !why.empty())
      return std::unexpected(fmt::format("{}: in the header, {} {}", file, argument.substr(2), why));
    if (!names_code(flag) || is_own(path, flag)) continue;
    needed += fmt::format(" --{} {}", flag.name, on_one_line(shell_quoted(flag.value)));
    if (flag.name == "target") commands += commands_of_target(flag.value);
  }
  if (!needed.empty()) {
    return std::unexpected(fmt::format(
        "{} names a program, and is not from a run of your own in this folder, so nothing was started. If you trust "
        "that program, add:{}{}",
        file, needed, commands.empty() ? "" : "\nThe target file has these commands:" + commands));
  }
  arguments.insert(arguments.begin() + 1, header.begin(), header.end());
  return arguments;
}

}  // namespace harness
