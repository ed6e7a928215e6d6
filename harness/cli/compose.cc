#include "harness/cli/compose.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "harness/base/comma_list.h"
#include "harness/cli/compose_config.h"
#include "harness/cli/compose_roles.h"
#include "harness/cli/compose_service.h"
#include "harness/systems/program/target_file.h"

namespace harness {
namespace {

constexpr char kAdviceForApplications[] =
    "To test all services as one application, name those that clients talk to with --serving";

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
  return std::unexpected(
      fmt::format("several images have as many services: name the nodes with --services. {}", kAdviceForApplications));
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
      return std::unexpected(fmt::format("{} has no image yet: build it, and name the result with --image. {}", name,
                                         kAdviceForApplications));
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
    TargetDraft::Words unused = unused_fields(service, {});
    // The first node decides the user, which such a target file has only once.
    if (compose_field(service, "user") != compose_field(first, "user")) unused.insert(unused.begin(), "its own user");
    if (!unused.empty()) draft.left_out.push_back(fmt::format("of {}: {}", name, fmt::join(unused, ", ")));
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
    if (!choice.serving.empty()) {
      return roles_of_services(project, choice, profiles).transform_error([&file](const std::string& error) {
        return file + ": " + error;
      });
    }
    const ComposeJson& all = project.at("services");
    auto cluster =
        (choice.services.empty() ? services_of_commonest_image(all, profiles) : choice.services)
            .and_then([&](const auto& chosen) { return cluster_of_services(project, chosen, !choice.images.empty()); });
    if (!cluster) return std::unexpected(file + ": " + cluster.error());
    std::set<std::string> chosen;
    for (const ComposedCluster::Service& service : cluster->services) chosen.insert(service.name);
    if (choice.services.empty() && chosen.size() < all.size())
      cluster->guess =
          fmt::format("the nodes are the most services that share one image; name others with --services. {}",
                      kAdviceForApplications);
    return cluster;
  } catch (const ComposeJson::exception& error) {
    return std::unexpected(fmt::format("{}: Compose printed something unexpected: {}", file, error.what()));
  }
}

}  // namespace harness
