#include "harness/cli/compose.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/base/command.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"
#include "harness/systems/program/replaced.h"

namespace harness {
namespace {

using ComposeJson = nlohmann::json;

tl::expected<std::string, std::string> run_compose(const std::string& file) {
  if (const auto readable = read_file(file); !readable) return readable;
  std::vector<std::string> argv = {find_program("docker-compose")};
  if (argv[0].empty()) argv = {find_program("docker"), "compose"};
  constexpr char kRemedy[] = "install Docker Compose 2 or later (conda-forge's package is docker-compose)";
  if (argv[0].empty()) return tl::unexpected(fmt::format("neither docker-compose nor docker is on PATH: {}", kRemedy));
  argv.insert(argv.end(), {"--file", absolute(std::filesystem::path(file)), "config", "--format", "json"});
  auto command = Command::start({.argv = argv, .errors_apart = true});
  if (!command) return tl::unexpected(command.error());
  const Finished end = command->wait();
  if (end.exit_code != 0) {
    return tl::unexpected(fmt::format("Compose cannot read {}. Correct the file, or {}:\n{}", file, kRemedy,
                                      end.errors.substr(0, end.errors.find_last_not_of('\n') + 1)));
  }
  fmt::print(stderr, "{}", defused(end.errors));  // such as variables that are not set
  return replaced(end.output, "$$", "$");         // Compose prints a compose file, in which $ is escaped
}

// Null if the field is missing. Null has no items.
const ComposeJson& compose_field(const ComposeJson& object, const char* name) {
  static const ComposeJson kNull;
  return object.contains(name) ? object[name] : kNull;
}

std::string compose_text(const ComposeJson& object, const char* name) {
  return compose_field(object, name).is_null() ? "" : object[name].get<std::string>();
}

tl::expected<TargetDraft::Words, std::string> services_of_commonest_image(const ComposeJson& services) {
  std::map<std::string, TargetDraft::Words> by_image;
  for (const auto& each : services.items()) {
    if (each.value().contains("image")) by_image[compose_text(each.value(), "image")].push_back(each.key());
  }
  if (by_image.empty()) return tl::unexpected(std::string("no service names an image: add `image:` beside `build:`"));
  const auto size = [](const auto& group) { return group.second.size(); };
  const auto& largest = *std::ranges::max_element(by_image, {}, size);
  if (std::ranges::count(by_image, size(largest), size) == 1) return largest.second;
  return tl::unexpected(std::string("several images have as many services: name the nodes with --services"));
}

TargetDraft::Words health_check_of(const ComposeJson& service) {
  const ComposeJson& check = compose_field(service, "healthcheck");
  if (compose_field(check, "test").size() < 2 || compose_field(check, "disable") == true) return {};
  TargetDraft::Words words = check["test"];
  if (words.front() == "CMD-SHELL") words.insert(words.begin() + 1, {"/bin/sh", "-c"});
  words.erase(words.begin());
  std::ranges::transform(words, words.begin(), without_placeholders);
  return words;
}

TargetDraft::Node node_of_service(const std::string& name, const ComposeJson& service) {
  TargetDraft::Node node{.ready = health_check_of(service), .host_name = compose_text(service, "hostname")};
  for (const ComposeJson& word : compose_field(service, "command")) node.command.push_back(without_placeholders(word));
  for (const auto& each : compose_field(service, "environment").items()) {
    if (!each.value().is_null()) node.environment[each.key()] = without_placeholders(each.value());
  }
  if (node.host_name.empty()) node.host_name = name;
  std::set<std::string> aliases = {name, compose_text(service, "container_name")};
  for (const ComposeJson& network : compose_field(service, "networks")) {
    for (const ComposeJson& alias : compose_field(network, "aliases")) aliases.insert(alias.get<std::string>());
  }
  std::erase_if(aliases, [&node](const std::string& alias) { return alias.empty() || alias == node.host_name; });
  node.aliases.assign(aliases.begin(), aliases.end());
  return node;
}

// The first node decides the fields that a target file has only once.
TargetDraft::Words unused_fields(const ComposeJson& service, const ComposeJson& first) {
  static const std::set<std::string> kUsed = {"image",    "command", "environment", "healthcheck", "hostname",
                                              "networks", "volumes", "ports",       "expose",      "container_name"};
  TargetDraft::Words unused;
  for (const char* name : {"entrypoint", "user"}) {
    if (compose_field(service, name) != compose_field(first, name)) unused.push_back(fmt::format("its own {}", name));
  }
  for (const auto& each : service.items()) {
    if (!kUsed.contains(each.key()) && each.key() != "entrypoint" && each.key() != "user" && !each.value().is_null())
      unused.push_back(each.key());
  }
  for (const ComposeJson& network : compose_field(service, "networks")) {
    if (network.contains("ipv4_address")) unused.push_back("its address " + compose_text(network, "ipv4_address"));
  }
  return unused;
}

// A host name belongs to one node, but Compose lets several services have the same alias.
void leave_out_shared_aliases(TargetDraft& draft) {
  std::map<std::string, int> uses;
  for (const TargetDraft::Node& node : draft.nodes) {
    for (const std::string& alias : node.aliases) ++uses[alias];
  }
  for (const auto& [alias, count] : uses) {
    if (count == 1) continue;
    for (TargetDraft::Node& node : draft.nodes) std::erase(node.aliases, alias);
    draft.left_out.push_back(fmt::format("the alias {}, which several services share", alias));
  }
}

tl::expected<ComposedCluster, std::string> cluster_of_services(const ComposeJson& all,
                                                               const TargetDraft::Words& chosen) {
  ComposedCluster cluster{{}, chosen, {}, {}, {}};
  TargetDraft& draft = cluster.draft;
  const ComposeJson& first = compose_field(all, chosen.front().c_str());
  draft.image = compose_text(first, "image");
  draft.user = compose_text(first, "user");
  if (!compose_field(first, "entrypoint").is_null()) draft.entry_point = first["entrypoint"].get<TargetDraft::Words>();
  std::set<std::string> volumes, binds;
  std::set<int> ports;
  for (const std::string& name : chosen) {
    if (!all.contains(name)) return tl::unexpected(fmt::format("it has no service {}: correct --services", name));
    const ComposeJson& service = all[name];
    if (draft.image.empty() || compose_text(service, "image") != draft.image)
      return tl::unexpected(fmt::format("all nodes must name the same image, but {} does not", name));
    draft.nodes.push_back(node_of_service(name, service));
    if (const auto unused = unused_fields(service, first); !unused.empty())
      draft.left_out.push_back(fmt::format("of {}: {}", name, fmt::join(unused, ", ")));
    for (const ComposeJson& mount : compose_field(service, "volumes"))
      (compose_text(mount, "type") == "volume" ? volumes : binds).insert(compose_text(mount, "target"));
    for (const ComposeJson& port : compose_field(service, "ports")) ports.insert(port.at("target").get<int>());
    for (const ComposeJson& port : compose_field(service, "expose"))
      ports.insert(std::atoi(port.get<std::string>().c_str()));
  }
  for (const auto& each : all.items()) {
    if (std::ranges::count(chosen, each.key()) == 0) draft.left_out.push_back("the service " + each.key());
  }
  leave_out_shared_aliases(draft);
  cluster.volumes.assign(volumes.begin(), volumes.end());
  cluster.binds.assign(binds.begin(), binds.end());
  cluster.ports.assign(ports.begin(), ports.end());
  return cluster;
}

}  // namespace

tl::expected<ComposedCluster, std::string> read_compose_file(const std::string& file,
                                                             std::vector<std::string> services) {
  const auto printed = run_compose(file);
  if (!printed) return tl::unexpected(printed.error());
  try {
    const ComposeJson all = ComposeJson::parse(*printed).at("services");
    return (services.empty() ? services_of_commonest_image(all) : std::move(services))
        .and_then([&all](const TargetDraft::Words& chosen) { return cluster_of_services(all, chosen); })
        .map_error([&file](const std::string& why) { return file + ": " + why; });
  } catch (const ComposeJson::exception& error) {
    return tl::unexpected(fmt::format("{}: Compose printed something unexpected: {}", file, error.what()));
  }
}

}  // namespace harness
