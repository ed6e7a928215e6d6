#include "harness/cli/compose_roles.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>
#include <set>

#include "harness/systems/program/target_roles.h"

namespace harness {
namespace {

using RoleNames = std::map<std::string, std::string>;  // by service

std::string mistake_in_choice(const ComposeJson& all, const ComposeChoice& choice, const TargetDraft::Words& profiles) {
  TargetDraft::Words replaced;
  for (const std::string& image : choice.images) {
    if (!image.contains('=')) return fmt::format("say which service runs this image: --image SERVICE={}", image);
    replaced.push_back(image.substr(0, image.find('=')));
  }
  for (const auto& [flag, names] :
       {std::pair("--serving", choice.serving), {"--without", choice.without}, {"--image", replaced}}) {
    for (const std::string& name : names) {
      if (all.contains(name)) continue;
      return fmt::format("it has no service {}: correct {}. Its services are {}", name, flag,
                         fmt::join(all.get<ComposeJson::object_t>() | std::views::keys, ", "));
    }
  }
  for (const std::string& name : choice.serving) {
    if (std::ranges::contains(choice.without, name)) return fmt::format("both --serving and --without name {}", name);
    if (const std::string profile = missing_profile(all[name], profiles); !profile.empty())
      return fmt::format("{} starts only with --profile {}", name, profile);
    if (runs_to_its_end(name, all) || replicas_of(all[name]) == 0)
      return fmt::format("{} does not keep running, so clients cannot talk to it: correct --serving", name);
  }
  return "";
}

// The names of a role and of its nodes.
std::set<std::string> names_in_role(const std::string& role, size_t nodes) {
  std::set<std::string> names = {role};
  for (size_t number = 1; nodes > 1 && number <= nodes; ++number) names.insert(fmt::format("{}{}", role, number));
  return names;
}

// A role has the name of its service, or else the nearest that is allowed and free.
RoleNames role_names_for(const TargetDraft::Words& services, const ComposeJson& all) {
  RoleNames roles;
  std::set<std::string> taken;
  for (const std::string& service : services) {
    std::string stem;
    for (const unsigned char letter : service) {
      if (std::isalpha(letter) != 0 || (std::isdigit(letter) != 0 && !stem.empty()))
        stem += static_cast<char>(std::tolower(letter));
    }
    const size_t nodes = replicas_of(all[service]);
    const auto is_taken = [&](const std::string& name) {
      return taken.contains(name) || (name != service && all.contains(name));
    };
    std::string name = stem.substr(0, kMaxRoleName);
    for (int tries = 1;
         !mistake_in_role_name(name).empty() || std::ranges::any_of(names_in_role(name, nodes), is_taken); ++tries) {
      const std::string ending = tries == 1 ? "role" : fmt::format("role{}", tries);
      name = stem.substr(0, kMaxRoleName - ending.size()) + ending;
    }
    taken.merge(names_in_role(name, nodes));
    roles[service] = name;
  }
  return roles;
}

// Compose may wait only for the start of a service. The harness then still waits until it is ready, unless both run the
// same program: the members of a cluster need each other to get ready.
TargetDraft::Words roles_before(const std::string& service, const ComposeJson& all, const RoleNames& roles) {
  std::set<std::string> before, seen;
  for (TargetDraft::Words left = {service}; !left.empty();) {
    const ComposeJson& waiting = all[left.back()];
    left.pop_back();
    for (const auto& each : compose_field(waiting, "depends_on").items()) {
      if (!all.contains(each.key())) continue;
      const bool is_peer = compose_text(each.value(), "condition") == "service_started" &&
                           origin_of(all[each.key()], all) == origin_of(all[service], all);
      if (roles.contains(each.key()) && !is_peer) {
        before.insert(roles.at(each.key()));
      } else if (seen.insert(each.key()).second) {
        left.push_back(each.key());
      }
    }
  }
  return {before.begin(), before.end()};
}

bool is_restarted(const ComposeJson& service) {
  const ComposeJson& policy = compose_field(compose_field(service, "deploy"), "restart_policy");
  if (!policy.is_null()) return compose_text(policy, "condition") != "none";
  return !compose_text(service, "restart").empty() && service["restart"] != "no";
}

// An image that the user gives for one service also serves the others that run the same program.
std::string image_of_service(const std::string& name, const ComposeJson& project, const ComposeChoice& choice) {
  const ComposeJson& all = project.at("services");
  std::string image = compose_text(all[name], "image");
  if (image.empty()) image = fmt::format("{}-{}", project.value("name", "project"), name);  // as Compose builds it
  for (const std::string& given : choice.images | std::views::reverse) {
    const std::string service = given.substr(0, given.find('='));
    if (origin_of(all[service], all) == origin_of(all[name], all)) image = given.substr(service.size() + 1);
    if (service == name) break;
  }
  return image;
}

TargetDraft::Node role_of_service(const std::string& name, const ComposeJson& project, const ComposeChoice& choice,
                                  const RoleNames& roles) {
  const ComposeJson &all = project.at("services"), &service = all[name];
  const bool is_job = runs_to_its_end(name, all);
  TargetDraft::Node node = node_of_service(name, service, "");
  node.role = {.name = roles.at(name),
               .image = image_of_service(name, project, choice),
               .user = compose_text(service, "user"),
               .nodes = is_job ? 1 : replicas_of(service),
               .after = roles_before(name, all, roles),
               .serves_clients = std::ranges::contains(choice.serving, name),
               .is_restarted = !is_job && is_restarted(service),
               .is_job = is_job};
  if (node.role.nodes > 1) node.aliases.insert(node.aliases.begin(), node.host_name);
  if (node.role.nodes > 1 || node.host_name == node.role.name || is_job) node.host_name.clear();
  if (is_job) node.aliases = node.ready = {};
  return node;
}

}  // namespace

std::expected<ComposedCluster, std::string> roles_of_services(const ComposeJson& project, const ComposeChoice& choice,
                                                              const TargetDraft::Words& profiles) {
  const ComposeJson& all = project.at("services");
  if (const std::string mistake = mistake_in_choice(all, choice, profiles); !mistake.empty())
    return std::unexpected(mistake);
  ComposedCluster application;
  TargetDraft& draft = application.draft;
  TargetDraft::Words started;
  size_t nodes = 0;
  for (const auto& each : all.items()) {
    const bool starts = !std::ranges::contains(choice.without, each.key()) && replicas_of(each.value()) > 0 &&
                        missing_profile(each.value(), profiles).empty();
    (starts ? started : draft.left_out).push_back(starts ? each.key() : "the service " + each.key());
    if (starts && !runs_to_its_end(each.key(), all)) nodes += replicas_of(each.value());
  }
  if (nodes > static_cast<size_t>(kMaxTargetNodes)) {
    return std::unexpected(
        fmt::format("it starts {} containers, but at most {} are possible: leave services out with --without", nodes,
                    kMaxTargetNodes));
  }
  const RoleNames roles = role_names_for(started, all);
  for (const std::string& name : started) {
    const TargetDraft::Role& role = draft.nodes.emplace_back(role_of_service(name, project, choice, roles)).role;
    application.services.emplace_back(files_and_ports_of(name, project)).nodes = role.is_job ? 0 : role.nodes;
    if (const auto unused = unused_fields(all[name], {"depends_on", "restart", "deploy.restart_policy"});
        !unused.empty())
      draft.left_out.push_back(fmt::format("of {}: {}", name, fmt::join(unused, ", ")));
  }
  mark_shared_mounts(application.services);
  return application;
}

}  // namespace harness
