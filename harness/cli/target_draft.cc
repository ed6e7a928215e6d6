#include "harness/cli/target_draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/base/printable.h"

namespace harness {
namespace {

std::string toml_string(const std::string& text) {
  std::string quoted = "\"";
  for (const char letter : text) {
    const auto code = static_cast<unsigned char>(letter);
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter == '\n'               ? "\\n"
              : code < ' ' || code == 0x7f ? fmt::format("\\u{:04x}", code)
                                           : std::string(1, letter);
  }
  return quoted + "\"";
}

std::string toml_list(TargetDraft::Words words) {
  constexpr size_t kMaxLine = 110;
  for (std::string& word : words) word = toml_string(word);
  const std::string line = fmt::format("[{}]", fmt::join(words, ", "));
  return line.size() <= kMaxLine ? line : fmt::format("[\n  {},\n]", fmt::join(words, ",\n  "));
}

std::string variables_section(const std::string& name, const std::map<std::string, std::string>& variables) {
  std::string text = variables.empty() ? "" : fmt::format("\n[{}]\n", name);
  for (const auto& [variable, value] : variables) {
    const bool is_bare =
        std::ranges::all_of(variable, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
    text += fmt::format("{} = {}\n", is_bare ? variable : toml_string(variable), toml_string(value));
  }
  return text;
}

TargetDraft::Node common_to(const std::vector<TargetDraft::Node>& nodes) {
  TargetDraft::Node common = nodes.front();
  const auto keep_if_equal = [&](auto TargetDraft::Node::*field) {
    for (const TargetDraft::Node& node : nodes) {
      if (node.*field != nodes.front().*field) common.*field = {};
    }
  };
  keep_if_equal(&TargetDraft::Node::command);
  keep_if_equal(&TargetDraft::Node::ready);
  keep_if_equal(&TargetDraft::Node::entry_point);
  keep_if_equal(&TargetDraft::Node::working_directory);
  keep_if_equal(&TargetDraft::Node::data);
  keep_if_equal(&TargetDraft::Node::port);
  for (const auto table : {&TargetDraft::Node::environment, &TargetDraft::Node::mounts}) {
    for (const TargetDraft::Node& node : nodes) {
      std::erase_if(common.*table, [&theirs = node.*table](const auto& each) {
        return !theirs.contains(each.first) || theirs.at(each.first) != each.second;
      });
    }
  }
  return common;
}

// The fields that both [node] and the section of one node can have, where they differ from `usual`.
std::string container_fields(const TargetDraft::Node& node, const TargetDraft::Node& usual) {
  const auto comment = [](const auto& field) { return (field.is_guess ? "a guess: " : "") + on_one_line(field.about); };
  std::string text;
  if (node.data != usual.data) text += fmt::format("{}  # {}\n", data_line(node.data.value), comment(node.data));
  if (node.port != usual.port) text += fmt::format("port = {}  # {}\n", node.port.value, comment(node.port));
  if (node.working_directory != usual.working_directory)
    text += fmt::format("workdir = {}\n", toml_string(node.working_directory));
  if (node.entry_point != usual.entry_point) text += fmt::format("entrypoint = {}\n", toml_list(*node.entry_point));
  return text;
}

std::string draft_comment(const TargetDraft& draft) {
  std::string text = "# `harness target check FILE` tries this file. docs/reference/target-files.md has all fields.\n";
  if (!draft.left_out.empty()) text += "#\n# Left out of the compose file:\n";
  for (const std::string& each : draft.left_out) text += fmt::format("#   {}\n", on_one_line(each));
  return text;
}

std::string draft_head(const TargetDraft& draft) {
  const std::string text = fmt::format(R"(nodes = {}
workloads = ["register"]  # also "counter", "set", "lin-kv" and others, if the client has their operations
promises = "{}"  # what the store guarantees: "eventual", "read-after-write" or "linearizable"
# survives = "nothing"  # if a node that is killed may lose acknowledged writes
# may_lose_seconds = 2  # if it acknowledges writes at once, and syncs them within this time
)",
                                       draft.nodes.size(), draft.nodes.size() == 1 ? "linearizable" : "eventual");
  if (!draft.user.empty()) return text + fmt::format("user = {}\n", toml_string(draft.user));
  return draft.image.empty() ? text
                             : text + "# user = \"NAME\"  # without root: the user that the entry point switches to\n";
}

std::string draft_node_section(const TargetDraft& draft, const TargetDraft::Node& common) {
  std::string text = "\n[node]\n";
  if (!draft.image.empty())
    text += fmt::format("image = {}\n{}", toml_string(draft.image), container_fields(common, {}));
  text += draft.image.empty()
              ? "# The node must stay in the foreground, listen on {ip}:{port}, and keep its files in {data}.\n"
              : "# A command follows the image's entry point. Every node is reached by its name.\n";
  text += "# {name} is n1, n2 and so on, and {peers:NAME=IP:PORT} lists all nodes.\n";
  return common.command.empty() ? text : text + fmt::format("command = {}\n", toml_list(common.command));
}

// The fields of one node or role, where they differ from `common`.
std::string own_fields(const TargetDraft::Node& node, const TargetDraft::Node& common) {
  std::string fields;
  if (!node.host_name.empty()) fields += fmt::format("hostname = {}\n", toml_string(node.host_name));
  if (!node.aliases.empty()) fields += fmt::format("aliases = {}\n", toml_list(node.aliases));
  fields += container_fields(node, common);
  if (node.command != common.command) fields += fmt::format("command = {}\n", toml_list(node.command));
  if (node.ready != common.ready) fields += fmt::format("ready = {}\n", toml_list(node.ready));
  return fields;
}

std::string draft_single_node(size_t number, TargetDraft::Node node, const TargetDraft::Node& common) {
  const std::string fields = own_fields(node, common);
  for (const auto& [name, value] : common.environment) node.environment.erase(name);
  for (const auto& [path, source] : common.mounts) node.mounts.erase(path);
  return (fields.empty() ? "" : fmt::format("\n[node.n{}]\n{}", number, fields)) +
         variables_section(fmt::format("node.n{}.mounts", number), node.mounts) +
         variables_section(fmt::format("node.n{}.environment", number), node.environment);
}

std::string draft_client_section(const TargetDraft& draft) {
  if (draft.protocol.empty()) {
    const std::string program = "{folder}/" + without_placeholders(draft.client_program);
    return fmt::format("\n[client]\ncommand = {}\n", toml_list({"python3", program, "{timeout}"}));
  }
  const std::string text = fmt::format("\n[client]\nprotocol = \"{}\"\n", draft.protocol);
  return draft.protocol != "http" ? text : text + R"(
[client.register]  # replace these with the store's requests
read = "GET /{key}"
write = "PUT /{key} {value}"
)";
}

std::string draft_role_section(const TargetDraft::Node& node) {
  const TargetDraft::Role& role = node.role;
  std::string text = fmt::format("\n[role.{}]\nimage = {}\n", role.name, toml_string(role.image));
  if (role.nodes > 1) text += fmt::format("nodes = {}\n", role.nodes);
  if (role.serves_clients) text += "serves_clients = true\n";
  if (role.is_job) text += "job = true\n";
  if (role.is_restarted) text += "restart = true\n";
  if (!role.after.empty()) text += fmt::format("after = {}\n", toml_list(role.after));
  if (!role.user.empty()) text += fmt::format("user = {}\n", toml_string(role.user));
  return text + own_fields(node, {}) + variables_section(fmt::format("role.{}.mounts", role.name), node.mounts) +
         variables_section(fmt::format("role.{}.environment", role.name), node.environment);
}

std::string draft_application(const TargetDraft& draft) {
  const std::string program = "{folder}/" + without_placeholders(draft.client_program);
  std::string text = draft.protocol.empty() ? R"(workloads = ["custom"])" : R"(workloads = ["register"]
promises = "eventual"  # what clients may rely on: "eventual", "read-after-write" or "linearizable")";
  text += R"(
settle_seconds = 5  # after the last fault, the application has this long to finish its work
# A role that need not survive a power cut says survives = "kill", and one that must not be killed says "nothing".
)";
  for (const TargetDraft::Node& node : draft.nodes) text += draft_role_section(node);
  if (!draft.protocol.empty()) return text + draft_client_section(draft);
  return text + fmt::format(R"(
[workload]
command = {}
# may_fail = []  # the operations that a healthy application may go on refusing; all others must succeed again

[client]
command = {}

[rules]
command = {}
)",
                            toml_list({"python3", program, "workload"}),
                            toml_list({"python3", program, "client", "{timeout}"}),
                            toml_list({"python3", program, "rules"}));
}

}  // namespace

std::string without_placeholders(const std::string& text) {
  std::string escaped;
  for (size_t at = 0; at < text.size(); ++at)
    escaped.append(text[at] == '{' && text.find('}', at) != std::string::npos ? 2 : 1, text[at]);
  return escaped;
}

std::string data_line(const TargetDraft::Words& folders) {
  return "data = " + (folders.size() == 1 ? toml_string(folders.front()) : toml_list(folders));
}

std::string target_file_text(const TargetDraft& draft) {
  if (draft.has_roles()) return draft_comment(draft) + draft_application(draft);
  const TargetDraft::Node common = common_to(draft.nodes);
  std::string text = draft_comment(draft) + draft_head(draft) + draft_node_section(draft, common);
  text += variables_section("node.mounts", common.mounts) + variables_section("environment", common.environment);
  for (size_t i = 0; i < draft.nodes.size(); ++i) text += draft_single_node(i + 1, draft.nodes[i], common);
  if (std::ranges::any_of(draft.nodes, [](const TargetDraft::Node& node) { return !node.ready.empty(); })) {
    text += "\n[ready]  # the health check\nin_image = true\n";
    if (!common.ready.empty()) text += fmt::format("command = {}\n", toml_list(common.ready));
  }
  return text + draft_client_section(draft);
}

}  // namespace harness
