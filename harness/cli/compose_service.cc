#include "harness/cli/compose_service.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "harness/cli/compose_config.h"

namespace harness {

const ComposeJson& compose_field(const ComposeJson& object, const char* name) {
  static const ComposeJson kNull;
  return object.contains(name) ? object[name] : kNull;
}

std::string compose_text(const ComposeJson& object, const char* name) {
  return compose_field(object, name).is_null() ? "" : object[name].get<std::string>();
}

size_t replicas_of(const ComposeJson& service) {
  const ComposeJson& replicas = compose_field(compose_field(service, "deploy"), "replicas");
  return replicas.is_null() ? service.value("scale", size_t{1}) : replicas.get<size_t>();
}

std::string missing_profile(const ComposeJson& service, const TargetDraft::Words& profiles) {
  const ComposeJson& own = compose_field(service, "profiles");
  const bool is_started = own.empty() || std::ranges::count(profiles, "*") > 0 ||
                          std::any_of(own.begin(), own.end(), [&profiles](const ComposeJson& each) {
                            return std::ranges::count(profiles, each.get<std::string>()) > 0;
                          });
  return is_started ? "" : own.front().get<std::string>();
}

std::string origin_of(const ComposeJson& service, const ComposeJson& all) {
  std::string image = compose_text(service, "image");
  for (const ComposeJson& each : all) {
    const ComposeJson& build = compose_field(each, "build");
    if (!build.is_null() && (&each == &service || (!image.empty() && compose_text(each, "image") == image)))
      return ComposeJson{compose_field(build, "context"), compose_field(build, "dockerfile"),
                         compose_field(build, "target")}
          .dump();
  }
  return image;
}

bool runs_to_its_end(const std::string& name, const ComposeJson& all) {
  return std::any_of(all.begin(), all.end(), [&name](const ComposeJson& each) {
    return compose_text(compose_field(compose_field(each, "depends_on"), name.c_str()), "condition") ==
           "service_completed_successfully";
  });
}

TargetDraft::Words command_of_health_check(TargetDraft::Words words) {
  if (words.size() < 2) return {};
  if (words.front() == "CMD-SHELL") words.insert(words.begin() + 1, {"/bin/sh", "-c"});
  words.erase(words.begin());
  std::ranges::transform(words, words.begin(), with_variables);
  return words;
}

TargetDraft::Node node_of_service(const std::string& name, const ComposeJson& service, const std::string& container) {
  TargetDraft::Node node{.working_directory = compose_text(service, "working_dir")};
  if (const ComposeJson& check = compose_field(service, "healthcheck"); compose_field(check, "disable") != true)
    node.ready = command_of_health_check(check.contains("test") ? check["test"] : ComposeJson::array());
  for (const ComposeJson& word : compose_field(service, "command")) node.command.push_back(with_variables(word));
  for (const auto& each : compose_field(service, "environment").items()) {
    if (!each.value().is_null()) node.environment[each.key()] = with_variables(each.value());
  }
  if (!compose_field(service, "entrypoint").is_null())
    node.entry_point = service["entrypoint"].get<TargetDraft::Words>();
  if (node.entry_point && std::ranges::any_of(*node.entry_point, has_variable)) {  // only a command has placeholders
    std::ranges::transform(*node.entry_point, std::inserter(node.command, node.command.begin()), with_variables);
    node.entry_point->clear();
  }
  node.host_name = container.empty() ? compose_text(service, "hostname") : container;
  if (node.host_name.empty()) node.host_name = name;
  std::set<std::string> aliases = {name, compose_text(service, "container_name")};
  for (const ComposeJson& network : compose_field(service, "networks")) {
    for (const ComposeJson& alias : compose_field(network, "aliases")) aliases.insert(alias.get<std::string>());
  }
  std::erase_if(aliases, [&node](const std::string& alias) { return alias.empty() || alias == node.host_name; });
  node.aliases.assign(aliases.begin(), aliases.end());
  return node;
}

ComposedCluster::Service files_and_ports_of(const std::string& name, const ComposeJson& project) {
  const ComposeJson& service = project.at("services").at(name);
  const ComposeJson& check = compose_field(service, "healthcheck");
  ComposedCluster::Service found{
      .name = name, .has_health_check_of_image = !check.contains("test") && compose_field(check, "disable") != true};
  for (const ComposeJson& mount : compose_field(service, "volumes")) {
    const std::string type = compose_text(mount, "type"), source = compose_text(mount, "source");
    if (type != "bind" && type != "volume") continue;  // a tmpfs is in memory, as the node's layer is
    found.mounts.push_back({compose_text(mount, "target"), type == "bind" ? source : "", type == "bind" ? "" : source,
                            compose_field(mount, "read_only") == true || (type == "bind" && source.empty())});
  }
  for (const auto& [kind, folder] : {std::pair("configs", "/"), {"secrets", "/run/secrets"}}) {
    for (const ComposeJson& used : compose_field(service, kind)) {
      const std::string source = compose_text(used, "source"), target = compose_text(used, "target");
      found.mounts.push_back({std::filesystem::path(folder) / (target.empty() ? source : target),
                              compose_text(compose_field(compose_field(project, kind), source.c_str()), "file"), "",
                              true});
    }
  }
  for (const ComposeJson& port : compose_field(service, "ports")) {
    if (compose_text(port, "protocol") != "udp") found.ports.push_back(port.at("target").get<int>());
  }
  if (!found.ports.empty()) return found;
  for (const ComposeJson& port : compose_field(service, "expose"))
    found.ports.push_back(port.is_string() ? std::atoi(port.get<std::string>().c_str()) : port.get<int>());
  return found;
}

TargetDraft::Words unused_fields(const ComposeJson& service, std::set<std::string> used) {
  used.insert({"image",          "build",       "command",  "entrypoint", "environment", "healthcheck",    "hostname",
               "networks",       "ports",       "expose",   "volumes",    "configs",     "secrets",        "user",
               "container_name", "working_dir", "profiles", "scale",      "deploy",      "deploy.replicas"});
  TargetDraft::Words unused;
  for (const auto& each : service.items()) {
    if (!used.contains(each.key()) && !each.value().is_null()) unused.push_back(each.key());
  }
  for (const auto& each : compose_field(service, "deploy").items()) {
    if (!used.contains("deploy." + each.key()) && !each.value().empty()) unused.push_back("deploy." + each.key());
  }
  for (const ComposeJson& network : compose_field(service, "networks")) {
    if (network.contains("ipv4_address")) unused.push_back("its address " + compose_text(network, "ipv4_address"));
  }
  return unused;
}

void mark_shared_mounts(std::vector<ComposedCluster::Service>& services) {
  std::map<std::string, std::set<std::pair<const ComposedCluster::Service*, size_t>>> users;
  for (const ComposedCluster::Service& service : services) {
    for (const ComposedCluster::Mount& mount : service.mounts) {
      for (size_t node = 0; node < service.nodes; ++node) users[mount.source + mount.volume].emplace(&service, node);
    }
  }
  users.erase("");
  for (ComposedCluster::Service& service : services) {
    for (ComposedCluster::Mount& mount : service.mounts)
      mount.is_shared = users[mount.source + mount.volume].size() > 1;
  }
}

}  // namespace harness
