#include "harness/cli/compose.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/base/comma_list.h"
#include "harness/cli/compose_config.h"
#include "harness/systems/program/target_file.h"

namespace harness {
namespace {

using ComposeJson = nlohmann::json;

// Null if the field is missing. Null has no items.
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

// The profile that would start this service, or "" if it starts anyway.
std::string missing_profile(const ComposeJson& service, const TargetDraft::Words& profiles) {
  const ComposeJson& own = compose_field(service, "profiles");
  const bool is_started = own.empty() || std::ranges::count(profiles, "*") > 0 ||
                          std::any_of(own.begin(), own.end(), [&profiles](const ComposeJson& each) {
                            return std::ranges::count(profiles, each.get<std::string>()) > 0;
                          });
  return is_started ? "" : own.front().get<std::string>();
}

// Equal for services that run the same program. Those that are built alike may each name the result differently.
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

// A service that another waits for to end only sets something up.
bool runs_to_its_end(const std::string& name, const ComposeJson& all) {
  return std::any_of(all.begin(), all.end(), [&name](const ComposeJson& each) {
    return compose_text(compose_field(compose_field(each, "depends_on"), name.c_str()), "condition") ==
           "service_completed_successfully";
  });
}

std::expected<TargetDraft::Words, std::string> services_of_commonest_image(const ComposeJson& all,
                                                                           const TargetDraft::Words& profiles) {
  struct Group {
    TargetDraft::Words started;
    size_t containers = 0, containers_in_profiles = 0;
    std::string profile;
  };
  std::map<std::string, Group> by_origin;
  for (const auto& each : all.items()) {
    if (runs_to_its_end(each.key(), all) || replicas_of(each.value()) == 0) continue;
    Group& group = by_origin[origin_of(each.value(), all)];
    const std::string profile = missing_profile(each.value(), profiles);
    if (profile.empty()) group.started.push_back(each.key());
    if (!profile.empty()) group.profile = profile;
    (profile.empty() ? group.containers : group.containers_in_profiles) += replicas_of(each.value());
  }
  if (by_origin.empty()) return std::unexpected(std::string("it starts no service"));
  const auto size = [](const auto& each) { return each.second.containers; };
  const Group& largest = std::ranges::max_element(by_origin, {}, size)->second;
  for (const auto& [origin, group] : by_origin) {
    if (group.containers == 0 && group.containers_in_profiles >= largest.containers) {
      return std::unexpected(fmt::format(
          "the nodes may be in the profile {0}: give --profile {0}, or name the nodes with --services", group.profile));
    }
  }
  if (std::ranges::count(by_origin, largest.containers, size) == 1) return largest.started;
  return std::unexpected(std::string("several images have as many services: name the nodes with --services"));
}

TargetDraft::Words health_check_of(const ComposeJson& service) {
  const ComposeJson& check = compose_field(service, "healthcheck");
  if (compose_field(check, "test").size() < 2 || compose_field(check, "disable") == true) return {};
  TargetDraft::Words words = check["test"];
  if (words.front() == "CMD-SHELL") words.insert(words.begin() + 1, {"/bin/sh", "-c"});
  words.erase(words.begin());
  std::ranges::transform(words, words.begin(), with_variables);
  return words;
}

// `container` is the name that Compose gives to one of several replicas, or "".
TargetDraft::Node node_of_service(const std::string& name, const ComposeJson& service, const std::string& container) {
  TargetDraft::Node node{.ready = health_check_of(service), .working_directory = compose_text(service, "working_dir")};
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
  ComposedCluster::Service found{name};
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

// The first node decides the user, which a target file has only once.
TargetDraft::Words unused_fields(const ComposeJson& service, const ComposeJson& first) {
  static const std::set<std::string> kUsed = {"image",       "build",    "command",  "entrypoint", "environment",
                                              "healthcheck", "hostname", "networks", "ports",      "expose",
                                              "volumes",     "configs",  "secrets",  "user",       "container_name",
                                              "working_dir", "profiles", "scale"};
  TargetDraft::Words unused;
  if (compose_field(service, "user") != compose_field(first, "user")) unused.emplace_back("its own user");
  for (const auto& each : service.items()) {
    if (!kUsed.contains(each.key()) && each.key() != "deploy" && !each.value().is_null()) unused.push_back(each.key());
  }
  for (const auto& each : compose_field(service, "deploy").items()) {
    if (each.key() != "replicas" && !each.value().empty()) unused.push_back("deploy." + each.key());
  }
  for (const ComposeJson& network : compose_field(service, "networks")) {
    if (network.contains("ipv4_address")) unused.push_back("its address " + compose_text(network, "ipv4_address"));
  }
  return unused;
}

void mark_shared_mounts(std::vector<ComposedCluster::Service>& services) {
  std::map<std::string, std::set<const ComposedCluster::Service*>> users;
  for (const ComposedCluster::Service& service : services) {
    for (const ComposedCluster::Mount& mount : service.mounts) users[mount.source + mount.volume].insert(&service);
  }
  users.erase("");
  for (ComposedCluster::Service& service : services) {
    for (ComposedCluster::Mount& mount : service.mounts)
      mount.is_shared = users[mount.source + mount.volume].size() > 1;
  }
}

std::expected<ComposedCluster, std::string> cluster_of_services(const ComposeJson& project,
                                                                const TargetDraft::Words& chosen, bool has_image) {
  const ComposeJson& all = project.at("services");
  ComposedCluster cluster;
  TargetDraft& draft = cluster.draft;
  const ComposeJson& first = compose_field(all, chosen.front().c_str());
  draft.image = compose_text(first, "image");
  draft.user = compose_text(first, "user");
  for (const std::string& name : chosen) {
    if (!all.contains(name)) return std::unexpected(fmt::format("it has no service {}: correct --services", name));
    const ComposeJson& service = all[name];
    if (!has_image && draft.image.empty())
      return std::unexpected(fmt::format("{} has no image yet: build it, and name the result with --image", name));
    if (!has_image && origin_of(service, all) != origin_of(first, all)) {
      return std::unexpected(
          fmt::format("all nodes must run the same image, but {} does not: correct --services, or give --image", name));
    }
    const size_t replicas = replicas_of(service);
    if (replicas == 0 || draft.nodes.size() + replicas > static_cast<size_t>(kMaxTargetNodes))
      return std::unexpected(
          fmt::format("{} has {} replicas, but a cluster has 1 to {} nodes", name, replicas, kMaxTargetNodes));
    for (size_t replica = 1; replica <= replicas; ++replica) {
      const std::string container = fmt::format("{}-{}-{}", project.value("name", "project"), name, replica);
      draft.nodes.push_back(node_of_service(name, service, replicas > 1 ? container : ""));
      cluster.services.push_back(files_and_ports_of(name, project));
    }
    if (const auto unused = unused_fields(service, first); !unused.empty())
      draft.left_out.push_back(fmt::format("of {}: {}", name, fmt::join(unused, ", ")));
  }
  for (const auto& each : all.items()) {
    if (std::ranges::count(chosen, each.key()) == 0) draft.left_out.push_back("the service " + each.key());
  }
  mark_shared_mounts(cluster.services);
  return cluster;
}

}  // namespace

std::expected<ComposedCluster, std::string> read_compose_file(const std::string& file, const ComposeChoice& choice) {
  TargetDraft::Words profiles = choice.profiles;
  if (const char* usual = std::getenv("COMPOSE_PROFILES"); usual != nullptr && profiles.empty())
    profiles = comma_list(usual);
  try {
    // Compose prints only the services that would start. But the others may be the nodes, or may be unusable here.
    auto printed = compose_config(file, {"*"});
    if (!printed) printed = compose_config(file, profiles);
    if (!printed) return std::unexpected(printed.error());
    const ComposeJson& project = *printed;
    const ComposeJson& all = project.at("services");
    auto cluster =
        (choice.services.empty() ? services_of_commonest_image(all, profiles) : choice.services)
            .and_then([&](const auto& chosen) { return cluster_of_services(project, chosen, choice.has_image); });
    if (!cluster) return std::unexpected(file + ": " + cluster.error());
    std::set<std::string> chosen;
    for (const ComposedCluster::Service& service : cluster->services) chosen.insert(service.name);
    if (choice.services.empty() && chosen.size() < all.size())
      cluster->guess = "the nodes are the most services that share one image; name others with --services";
    return cluster;
  } catch (const ComposeJson::exception& error) {
    return std::unexpected(fmt::format("{}: Compose printed something unexpected: {}", file, error.what()));
  }
}

}  // namespace harness
