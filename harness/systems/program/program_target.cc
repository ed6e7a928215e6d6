#include "harness/systems/program/program_target.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <ranges>

#include "harness/base/command.h"
#include "harness/systems/client.h"
#include "harness/systems/program/json_dumps.h"
#include "harness/systems/program/json_script.h"
#include "harness/systems/program/program_client.h"
#include "harness/systems/program/replaced.h"
#include "harness/systems/program/target_file.h"
#include "harness/systems/program/target_images.h"
#include "harness/systems/store_rules.h"

namespace harness {
namespace {

using Status = std::expected<void, std::string>;
using Words = std::vector<std::string>;
using Protocol = Requests::Protocol;

// Resolves the program `name` as a shell would in the working directory `folder`. A name that contains a {placeholder}
// is returned unchanged.
std::expected<std::string, std::string> find_program_of(const std::filesystem::path& folder, const std::string& name) {
  if (name.find('{') != std::string::npos) return name;
  std::string path = name.find('/') != std::string::npos ? (folder / name).string() : find_program(name);
  if (path.empty()) return std::unexpected(name + " is not on PATH");
  if (::access(path.c_str(), X_OK) != 0) return std::unexpected(path + " is not an executable program");
  return path;
}

// Returns a command prefix that makes a program appear to run as `user`, by means of a user namespace. Outside the
// namespace, the program's files belong to whoever runs the harness. So the harness needs no privileges, and can delete
// the files.
std::expected<Words, std::string> become_user(const std::string& user) {
  if (user.empty()) return Words{};
  const passwd* entry = ::getpwnam(user.c_str());
  if (entry == nullptr) return std::unexpected(fmt::format("there is no user {} on this machine", user));
  const std::string unshare = find_program("unshare");
  if (unshare.empty()) return std::unexpected(std::string("unshare is not on PATH: install the package util-linux"));
  return Words{unshare, "--user", fmt::format("--map-user={}", entry->pw_uid),
               fmt::format("--map-group={}", entry->pw_gid), "--"};
}

// Adds what nodes and clients have in common to their own placeholders. Nodes that have yet to join are no peers.
Placeholders with_shared(Placeholders known, const ClusterSettings& settings, const std::vector<Host>& hosts) {
  for (auto& quorum : settings.rules->placeholders(settings)) known.values.push_back(std::move(quorum));
  if (settings.declares_merge) known.values.emplace_back("merge", to_string(settings.merge));
  for (size_t i = 0; i + static_cast<size_t>(settings.spares) < hosts.size(); ++i)
    known.peers.push_back({hosts[i].name, hosts[i].ip, std::to_string(hosts[i].port)});
  return known;
}

Placeholders client_placeholders(const TargetFile& target, const ClusterSettings& settings,
                                 const std::vector<Host>& hosts) {
  return with_shared(
      {{{"folder", target.file.parent_path().string()},
        {"timeout", fmt::format("{:g}", std::chrono::duration<double>(settings.request_timeout).count())}}},
      settings, hosts);
}

Placeholders node_placeholders(const TargetFile& target, const ClusterSettings& settings,
                               const std::vector<Host>& hosts, const Host& own) {
  const nemesis::Role* role = nemesis::role_of(settings.roles, own.name);
  const std::string number = role == nullptr           ? replaced(own.name, "n", "")
                             : role->nodes.size() == 1 ? "1"
                                                       : own.name.substr(role->name.size());
  return with_shared({{{"name", own.name},
                       {"number", number},
                       {"ip", own.ip},
                       {"port", std::to_string(own.port)},
                       {"data", own.directory.string()},
                       {"folder", target.file.parent_path().string()}}},
                     settings, hosts);
}

// The flags of a run whose placeholders reach a program of the store.
Words passed_flags(const TargetFile& target) {
  std::string text;
  for (const Words* words : {&target.node, &target.sidecar, &target.initialise, &target.client, &target.environment})
    text += fmt::format("{} ", fmt::join(*words, " "));
  for (const auto& [name, own] : target.single_nodes)
    text += fmt::format("{} {} ", fmt::join(own.command, " "), fmt::join(own.environment, " "));
  Words flags = {"replicas", "read-quorum", "write-quorum", "merge"};
  std::erase_if(flags, [&text](const std::string& flag) {
    return text.find("{" + replaced(flag, "-", "_") + "}") == std::string::npos;
  });
  return flags;
}

// True if writes to this kind of data name what they replace.
bool has_contexts(const TargetFile& target, DataType data) {
  return usage_of(data).has_tags || (rules_of(data).siblings && target.siblings);
}

// The default settings of a run of this workload.
ClusterSettings settings_for_workload(const std::string& workload, const TargetFile& target) {
  const TargetPromise& promise = target.promises.at(workload);
  const DataType data = workloads::data_of(workload);
  ClusterSettings settings = target.settings;
  checkers::Guarantees& declared = settings.declared;
  // No checker judges a cart as one linearizable object.
  declared.order = usage_of(data).has_tags ? std::min(promise.order, Order::kReadAfterWrite) : promise.order;
  if (promise.linearizable()) declared.last_write_wins = false;
  settings.rules = &settings.rules->promising(declared.order);
  settings.rules->derive_quorums(settings, {.nodes = target.nodes, .by_majorities = declared.linearizable()}, {});
  settings.plain = !has_contexts(target, data);
  settings.isolation = promise.isolation;
  if (target.dumps) settings.repairs_within = std::chrono::seconds(target.repair_seconds);
  return settings;
}

Traits traits_of(const TargetFile& target) {
  using std::chrono::seconds;
  Traits traits{.name = target.name,
                .capabilities = {Capability::kBlackBox, Capability::kSimulation},
                .data = target.workloads,
                .nodes = target.nodes,
                .starts_one_by_one = target.one_by_one,
                .starts_within = seconds(target.start_seconds),
                .stops_within = seconds(target.stop_seconds),
                // Even a linearizable store needs a wait before the final reads. Otherwise a timed-out write could take
                // effect between two final reads, and make them differ.
                .settles_within = seconds(target.settle_seconds)};
  traits.has_leader = !target.leader.empty() || !target.leader_request.empty();
  traits.log_findings = target.log_findings;
  traits.never_logged = target.never_logged;
  traits.sometimes_logged = target.sometimes_logged;
  if (!target.integrity.empty())
    traits.integrity =
        target.node_during_integrity == "stopped" ? Traits::Integrity::kStopped : Traits::Integrity::kRunning;
  traits.has_old_version = !target.old_node.empty();
  traits.max_value_bytes = target.max_value_bytes;
  traits.max_outage = seconds(target.max_outage_seconds);
  traits.survives_wrong_clocks = target.survives_wrong_clocks;
  traits.folder = target.file.parent_path();
  traits.speaks_http = target.requests.protocol == Protocol::kHttp;
  traits.may_change = target.may_change;
  traits.workload_program = target.workload;
  traits.model_program = target.model;
  traits.may_fail = target.may_fail;
  if (!target.rules.empty()) traits.capabilities.push_back(Capability::kRules);
  if (target.settings.survives_kill()) traits.capabilities.push_back(Capability::kRestart);
  if (target.promises.contains("lin-kv")) traits.capabilities.push_back(Capability::kCas);
  if (target.siblings) traits.capabilities.push_back(Capability::kSiblings);
  if (target.siblings || target.promises.contains("cart")) traits.capabilities.push_back(Capability::kContexts);
  if (!target.join.empty()) traits.capabilities.push_back(Capability::kMembership);
  if (target.dumps) {
    traits.capabilities.push_back(Capability::kDump);
    traits.dumps = &json_dumps();
    traits.repairs_within = seconds(target.repair_seconds);
  }
  traits.passed_flags = passed_flags(target);
  bool sloppy = false;
  for (const auto& [workload, promise] : target.promises) {
    traits.settings_by_workload[workload] = settings_for_workload(workload, target);
    sloppy = sloppy || !promise.linearizable();
  }
  if (sloppy) traits.capabilities.push_back(Capability::kSloppy);
  traits.settings = traits.settings_by_workload.at(target.workloads.front());
  return traits;
}

// True if the node's command `ready` runs in its image.
bool is_asked_in_image(const SingleNode& node, const TargetFile& target) {
  return target.settings.roles.empty() ? target.ready_in_image : node.has_image();
}

class ProgramTarget : public System {
 public:
  ProgramTarget(TargetFile target, TargetImages images, std::map<std::string, Words> become)
      : System(traits_of(target)), target_(std::move(target)), images_(std::move(images)), become_(std::move(become)) {
    traits_.images = images_.setup();
  }

  Launch launch(const ClusterSettings& settings, const std::vector<Host>& hosts, size_t index) const override {
    const Placeholders known = node_placeholders(target_, settings, hosts, hosts[index]);
    const bool is_newcomer = index >= known.peers.size() && !target_.newcomer.empty();
    const auto filled = [&known](const Words& words) { return *fill_in(words, known); };
    // The node itself, and the commands that run in its image, may see its folders under other paths.
    const SingleNode own = target_.settings_of(hosts[index].name);
    const Placeholders of_node = own.has_image() ? images_.inside(known, hosts[index].name) : known;
    const auto for_node = [&of_node](const Words& words) { return *fill_in(words, of_node); };
    const auto as_node = [&](const Words& words) {
      if (own.has_image()) return images_.node(hosts[index], for_node(words), for_node(own.environment));
      return on_host(for_node(words), for_node(own.environment), own);
    };
    const auto as_command = [&](const Words& words, bool in_image) {
      return in_image ? images_.command_on(hosts[index], for_node(words), for_node(own.environment)) : filled(words);
    };
    Launch launch{.node = as_node(is_newcomer ? target_.newcomer : own.command),
                  .sidecar = on_host(filled(target_.sidecar), filled(own.environment), own),
                  .ready = as_command(own.ready, is_asked_in_image(own, target_)),
                  .initialise = as_command(target_.initialise, target_.initialise_in_image),
                  .is_leader = filled(target_.leader),
                  .join = filled(target_.join),
                  .leave = filled(target_.leave),
                  .old_node = target_.old_node.empty() ? Words() : as_node(target_.old_node),
                  .integrity = on_host(filled(target_.integrity), filled(own.environment), own),
                  .rules = filled(target_.rules)};
    for (const nemesis::Role& role : settings.roles) {
      if (role.nodes.empty()) launch.jobs[role.name] = command_of_job(role.name, hosts[index], known);
    }
    for (const auto& [name, fault] : target_.faults) {
      Words restart = for_node(fault.restart_with);
      if (!restart.empty()) restart.insert(restart.begin(), launch.node.begin(), launch.node.end());
      launch.faults[name] = {filled(fault.begin), filled(fault.end), fault.node == "wiped", std::move(restart)};
    }
    return launch;
  }

  std::unique_ptr<Connector> connector(Io& io, const std::vector<Host>& hosts,
                                       const ClusterSettings& settings) const override {
    const Protocol protocol = target_.requests.protocol;
    if (protocol != Protocol::kNone)
      return std::make_unique<SocketConnector>(
          io, protocol == Protocol::kHttp ? http_wire(target_.requests.headers) : resp_wire());
    const Placeholders known = client_placeholders(target_, settings, hosts);
    return std::make_unique<ProgramConnector>(
        io, images_.runs_clients() ? images_.client(hosts.front(), *fill_in(target_.client, images_.inside(known)))
                                   : *fill_in(target_.client, known));
  }
  std::unique_ptr<Script> script(const workloads::Operation& operation) const override {
    if (has_contexts(target_, operation.kind)) return context_script(operation);
    if (target_.requests.protocol == Protocol::kNone) return json_script(operation);
    return template_script(target_.requests, operation.kind, json_script(operation));
  }
  Procedure procedure(const ClusterSettings& settings) const override {
    Procedure procedure = System::procedure(settings);
    // A store of locks is pinged with a release, which every node may refuse.
    if (!rules_of(first_data()).exclusive) procedure.serves_within = traits_.starts_within;
    return procedure;
  }
  // If the harness talks to the node directly, without a client program, any answer shows that the node is running.
  Question ping() const override {
    const Request request = json_ping(first_data());
    if (target_.requests.protocol == Protocol::kNone) return {request, is_alive, is_success};
    return {filled_request(target_.requests, first_data(), request), [](const Reply&) { return true; }};
  }
  Question ready(std::chrono::milliseconds /*calm*/) const override {
    if (target_.requests.protocol == Protocol::kNone) return ping();
    return {ping().request,
            [this](const Reply& reply) { return is_ready_answer(target_.requests, first_data(), reply); },
            [this](const Reply& reply) { return is_served_read(target_.requests, first_data(), reply); }};
  }
  std::optional<Question> leads() const override {
    if (target_.leader_request.empty()) return std::nullopt;
    return leader_question(target_.requests.protocol, target_.leader_request, target_.leader_answer);
  }

  Description describe(const ClusterSettings& settings, DataType data) const override {
    Description description = System::describe(settings, data);
    if (settings.declares_merge && has_items(data)) description.front().text += ", merge: " + to_string(settings.merge);
    return description;
  }

 private:
  Status check_settings(const ClusterSettings& settings, DataType data, int /*nodes*/) const override {
    const bool picks_one = rules_of(data).siblings && settings.declared.last_write_wins;
    if (!has_contexts(target_, data) || !(settings.one_value() || picks_one)) return {};
    return std::unexpected(fmt::format(
        "{} keeps concurrent writes of a {} as siblings, so it cannot be checked as linearizable or as a single value",
        name(), name_of(data)));
  }
  DataType first_data() const { return workloads::data_of(target_.workloads.front()); }

  Words command_of_job(const std::string& role, const Host& any, const Placeholders& outside) const {
    const SingleNode job = target_.settings_of(role);
    const Placeholders known = job.has_image() ? images_.inside(outside) : outside;
    const Words command = *fill_in(job.command, known), environment = *fill_in(job.environment, known);
    return job.has_image() ? images_.job(any, role, command, environment) : on_host(command, environment, job);
  }

  // Extends the command so that it runs with `environment`, and as the user of `node`, unless that is an image's.
  Words on_host(const Words& command, const Words& environment, const SingleNode& node) const {
    if (command.empty()) return {};
    Words words = node.has_image() ? Words() : become_.at(node.user);
    if (!environment.empty()) words.emplace_back("/usr/bin/env");
    words.insert(words.end(), environment.begin(), environment.end());
    words.insert(words.end(), command.begin(), command.end());
    return words;
  }

  const TargetFile target_;
  const TargetImages images_;
  const std::map<std::string, Words> become_;  // by user
};

// True if the program of this field, such as "ready.command", is that of an image.
bool runs_in_image(const std::string& field, const TargetFile& target) {
  for (const SingleNode& own : target.single_nodes | std::views::values) {
    if (own.has_image() && field.starts_with(own.section + ".")) return true;  // only that of a role names its own
  }
  if (field == "client.command") return !target.client_image.source.empty();
  if (field == "initialise.command") return target.initialise_in_image;
  if (field == "ready.command" || field.ends_with(".ready")) return target.ready_in_image;
  const bool starts_node = field.starts_with("node.") || field == "members.start" || field == "upgrade.from";
  return starts_node && !target.node_image.source.empty();
}

}  // namespace

std::expected<std::unique_ptr<System>, std::string> make_program_target(const std::filesystem::path& file) {
  auto target = read_target_file(file);
  if (!target) return std::unexpected(target.error());
  const auto bad = [&](const std::string& field, const std::string& why) {
    return std::unexpected(fmt::format("{}: line {}: {}: {}", file.string(), target->lines.at(field), field, why));
  };
  // Fill in the placeholders for a dummy host, so that mistakes are found before anything starts.
  const Placeholders host = node_placeholders(*target, target->settings, {Host{}}, {});
  const Placeholders folder = {{{"folder", target->file.parent_path().string()}}};
  const Placeholders client = client_placeholders(*target, target->settings, {Host{}});
  std::vector<std::pair<std::string, Words*>> commands = {{"node.command", &target->node},
                                                          {"sidecar.command", &target->sidecar},
                                                          {"initialise.command", &target->initialise},
                                                          {"ready.command", &target->ready},
                                                          {"leader.command", &target->leader},
                                                          {"members.start", &target->newcomer},
                                                          {"members.join", &target->join},
                                                          {"members.leave", &target->leave},
                                                          {"upgrade.from", &target->old_node},
                                                          {"integrity.command", &target->integrity},
                                                          {"rules.command", &target->rules},
                                                          {"client.command", &target->client},
                                                          {"workload.command", &target->workload},
                                                          {"model.command", &target->model}};
  for (auto& [name, fault] : target->faults) {
    commands.emplace_back(fmt::format("fault.{}.begin", name), &fault.begin);
    commands.emplace_back(fmt::format("fault.{}.end", name), &fault.end);
    if (auto filled = fill_in(fault.restart_with, host); !filled)
      return bad(fmt::format("fault.{}.restart_with", name), filled.error());
  }
  for (SingleNode& own : target->single_nodes | std::views::values) {
    commands.emplace_back(own.section + ".command", &own.command);
    commands.emplace_back(own.section + ".ready", &own.ready);
    if (auto filled = fill_in(own.environment, host); !filled) return bad(own.section + ".environment", filled.error());
  }
  if (auto filled = fill_in(target->environment, host); !filled) return bad("environment", filled.error());
  for (const auto& [field, command] : commands) {
    if (command->empty()) continue;
    const bool is_client = command == &target->client;
    const bool knows_no_hosts = command == &target->workload || command == &target->model;
    auto filled = fill_in(*command, is_client ? client : knows_no_hosts ? folder : host);
    if (!filled) return bad(field, filled.error());
    if (knows_no_hosts) *command = std::move(*filled);
    if (runs_in_image(field, *target)) continue;
    const auto name = fill_in({command->front()}, folder);
    auto program = find_program_of(target->file.parent_path(), name ? name->front() : command->front());
    if (!program) return bad(field, program.error());
    command->front() = *program;
  }
  auto images = TargetImages::load(*target);
  if (!images) return bad(images.error().field, images.error().why);
  std::map<std::string, Words> users = {{"", {}}};
  for (const std::string& name : target->program_names()) {
    const SingleNode own = target->settings_of(name);
    if (own.has_image() || users.contains(own.user)) continue;
    const auto become = become_user(own.user);
    if (!become) return bad(target->user.empty() ? own.section + ".user" : "user", become.error());
    users.emplace(own.user, *become);
  }
  for (nemesis::Role& role : target->settings.roles) {
    if (role.nodes.empty()) continue;
    const SingleNode own = target->settings_of(role.nodes.front());
    role.has_files = own.has_image() ? images->has_data(role.nodes.front()) : own.mentions("{data}");
  }
  return std::make_unique<ProgramTarget>(std::move(*target), std::move(*images), std::move(users));
}

}  // namespace harness
