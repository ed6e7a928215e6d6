#include "harness/systems/program/target_roles.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "harness/systems/program/target_containers.h"
#include "nemesis/nemesis.h"

namespace harness {
namespace {

std::string read_program_of_role(Fields& fields, SingleNode& program, TargetFile& target) {
  read_words(fields, "command", program.command, target);
  read_words(fields, "ready", program.ready, target);
  fields.text("user", program.user);
  if (fields.has("user")) target.lines[fields.full_name("user")] = fields.line_of("user");
  read_image(fields, program.image, target);
  read_host_names(fields, program.image, program);
  if (std::string error = read_container(fields, program.image, program.container, target); !error.empty())
    return error;
  const toml::table* environment = fields.section("environment");
  if (std::string error = fields.error(); !error.empty()) return error;
  if (program.command.empty() && !program.has_image())
    return fmt::format("[{}] command is missing: give the command that starts it, or an image", program.section);
  if (environment == nullptr) return "";
  Fields variables(*environment, fields.full_name("environment."));
  return read_variables(variables, program.environment, target);
}

std::string read_role(const toml::table& section, nemesis::Role& role, TargetFile& target) {
  using enum nemesis::Role::Survives;
  SingleNode program;
  program.section = "role." + role.name;
  Fields fields(section, program.section + ".");
  int nodes = 1;
  bool is_job = false;
  std::string survives = "power-loss";
  fields.number("nodes", 1, kMaxTargetNodes, nodes);
  fields.boolean("job", is_job);
  fields.boolean("serves_clients", role.serves_clients);
  fields.boolean("restart", role.is_supervised);
  fields.codes("after", role.after);
  fields.one_of("survives", {"power-loss", "kill", "nothing"}, survives);
  role.survives = survives == "nothing" ? kNothing : survives == "kill" ? kKill : kPowerLoss;
  std::chrono::milliseconds election{0};
  fields.seconds("election_seconds", std::chrono::milliseconds(10), std::chrono::hours(1), election);
  target.settings.faults.elects_within = std::max(target.settings.faults.elects_within, election);
  for (const char* name :
       {"nodes", "serves_clients", "restart", "survives", "ready", "data", "port", "hostname", "aliases"}) {
    if (is_job && fields.has(name)) fields.refuse(name, "this field does not apply to a job, which runs once");
  }
  if (nodes > 1 && fields.has("hostname")) fields.refuse("hostname", "several nodes cannot share it: use aliases");
  if (std::string error = read_program_of_role(fields, program, target); !error.empty()) return error;
  if (is_job && program.mentions("{data}")) return fmt::format("[{}] is a job, which has no {{data}}", program.section);
  for (int number = 1; number <= nodes; ++number) {
    const std::string node = nodes == 1 ? role.name : fmt::format("{}{}", role.name, number);
    const auto [earlier, is_new] = target.single_nodes.emplace(node, program);
    if (!is_new)
      return fmt::format("[{}] and [{}] both have a node {}: rename one of them", earlier->second.section,
                         program.section, node);
    if (!is_job) role.nodes.push_back(node);
  }
  return "";
}

// Appends each role to `ordered` after those that it names.
void order_roles(std::vector<nemesis::Role> left, Fields& sections, std::vector<nemesis::Role>& ordered) {
  const auto has_started = [&](const std::string& name) {
    return std::ranges::contains(ordered, name, &nemesis::Role::name);
  };
  for (const nemesis::Role& each : left) {
    for (const std::string& name : each.after) {
      if (!sections.has(name)) return sections.refuse(each.name, fmt::format("after: there is no role {}", name));
    }
  }
  while (!left.empty()) {
    const auto next =
        std::ranges::find_if(left, [&](const auto& each) { return std::ranges::all_of(each.after, has_started); });
    if (next == left.end()) return sections.refuse(left.front().name, "after: roles wait for each other in a circle");
    ordered.push_back(std::move(*next));
    left.erase(next);
  }
}

std::string program_in(const std::vector<std::string>& command) {
  const auto own = std::ranges::find_if(command, [](const std::string& word) { return word.starts_with("{folder}/"); });
  return command.empty() ? ""
                         : std::filesystem::path(own == command.end() ? command.front() : *own).filename().string();
}

}  // namespace

// The name becomes a host name, a word of schedules and a value of --aim.
std::string mistake_in_role_name(const std::string& name) {
  constexpr std::string_view kTaken[] = {"after", "before", "client", "clients", "localhost", "receiver", "sender"};
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_letter_or_digit = [&](char c) { return is_letter(c) || (c >= '0' && c <= '9'); };
  if (name.empty() || name.size() > kMaxRoleName || !is_letter(name.front()) ||
      !std::ranges::all_of(name, is_letter_or_digit))
    return fmt::format("a role's name has up to {} lower-case letters and digits, and begins with a letter",
                       kMaxRoleName);
  if (std::ranges::contains(kTaken, name) || std::ranges::contains(nemesis::all_aims(), name))
    return "this word has a meaning in schedules or host names: give the role another name";
  return "";
}

std::string read_roles(Fields& roles, TargetFile& target) {
  std::vector<nemesis::Role> all;
  for (const auto& [key, value] : roles.table()) {
    nemesis::Role& read = all.emplace_back(std::string(key.str()));
    const toml::table* section = roles.section(key.str());
    if (const std::string mistake = mistake_in_role_name(read.name); !mistake.empty()) roles.refuse(key.str(), mistake);
    if (!roles.error_so_far().empty()) return roles.error_so_far();
    if (std::string error = read_role(*section, read, target); !error.empty()) return error;
  }
  order_roles(std::move(all), roles, target.settings.roles);
  refuse_shared_host_names(roles, target);
  if (std::string error = roles.error(); !error.empty()) return error;
  target.nodes = static_cast<int>(target.node_names().size());
  if (target.nodes > kMaxTargetNodes)
    return fmt::format("the roles have {} nodes in all, but at most {} are possible", target.nodes, kMaxTargetNodes);
  return std::ranges::any_of(target.settings.roles, &nemesis::Role::serves_clients)
             ? ""
             : "no role serves clients: set serves_clients = true in the role that they talk to";
}

void refuse_beside_roles(Fields& top) {
  constexpr std::pair<std::string_view, std::string_view> kRefused[] = {
      {"nodes", "set nodes in each role"},
      {"user", "set user in each role"},
      {"start", "set after in each role"},
      {"survives", "set survives in each role"},
      {"node", "set command in each role"},
      {"ready", "set ready in each role"},
      {"sidecar", "make it a role"},
      {"integrity", "use [rules]"},
      {"replicas", "remove it"},
      {"survives_lost_disks", "remove it"},
      {"leader", "set election_seconds in the role that elects"},
      {"members", "remove it"},
      {"upgrade", "remove it"}};
  for (const auto& [name, remedy] : kRefused) {
    if (top.has(name)) top.refuse(name, fmt::format("this does not apply to a target with roles: {}", remedy));
  }
}

std::map<std::string, std::string> programs_by_node(const TargetFile& target) {
  std::map<std::string, std::string> programs;
  for (const nemesis::Role& role : target.settings.roles) {
    for (const std::string& node : role.nodes) programs[node] = role.name;
  }
  if (target.settings.roles.empty()) {
    programs[""] = program_in(target.node);
    for (const auto& [node, own] : target.single_nodes) {
      if (!own.command.empty()) programs[node] = program_in(own.command);
    }
    std::erase_if(programs, [](const auto& each) { return each.second.empty(); });
  }
  if (std::set(std::from_range, programs | std::views::values).size() < 2) programs.clear();
  return programs;
}

}  // namespace harness
