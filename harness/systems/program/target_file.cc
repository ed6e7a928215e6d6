#include "harness/systems/program/target_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include <strings.h>
#include "checkers/check_options.h"
#include "checkers/transactions/models.h"
#include "harness/base/command.h"
#include "harness/systems/definite_errors.h"
#include "harness/systems/program/replaced.h"
#include "harness/systems/program/target_containers.h"
#include "harness/systems/program/target_fields.h"
#include "harness/systems/program/target_roles.h"
#include "harness/systems/store_rules.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;
using Problem = std::unexpected<std::string>;

constexpr int kMostMemoryMb = 1 << 20;
constexpr int kMaxOutageSeconds = 365 * 24 * 3600;
constexpr std::string_view kLinearizable = "linearizable", kEventual = "eventual", kReadAfterWrite = "read-after-write";

std::vector<std::string_view> workloads_of_target_files() {
  std::vector<std::string_view> names;
  for (const workloads::WorkloadInfo& workload : workloads::all_workloads()) {
    if (!workload.only_for_maelstrom) names.push_back(workload.name);
  }
  return names;
}

// The value of the placeholder `name`, or nothing if there is no such placeholder.
std::optional<std::string> value_of(const std::string& name, const Placeholders& known) {
  constexpr std::string_view kPeers = "peers", kUsual = "NAME=IP:PORT";
  if (name.starts_with(kVariablePrefix)) {
    const char* value = std::getenv(name.substr(kVariablePrefix.size()).c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  }
  if (!known.peers.empty() && name.rfind(kPeers, 0) == 0) {
    if (name.size() > kPeers.size() && name[kPeers.size()] != ':') return std::nullopt;
    const std::string form = name == kPeers ? std::string(kUsual) : name.substr(kPeers.size() + 1);
    Words peers;
    for (const Placeholders::Peer& peer : known.peers) {
      peers.push_back(replaced(replaced(replaced(form, "NAME", peer.name), "PORT", peer.port), "IP", peer.ip));
    }
    return fmt::format("{}", fmt::join(peers, ","));
  }
  const auto value =
      std::find_if(known.values.begin(), known.values.end(), [&name](const auto& each) { return each.first == name; });
  return value == known.values.end() ? std::nullopt : std::optional(value->second);
}

std::string names_of(const Placeholders& known) {
  std::vector<std::string_view> names;
  for (const auto& each : known.values) names.push_back(each.first);
  if (!known.peers.empty()) names.push_back("peers");
  return fmt::format("{}", fmt::join(names, ", "));
}

// Reads a section whose only field is `command`.
template <Words TargetFile::*command>
std::string read_command(Fields& fields, TargetFile& target) {
  read_words(fields, "command", target.*command, target);
  return fields.error();
}

std::string read_leader(Fields& fields, TargetFile& target) {
  read_words(fields, "command", target.leader, target);
  fields.seconds("election_seconds", std::chrono::milliseconds(10), std::chrono::hours(1),
                 target.settings.faults.elects_within);
  fields.text("request", target.leader_request);
  fields.text("answer_contains", target.leader_answer);
  const Requests::Protocol protocol = target.requests.protocol;
  const bool asks = !target.leader_request.empty(), needs_text = asks && protocol != Requests::Protocol::kNone;
  if (asks && !target.leader.empty()) fields.refuse("request", "give either a request or a command, not both");
  if (needs_text && split_request(protocol, target.leader_request).empty())
    fields.refuse("request", R"(expected a request such as "GET /status" for HTTP, or "INFO replication" for Redis)");
  if (needs_text && target.leader_answer.empty())
    fields.refuse("request", "this field also needs answer_contains, a text that only the leader's answer contains");
  if (!needs_text && fields.has("answer_contains"))
    fields.refuse("answer_contains", "this field applies only to a request by HTTP or Redis' protocol");
  if (std::string error = fields.error(); !error.empty()) return error;
  return asks || !target.leader.empty()
             ? ""
             : "[leader] command is missing: give a command that succeeds only for the leader, or a request";
}

std::string read_upgrade(Fields& fields, TargetFile& target) {
  read_words(fields, "from", target.old_node, target);
  if (std::string error = fields.error(); !error.empty()) return error;
  return target.old_node.empty() ? "[upgrade] from is missing: give the command that starts a node of the old version"
                                 : "";
}

std::string read_integrity(Fields& fields, TargetFile& target) {
  read_words(fields, "command", target.integrity, target);
  fields.one_of("node", {"stopped", "running"}, target.node_during_integrity);
  if (std::string error = fields.error(); !error.empty()) return error;
  return target.integrity.empty()
             ? "[integrity] command is missing: give a command that succeeds if a node's data is intact"
             : "";
}

std::string read_workload(Fields& fields, TargetFile& target) {
  fields.may_have("may_fail");
  if (fields.has("may_fail")) fields.codes("may_fail", target.may_fail.emplace());
  return read_command<&TargetFile::workload>(fields, target);
}

std::string read_rules(Fields& fields, TargetFile& target) {
  if (std::string error = read_command<&TargetFile::rules>(fields, target); !error.empty()) return error;
  return target.rules.empty() ? "[rules] command is missing: give the program that checks your rules" : "";
}

std::string read_log_patterns(Fields& fields, TargetFile& target) {
  for (const auto& [name, patterns] :
       {std::pair("never", &target.never_logged), {"sometimes", &target.sometimes_logged}}) {
    fields.words(name, *patterns);
    for (const std::string& pattern : *patterns) {
      const std::string why = pattern.empty() ? "it would match every line" : checkers::pattern_error(pattern);
      if (!why.empty()) fields.refuse(name, fmt::format("\"{}\" is not a usable regular expression: {}", pattern, why));
    }
  }
  return fields.error();
}

std::string read_members(Fields& fields, TargetFile& target) {
  read_words(fields, "start", target.newcomer, target);
  read_words(fields, "join", target.join, target);
  read_words(fields, "leave", target.leave, target);
  if (std::string error = fields.error(); !error.empty()) return error;
  if (!target.join.empty() && !target.leave.empty()) return "";
  return "[members] needs join and leave: commands that succeed once the node has joined or left";
}

std::string read_fault(const std::string& name, const toml::table& section, TargetFile& target) {
  TargetFault& fault = target.faults[name];
  Fields fields(section, fmt::format("fault.{}.", name));
  fields.one_of("node", {"running", "killed", "wiped"}, fault.node);
  read_words(fields, "begin", fault.begin, target);
  read_words(fields, "end", fault.end, target);
  read_words(fields, "restart_with", fault.restart_with, target);
  const bool is_maintenance = fault.node == "running" && fault.end.empty() && fault.restart_with.empty();
  bool is_routine = false;
  fields.boolean("routine", is_routine);
  if (is_routine && !is_maintenance)
    fields.refuse("routine", "only a fault that has nothing but `begin` can be routine");
  if (std::string error = fields.error(); !error.empty()) return error;
  target.settings.faults.custom.push_back({name, fault.node != "running", is_maintenance, is_routine});
  return fault.begin.empty() ? fmt::format("[fault.{}] begin is missing: give the command that injects the fault", name)
                             : "";
}

std::string read_faults(Fields& faults, TargetFile& target) {
  for (const auto& [key, value] : faults.table()) {
    const toml::table* fault = faults.section(key.str());
    if (!is_plain_name(key.str())) faults.refuse(key.str(), "a name may contain only letters, digits, - and _");
    if (!faults.error_so_far().empty()) return faults.error_so_far();
    if (std::string error = read_fault(std::string(key.str()), *fault, target); !error.empty()) return error;
  }
  return faults.error();
}

std::string read_headers(Fields& client, Requests& requests) {
  const toml::table* section = client.section("headers");
  if (section == nullptr) return "";
  if (requests.protocol != Requests::Protocol::kHttp) client.refuse("headers", "this field applies only to HTTP");
  Fields fields(*section, "client.headers.");
  for (const auto& [key, value] : *section) {
    const std::string name(key.str());
    fields.text(key.str(), requests.headers[name]);
    if (!is_plain_name(name) || requests.headers[name].find_first_of("\r\n") != std::string::npos)
      fields.refuse(name, "a header needs a name of letters, digits, - and _, and a value of one line");
    for (const char* own : {"Content-Length", "Transfer-Encoding", "Connection"}) {
      if (::strcasecmp(own, name.c_str()) == 0) fields.refuse(name, "this header is up to the harness");
    }
  }
  return fields.error();
}

std::string read_environment(Fields& fields, TargetFile& target) {
  return read_variables(fields, target.environment, target);
}

// Reads [ready] or [initialise].
template <Words TargetFile::*command, bool TargetFile::*in_image>
std::string read_start_command(Fields& fields, TargetFile& target) {
  fields.boolean("in_image", target.*in_image);
  if (target.*in_image) target.lines[fields.full_name("in_image")] = fields.line_of("in_image");
  refuse_without_image(fields, target.node_image, {"in_image"});
  return read_command<command>(fields, target);
}

std::string read_single_node(const std::string& name, const toml::table& section, TargetFile& target) {
  SingleNode& node = target.single_nodes[name];
  node.section = "node." + name;
  Fields fields(section, node.section + ".");
  read_words(fields, "command", node.command, target);
  read_words(fields, "ready", node.ready, target);
  read_host_names(fields, target.node_image, node);
  read_entry_point(fields, target.node_image, node.image.entry_point);
  if (std::string error = read_container(fields, target.node_image, node.container, target); !error.empty())
    return error;
  const toml::table* environment = fields.section("environment");
  if (std::string error = fields.error(); !error.empty() || environment == nullptr) return error;
  Fields variables(*environment, fields.full_name("environment."));
  return read_variables(variables, node.environment, target);
}

std::string read_node(Fields& fields, TargetFile& target) {
  read_words(fields, "command", target.node, target);
  read_image(fields, target.node_image, target);
  if (std::string error = read_container(fields, target.node_image, target.container, target); !error.empty())
    return error;
  for (const auto& [key, value] : fields.table()) {
    const std::string name(key.str());
    const int number = std::atoi(name.substr(std::min<size_t>(1, name.size()), 3).c_str());
    if (number < 1 || name != fmt::format("n{}", number)) continue;
    const toml::table* section = fields.section(key.str());
    if (number > target.nodes)
      fields.refuse(name, fmt::format("there is no such node, since nodes = {}", target.nodes));
    if (!fields.error_so_far().empty()) break;
    if (std::string error = read_single_node(name, *section, target); !error.empty()) return error;
  }
  refuse_shared_host_names(fields, target);
  return fields.error();
}

// The requests that the store's workloads need for one kind of data.
std::vector<KnownRequest> needed_requests(const Words& names, DataType data) {
  std::vector<KnownRequest> needed;
  for (const std::string& workload : names) {
    if (workloads::data_of(workload) != data) continue;
    for (const KnownRequest& known : known_requests(workload)) {
      if (std::ranges::count(needed, known.operation, &KnownRequest::operation) == 0) needed.push_back(known);
    }
  }
  return needed;
}

// Reads the requests for one kind of data. Redis' protocol has defaults, which a section may override.
std::string read_requests(Fields& client, DataType data, TargetFile& target) {
  Requests& requests = target.requests;
  static const toml::table kNone;
  const bool http = requests.protocol == Requests::Protocol::kHttp;
  const toml::table* section = client.section(name_of(data));
  Fields fields(section == nullptr ? kNone : *section, fmt::format("client.{}.", name_of(data)));
  Requests::Data& own = requests.data[data];
  fields.text("value", own.value);
  fields.codes("swapped", own.swapped);
  fields.codes("mismatch", own.mismatch);
  for (const KnownRequest& known : needed_requests(target.workloads, data)) {
    std::string& text = own.templates[std::string(known.operation)];
    if (!http) text = known.redis;
    fields.text(known.operation, text);
    const std::string why = template_error(requests.protocol, known.operation, text);
    if (fields.has(known.operation) && !why.empty()) fields.refuse(known.operation, why);
  }
  if (std::string error = fields.error(); !error.empty()) return error;
  for (const auto& [operation, text] : own.templates) {
    if (!text.empty()) continue;
    return fmt::format("[client.{}] {} is missing: give the request for this operation, as in \"{}\"", name_of(data),
                       operation,
                       operation == "read"     ? "GET /{key}"
                       : operation == "delete" ? "DELETE /{key}"
                       : operation == "cas"    ? "PUT /{key}?was={expected} {value}"
                                               : "PUT /{key} {value}");
  }
  return client.error_so_far();
}

// Reads a list of the store's errors. If the target file has no such list, `errors` stays as it is.
void read_errors(Fields& client, std::string_view field, Requests::Protocol protocol, Words& errors) {
  const bool http = protocol == Requests::Protocol::kHttp;
  client.codes(field, errors);
  if (!client.has(field)) return;
  if (protocol == Requests::Protocol::kNone) {
    return client.refuse(field,
                         "this field applies only with a protocol: a client program reports failed operations itself");
  }
  for (const std::string& error : errors) {
    if (http ? is_http_error(error) : is_redis_error(error)) continue;
    client.refuse(field, fmt::format("expected {}, not \"{}\"",
                                     http ? "a status from 300 to 599, as in 409 or \"503 no leader\""
                                          : "the first words of an error without its \"-\", as in \"NOLEADER\"",
                                     error));
  }
}

// Reads [client], which has either a program, or a protocol and requests.
std::string read_client(Fields& client, TargetFile& target) {
  for (const std::string& workload : target.workloads) client.may_have(name_of(workloads::data_of(workload)));
  read_words(client, "command", target.client, target);
  read_image(client, target.client_image, target);
  std::string protocol;
  client.one_of("protocol", {"http", "redis"}, protocol);
  if (!protocol.empty() && !target.client_image.source.empty())
    client.refuse("protocol", "this field cannot be combined with a client image");
  if (!protocol.empty() && !target.client.empty())
    client.refuse("protocol", "this field cannot be combined with a client command");
  if (!protocol.empty()) {
    target.requests.protocol = protocol == "http" ? Requests::Protocol::kHttp : Requests::Protocol::kRedis;
  }
  client.seconds("timeout_seconds", std::chrono::milliseconds(10), std::chrono::seconds(60),
                 target.settings.request_timeout);
  Requests& requests = target.requests;
  requests.definite_errors = protocol == "http" ? definite_http_errors() : definite_redis_errors();
  read_errors(client, "definite_errors", requests.protocol, requests.definite_errors);
  read_errors(client, "mismatch_errors", requests.protocol, requests.mismatch_errors);
  if (std::string error = read_headers(client, target.requests); !error.empty()) return error;
  client.boolean("dumps", target.dumps);
  if (!protocol.empty() && (target.dumps || target.siblings))
    client.refuse("protocol", "dumps and siblings need a client program: set command instead of protocol");
  if (!protocol.empty() && client.error().empty()) {
    for (const std::string& workload : target.workloads) {
      if (known_requests(workload).empty()) {
        client.refuse(
            "protocol",
            fmt::format("\"{}\" in workloads needs a client program: replace client.protocol with client.command",
                        workload));
      } else if (std::string error = read_requests(client, workloads::data_of(workload), target); !error.empty()) {
        return error;
      }
    }
  }
  if (!client.table().contains("definite_errors") && sends_scripts(requests))
    requests.definite_errors = definite_errors_of_redis_scripts();
  return client.error();
}

// Checks that the programs and files that the target needs exist. If one is missing, the error names the package that
// provides it.
std::string read_needs(Fields& needs, TargetFile& target) {
  for (const auto& [key, value] : needs.table()) {
    const std::string what(key.str());
    std::string package;
    needs.text(key.str(), package);
    const bool is_path = what.find('/') != std::string::npos;
    if (is_path ? fs::exists(target.file.parent_path() / what) : !find_program(what).empty()) continue;
    needs.refuse(key.str(), fmt::format("{}: install the package {}", is_path ? "not there" : "not on PATH", package));
  }
  return needs.error();
}

std::string what_is_missing(const TargetFile& target) {
  if (target.workloads.empty())
    return fmt::format("workloads is missing: list the workloads that the store supports, out of {}",
                       fmt::join(workloads_of_target_files(), ", "));
  for (const std::string& workload : target.workloads) {
    const DataType data = workloads::data_of(workload);
    if (is_transactional(data) && target.promises.at(workload).isolation.empty())
      return fmt::format("promises: {} needs a transaction isolation level, such as \"serializable\"", workload);
    if (data == DataType::kLog && target.promises.at(workload).order == Order::kReadAfterWrite)
      return R"(promises: a log is "eventual" or "linearizable")";
  }
  const bool custom = target.promises.contains("custom");
  if (target.workload.empty() == custom || (!custom && !target.model.empty()))
    return "\"custom\" in workloads and [workload] command must be given together, and [model] needs both";
  if (custom && target.model.empty() && target.rules.empty())
    return "nothing would check the workload custom: add [rules] or [model]";
  if (custom && target.promises.at("custom").linearizable() == target.model.empty())
    return target.model.empty() ? "promises: custom can be checked as \"linearizable\" only with a [model]"
                                : "promises: custom needs \"linearizable\" to be checked against its [model]";
  if (target.repair_seconds > 0 && !target.dumps) return "repair_seconds needs dumps = true in [client]";
  if (target.node.empty() && target.node_image.source.empty() && target.settings.roles.empty())
    return "[node] command is missing: give the command that starts a node";
  if (target.client.empty() && target.client_image.source.empty() &&
      target.requests.protocol == Requests::Protocol::kNone) {
    return "[client] command is missing: give the program that talks to the nodes, or set protocol to http or redis";
  }
  return "";
}

// Reads the consistency model in the field `name`: an order of operations, or an isolation level.
TargetPromise read_promise(Fields& fields, std::string_view name) {
  namespace transactions = checkers::transactions;
  std::string word(kEventual);
  fields.text(name, word);
  if (const auto model = transactions::model_named(word)) {
    word = name_of(*model);
  } else {
    Words known{std::string(kEventual), std::string(kLinearizable), std::string(kReadAfterWrite)};
    known.insert(known.end(), transactions::model_names().begin(), transactions::model_names().end());
    fields.one_of(name, known, word);
  }
  // For transactions on a single register, strict serializability is the same as linearizability.
  const std::string strictest(name_of(transactions::Model{}));
  if (word == kLinearizable || word == strictest) return {Order::kLinearizable, strictest};
  if (word == kReadAfterWrite) return {Order::kReadAfterWrite, ""};
  return {Order::kEventual, word == kEventual ? "" : word};
}

// Reads the field `promises`. It holds either one consistency model for all workloads, or a table with one for each.
std::string read_promises(const toml::table& table, Fields& top, TargetFile& target) {
  const toml::table* each = table["promises"].as_table();
  if (each == nullptr) {
    const TargetPromise promise = read_promise(top, "promises");
    for (const std::string& workload : target.workloads) target.promises[workload] = promise;
    return top.error_so_far();
  }
  top.may_have("promises");
  Fields fields(*each, "promises.");
  for (const std::string& workload : target.workloads) {
    const bool is_like_register = workload == "register-delete" && !fields.has(workload);
    target.promises[workload] = read_promise(fields, is_like_register ? std::string_view("register") : workload);
  }
  return fields.error();
}

// Reads N, R and W, and refuses those that contradict what the file promises.
void read_quorums(Fields& top, const checkers::Guarantees& guarantees, TargetFile& target) {
  ClusterSettings& c = target.settings;
  const bool named = top.has("replicas");
  top.number("replicas", 1, target.nodes, c.replicas);
  const auto promises = [&target](Order order) {
    return std::ranges::any_of(target.promises, [order](const auto& each) { return each.second.order == order; });
  };
  for (const auto& [name, quorum] :
       {std::pair("read_quorum", &c.read_quorum), std::pair("write_quorum", &c.write_quorum)}) {
    top.may_have(name);
    if (!named) {
      if (top.has(name)) top.refuse(name, "this field also needs replicas, the number of copies of each key");
      continue;
    }
    *quorum = majority(c.replicas);
    top.number(name, 1, c.replicas, *quorum);
    if (*quorum != majority(c.replicas) && promises(Order::kLinearizable))
      top.refuse(name, fmt::format("linearizable needs majority quorums, {} of {}", majority(c.replicas), c.replicas));
  }
  if (!named) return;
  c.rules = &rules_of_named_quorums();
  if (promises(Order::kReadAfterWrite) && c.read_quorum + c.write_quorum <= c.replicas) {
    top.refuse("promises", fmt::format("read-after-write needs R+W > N, but R={}, W={} and N={}", c.read_quorum,
                                       c.write_quorum, c.replicas));
  }
  if (guarantees.survives_lost_disks.value_or(0) >= c.write_quorum)
    top.refuse("survives_lost_disks",
               fmt::format("the value must be less than write_quorum, which is {}", c.write_quorum));
}

// A path that does not exist is no error: the first run may create it.
void read_may_change(Fields& top, TargetFile& target) {
  const fs::path folder = target.file.parent_path();
  Words paths;
  top.words("may_change", paths);
  const auto filled = fill_in(paths, {{{"folder", folder.string()}}});
  if (!filled) return top.refuse("may_change", filled.error());
  for (const std::string& path : *filled) {
    if (path.empty()) top.refuse("may_change", "a path is empty");
    target.may_change.push_back(folder / path);
  }
}

// The sections of a target file, in the order in which they are read.
constexpr std::pair<std::string_view, std::string (*)(Fields&, TargetFile&)> kSections[] = {
    {"needs", read_needs},
    {"node", read_node},
    {"sidecar", read_command<&TargetFile::sidecar>},
    {"initialise", read_start_command<&TargetFile::initialise, &TargetFile::initialise_in_image>},
    {"ready", read_start_command<&TargetFile::ready, &TargetFile::ready_in_image>},
    {"workload", read_workload},
    {"rules", read_rules},
    {"model", read_command<&TargetFile::model>},
    {"client", read_client},
    {"leader", read_leader},
    {"members", read_members},
    {"upgrade", read_upgrade},
    {"integrity", read_integrity},
    {"log", read_log_patterns},
    {"fault", read_faults},
    {"environment", read_environment},
    {"role", read_roles}};

// Reads what the store survives, and how it replicates and merges.
void read_guarantees(Fields& top, TargetFile& target) {
  checkers::Guarantees guarantees;
  std::string survives = "kill", conflicts, merge = to_string(Merge::kObservedRemove);
  top.one_of("survives", {"kill", "nothing"}, survives);
  guarantees.survives_kill = survives == "kill";
  top.boolean("survives_power_loss", guarantees.survives_power_loss);
  if (!guarantees.survives_kill && top.has("survives_power_loss") && guarantees.survives_power_loss)
    top.refuse("survives_power_loss", "a store that does not survive a kill cannot survive a power cut");
  bool survives_wrong_clocks = false;
  top.boolean("survives_wrong_clocks", survives_wrong_clocks);
  if (top.has("survives_wrong_clocks")) target.survives_wrong_clocks = survives_wrong_clocks;
  std::chrono::milliseconds may_lose{0};
  top.seconds("may_lose_seconds", std::chrono::milliseconds(1), std::chrono::seconds(60), may_lose);
  if (top.has("may_lose_seconds")) {
    if (!guarantees.survives_kill || top.has("survives_power_loss"))
      top.refuse("may_lose_seconds",
                 "this says what a power cut may lose, so leave out `survives` and `survives_power_loss`");
    guarantees.survives_power_loss = false;
    guarantees.may_lose = may_lose;
  }
  std::string may_lose_at = "power-cut";
  top.one_of("may_lose_at", {"power-cut", "kill"}, may_lose_at);
  guarantees.may_lose_at_kill = may_lose_at == "kill";
  if (top.has("may_lose_at") && !guarantees.may_lose) top.refuse("may_lose_at", "this needs may_lose_seconds");
  int lost_disks = 0;
  top.number("survives_lost_disks", 0, target.nodes - 1, lost_disks);
  if (top.has("survives_lost_disks")) guarantees.survives_lost_disks = lost_disks;
  top.one_of("conflicts", {"last-write-wins", "logical-clocks", "siblings"}, conflicts);
  guarantees.logical_clocks = conflicts == "logical-clocks";
  guarantees.last_write_wins = conflicts == "last-write-wins" || guarantees.logical_clocks;
  target.siblings = conflicts == "siblings";
  std::chrono::milliseconds clock_error{0};
  top.seconds("clock_error_seconds", std::chrono::seconds(0), std::chrono::seconds(60), clock_error);
  if (top.has("clock_error_seconds")) guarantees.clock_error = clock_error;
  if (guarantees.clock_error && !guarantees.last_write_wins && !top.has("merge"))
    top.refuse("clock_error_seconds",
               "clocks matter only if `conflicts` or `merge` says that timestamps choose between writes");

  target.settings = ClusterSettings::declaring(guarantees);
  top.one_of("merge", enum_names(Merge{}), merge);
  target.settings.merge = parse_enum<Merge>("merge", merge).value_or(Merge::kObservedRemove);
  target.settings.declares_merge = top.has("merge");
  read_quorums(top, guarantees, target);
}

std::string read(const toml::table& table, TargetFile& target) {
  Fields top(table, "");
  std::string start = "together";
  if (table["nodes"].is_table()) top.refuse("nodes", "there is no such section; did you mean [node]?");
  if (top.has("workload") && !table["workload"].is_table())
    top.refuse("workload", "there is no such field; did you mean workloads?");
  top.text("name", target.name);
  top.number("nodes", 1, kMaxTargetNodes, target.nodes);
  top.words("workloads", target.workloads);
  const std::vector<std::string_view> possible = workloads_of_target_files();
  for (const std::string& workload : target.workloads) {
    if (std::ranges::count(possible, workload) == 0)
      top.refuse("workloads", fmt::format("\"{}\" is not one of {}", workload, fmt::join(possible, ", ")));
  }
  if (!top.error_so_far().empty()) return top.error_so_far();
  if (std::string error = read_promises(table, top, target); !error.empty()) return error;
  top.number("settle_seconds", 0, 3600, target.settle_seconds);
  top.number("repair_seconds", 0, 3600, target.repair_seconds);
  read_guarantees(top, target);
  top.one_of("start", {"together", "one-by-one"}, start);
  top.number("start_seconds", 1, 3600, target.start_seconds);
  top.number("stop_seconds", 0, 3600, target.stop_seconds);
  top.number("max_value_bytes", 0, 1 << 30, target.max_value_bytes);
  top.number("max_outage_seconds", 0, kMaxOutageSeconds, target.max_outage_seconds);
  top.number("memory_mb", 0, kMostMemoryMb, target.settings.limits.memory_mb);
  top.words("log_findings", target.log_findings);
  if (std::count(target.log_findings.begin(), target.log_findings.end(), "") > 0)
    top.refuse("log_findings", "an empty string would match every line");
  read_may_change(top, target);
  top.text("user", target.user);
  if (top.has("user")) target.lines["user"] = top.line_of("user");
  for (const auto& section : kSections) top.may_have(section.first);
  if (std::string error = top.error(); !error.empty()) return error;  // further errors would only be consequences
  if (top.has("role")) refuse_beside_roles(top);
  for (const auto& [name, read_section] : kSections) {
    const toml::table* section = top.section(name);
    if (section == nullptr) continue;
    Fields fields(*section, fmt::format("{}.", name));
    if (std::string error = read_section(fields, target); !error.empty()) return error;
  }
  if (std::string error = top.error(); !error.empty()) return error;
  target.settings.programs_by_node = programs_by_node(target);
  target.one_by_one = start == "one-by-one";
  return what_is_missing(target);
}

}  // namespace

bool SingleNode::mentions(std::string_view placeholder) const {
  const auto has_it = [placeholder](const std::string& word) { return word.contains(placeholder); };
  return std::ranges::any_of(command, has_it) || std::ranges::any_of(environment, has_it);
}

Words TargetFile::node_names() const {
  Words names;
  for (const nemesis::Role& role : settings.roles) names.append_range(role.nodes);
  for (int number = 1; settings.roles.empty() && number <= nodes; ++number) names.push_back(fmt::format("n{}", number));
  return names;
}

Words TargetFile::program_names() const {
  Words names = node_names();
  for (const nemesis::Role& role : settings.roles) {
    if (role.nodes.empty()) names.push_back(role.name);
  }
  return names;
}

SingleNode TargetFile::settings_of(const std::string& node_name) const {
  SingleNode own = single_nodes.contains(node_name) ? single_nodes.at(node_name) : SingleNode();
  if (own.command.empty()) own.command = node;
  if (own.ready.empty()) own.ready = ready;
  own.environment.insert(own.environment.begin(), environment.begin(), environment.end());
  if (own.user.empty()) own.user = user;
  if (!own.has_image()) {
    own.image.source = node_image.source;
    own.image.section = node_image.section;
  }
  if (!own.image.entry_point) own.image.entry_point = node_image.entry_point;
  if (own.container.data.empty()) own.container.data = container.data;
  if (own.container.port == 0) own.container.port = container.port;
  if (own.container.working_directory.empty()) own.container.working_directory = container.working_directory;
  own.container.mounts.insert(container.mounts.begin(), container.mounts.end());
  return own;
}

std::expected<TargetFile, std::string> read_target_file(const fs::path& file) {
  TargetFile target;
  target.file = fs::absolute(file);
  target.name = file.stem().string();
  const auto done = read_toml(file, [&target](const toml::table& table) { return read(table, target); });
  if (!done) return Problem(done.error());
  return target;
}

std::expected<Words, std::string> fill_in(const Words& command, const Placeholders& known) {
  Words filled;
  for (const std::string& word : command) {
    std::string& out = filled.emplace_back();
    for (size_t at = 0; at < word.size();) {
      const size_t open = word.find('{', at), close = word.find('}', open);
      if (open == std::string::npos || close == std::string::npos) {
        out += word.substr(at);
        break;
      }
      if (word[open + 1] == '{') {
        out += word.substr(at, open + 1 - at);
        at = open + 2;
        continue;
      }
      const std::string name = word.substr(open + 1, close - open - 1);
      const std::optional<std::string> value = value_of(name, known);
      if (!value && name.starts_with(kVariablePrefix)) {
        return Problem(fmt::format("{{{}}} needs the variable {}, which is not set: export it in your shell", name,
                                   name.substr(kVariablePrefix.size())));
      }
      if (!value) return Problem(fmt::format("{{{}}} is not a placeholder: choose from {}", name, names_of(known)));
      out += word.substr(at, open - at) + *value;
      at = close + 1;
    }
  }
  return filled;
}

}  // namespace harness
