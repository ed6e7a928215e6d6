#include "harness/cli/compose_config.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>

#include "harness/base/command.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"
#include "harness/cli/target_draft.h"
#include "harness/systems/program/replaced.h"
#include "harness/systems/program/target_file.h"

namespace harness {
namespace {

using ComposeJson = nlohmann::json;
using VariableNames = std::set<std::string>;

// A marker has only characters that no shell and no splitting into words changes.
constexpr char kMarkerBegin[] = "__harness_variable_", kMarkerEnd[] = "_elbairav_ssenrah__";

std::string marker_of(const std::string& name) { return kMarkerBegin + name + kMarkerEnd; }

struct ComposeCommand {
  std::vector<std::string> argv;  // up to `config`

  std::expected<ComposeJson, std::string> config(const VariableNames& masked, const std::string& flag = "",
                                                 std::string* warnings = nullptr) const {
    std::vector<std::string> words = {"/usr/bin/env"};
    for (const std::string& name : masked) words.push_back(name + "=" + marker_of(name));
    words.insert(words.end(), argv.begin(), argv.end());
    words.insert(words.end(), {"config", "--format", "json"});
    if (!flag.empty()) words.push_back(flag);
    auto command = Command::start({.argv = words, .errors_apart = true});
    if (!command) return std::unexpected(command.error());
    const Finished end = command->wait();
    if (end.exit_code != 0) return std::unexpected(end.errors.substr(0, end.errors.find_last_not_of('\n') + 1));
    if (warnings != nullptr) *warnings = end.errors;
    return ComposeJson::parse(replaced(end.output, "$$", "$"));  // Compose prints a compose file, in which $ is escaped
  }
};

// The variables of the shell and of the project's .env whose names occur in `text`.
VariableNames variables_in(const std::string& text, const std::filesystem::path& file) {
  std::vector<std::string> assignments;
  for (char** each = environ; *each != nullptr; ++each) assignments.emplace_back(*each);
  std::ifstream dot_env(file.parent_path() / ".env");
  for (std::string line; std::getline(dot_env, line);) assignments.push_back(line);
  const std::regex beginning(R"(\s*(?:export\s+)?([A-Za-z_]\w*)\s*[=:])");
  VariableNames names;
  for (const std::string& assignment : assignments) {
    std::smatch found;
    if (std::regex_search(assignment, found, beginning, std::regex_constants::match_continuous) &&
        std::regex_search(text, std::regex("\\b" + found.str(1) + "\\b")))
      names.insert(found.str(1));
  }
  return names;
}

// Without interpolation, an environment may be a list of NAME=VALUE and NAME.
bool lists_variable(const ComposeJson& environment, const std::string& name) {
  return environment.contains(name) ||
         (environment.is_array() && std::ranges::any_of(environment, [&](const ComposeJson& each) {
            return (each.get<std::string>() + "=").starts_with(name + "=");
          }));
}

// `written` is the project without interpolation.
void mask_variables(ComposeJson& project, const ComposeJson& written, const ComposeCommand& compose,
                    const std::filesystem::path& file) {
  ComposeJson masked = project;
  VariableNames names;
  for (const std::string& name : variables_in(written.dump(), file)) {
    names.insert(name);
    auto printed = compose.config(names);
    if (printed) masked = std::move(*printed);
    if (!printed) names.erase(name);  // Compose needs its real value, as for a port
  }
  for (const auto& each : project.at("services").items()) {
    ComposeJson& service = each.value();
    for (const char* field : {"command", "entrypoint", "healthcheck", "environment"}) {
      if (service.contains(field)) service[field] = masked["services"][each.key()][field];
    }
    const ComposeJson own = written.at("services").value(each.key(), ComposeJson::object());
    if (!own.contains("env_file") || !service.contains("environment")) continue;
    for (const auto& variable : service["environment"].items()) {
      if (!lists_variable(own.value("environment", ComposeJson()), variable.key()))
        variable.value() = marker_of(variable.key());
    }
  }
}

}  // namespace

std::expected<ComposeJson, std::string> compose_config(const std::string& file,
                                                       const std::vector<std::string>& profiles) {
  if (const auto readable = read_file(file); !readable) return std::unexpected(readable.error());
  const std::filesystem::path path = absolute(std::filesystem::path(file));
  ComposeCommand compose{{find_program("docker-compose")}};
  if (compose.argv[0].empty()) compose.argv = {find_program("docker"), "compose"};
  constexpr char kRemedy[] = "install Docker Compose 2 or later (conda-forge's package is docker-compose)";
  if (compose.argv[0].empty())
    return std::unexpected(fmt::format("neither docker-compose nor docker is on PATH: {}", kRemedy));
  compose.argv.insert(compose.argv.end(), {"--file", path});
  for (const std::string& profile : profiles) compose.argv.insert(compose.argv.end(), {"--profile", profile});
  std::string warnings;  // such as variables that are not set
  auto project = compose.config({}, "", &warnings);
  const auto written = project ? compose.config({}, "--no-interpolate") : project;
  if (!written) {
    return std::unexpected(
        fmt::format("Compose cannot read {}. Correct the file, or {}:\n{}", file, kRemedy, written.error()));
  }
  fmt::print(stderr, "{}", defused(warnings));
  mask_variables(*project, *written, compose, path);
  return project;
}

bool has_variable(const std::string& text) { return text.find(kMarkerBegin) != std::string::npos; }

// The closing brace comes first, because only a brace that one follows is escaped.
std::string with_variables(const std::string& text) {
  return replaced(without_placeholders(replaced(text, kMarkerEnd, "}")), kMarkerBegin,
                  "{" + std::string(kVariablePrefix));
}

}  // namespace harness
