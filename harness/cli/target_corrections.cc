#include "harness/cli/target_corrections.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>

#include "harness/base/printable.h"
#include "harness/cli/target_draft.h"
#include "harness/hosts/images/roots.h"

namespace harness {
namespace {

bool runs_from_image(const System& system, const Host& host) {
  return system.traits().images && system.traits().images->runs(host.name);
}

// `lines` has the new line of each node that needs one. A node's own section overrides [node], so the line can go to
// [node] only if the nodes agree both before and after the change.
std::string lines_to_change(const std::map<std::string, std::string>& lines, Session& session,
                            const auto& present_value) {
  const std::vector<Host>& hosts = session.environment().hosts.hosts();
  const bool is_common =
      lines.size() == hosts.size() && std::ranges::all_of(hosts, [&](const Host& host) {
        return lines.at(host.name) == lines.begin()->second && present_value(host) == present_value(hosts.front());
      });
  std::map<std::string, std::string> by_section;
  for (const auto& [node, line] : lines) {
    const nemesis::Role* role = nemesis::role_of(session.settings().cluster.roles, node);
    by_section.emplace(role != nullptr ? "role." + role->name : is_common ? "node" : "node." + node, line);
  }
  std::string text;
  for (const auto& [section, line] : by_section) text += fmt::format("\n    under [{}]: {}", section, line);
  return text;
}

// 0 if the client gets no answer in its protocol there, 1 if it gets a refusal, and 2 if its request is served.
int quality_of_answer(const System& system, Session& session, Host host, uint16_t port) {
  host.port = port;
  const Question ready = system.ready({});
  const auto connection = session.environment().connector.connect(host, system.traits().greeting, 0);
  std::optional<Connection::Outcome> outcome;
  connection->send(ready.request, std::max<Millis>(session.settings().cluster.request_timeout, std::chrono::seconds(2)),
                   [&outcome](Connection::Outcome got) { outcome = std::move(got); });
  session.environment().loop.run_until([&outcome] { return outcome.has_value(); });
  if (!outcome->answered || !ready.is_yes(outcome->reply)) return 0;
  return !ready.is_served || ready.is_served(outcome->reply) ? 2 : 1;
}

bool has_any_file(const std::filesystem::path& folder) {
  return std::ranges::any_of(entry_names(folder), [&folder](const std::string& name) {
    std::error_code ignored;
    return !is_directory(symlink_status(folder / name, ignored)) || has_any_file(folder / name);
  });
}

// The folder that a store was given for `file`: the outermost that it made itself, or the empty one of the image that
// holds that. Renames inside it then keep working.
std::filesystem::path data_folder_for(const std::filesystem::path& file, const std::filesystem::path& image) {
  const auto is_in_image = [&image](const std::filesystem::path& path) {
    return entry_status(image / path.relative_path()).has_value();
  };
  std::filesystem::path folder = file.parent_path();
  if (is_in_image(folder)) return folder;
  while (!is_in_image(folder.parent_path())) folder = folder.parent_path();
  return entry_names(image / folder.parent_path().relative_path()).empty() ? folder.parent_path() : folder;
}

// The folders outside the node's disk that hold its data, as the node sees them.
std::set<std::string> folders_with_data(const ImageSetup& images, const std::string& node,
                                        const OutsideFiles::Found& found) {
  std::set<std::string> folders;
  for (const OutsideFiles::File& file : found.with_data) {
    if (file.node == node) folders.insert(data_folder_for(file.path, images.node(node).image));
    for (const auto& [path, source] : images.node(node).mounts) {
      if (file.node.empty() && file.path != source && is_within(file.path, source)) folders.insert(path);
    }
  }
  folders.erase("/");  // it cannot be a data folder
  return folders;
}

}  // namespace

std::string port_corrections(const System& system, Session& session) {
  const std::vector<Host>& hosts = session.environment().hosts.hosts();
  std::map<std::string, std::string> lines;
  std::string facts;
  for (const Host& host : hosts | std::views::take(serving_nodes(session.settings()))) {
    if (!runs_from_image(system, host)) continue;
    std::set<uint16_t> open, on_loopback;
    for (const auto& [port, is_local] : session.testbed().listening(host.name))
      (is_local ? on_loopback : open).insert(port);
    std::erase_if(on_loopback, [&open](uint16_t port) { return open.contains(port); });
    std::map<int, std::vector<uint16_t>> by_quality;
    for (const uint16_t port : open) by_quality[quality_of_answer(system, session, host, port)].push_back(port);
    if (!on_loopback.empty() && !open.contains(host.port)) {
      facts += fmt::format(
          "{} takes connections to {} only from its own host; to use such a port, make the store listen on 0.0.0.0\n",
          host.name, fmt::join(on_loopback, ", "));
    }
    if (open.empty() || by_quality.rbegin()->second == std::vector{host.port}) continue;
    auto& [quality, best] = *by_quality.rbegin();
    facts += fmt::format("{} listens on {}, and the client gets {}\n", host.name, fmt::join(open, ", "),
                         quality > 0 ? fmt::format("an answer on {}", fmt::join(best, ", ")) : "no answer there");
    const bool is_among_them = std::erase(best, host.port) > 0;
    if (quality == 0 && (is_among_them || best.size() > 1)) continue;
    lines[host.name] = fmt::format("port = {}{}", best.front(), is_among_them || best.size() > 1 ? "  # a guess" : "");
  }
  if (lines.empty()) return facts.substr(0, facts.size() - 1);
  return facts + "Change the target file, and check it again:" + lines_to_change(lines, session, [](const Host& host) {
           return host.port;
         });
}

std::string data_corrections(const System& system, Session& session, const OutsideFiles::Found& found) {
  const ImageSetup* images = system.traits().images.get();
  const std::vector<Host>& hosts = session.environment().hosts.hosts();
  std::map<std::string, std::string> lines;
  std::set<std::string> unmounted;
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (!runs_from_image(system, hosts[i])) continue;
    const ImageSetup::Node node = images->node(hosts[i].name);
    const std::set<std::string> missing = folders_with_data(*images, hosts[i].name, found);
    if (missing.empty()) continue;
    std::vector<std::string> folders;
    for (size_t part = 0; part < node.data.size(); ++part) {
      const std::filesystem::path& disk = session.testbed().data_folders()[i];
      if (has_any_file(node.data.size() == 1 ? disk : disk / std::to_string(part + 1)))
        folders.push_back(node.data[part]);
    }
    for (const std::string& folder : missing) {
      if (folders.empty() || !is_within(folder, folders.back())) folders.push_back(folder);
      if (node.mounts.contains(folder)) unmounted.insert(on_one_line(folder));
    }
    lines[hosts[i].name] = data_line(folders);
  }
  if (lines.empty()) return "";
  return "Disk faults would miss what the workload wrote. Change the target file, and check it again:" +
         lines_to_change(lines, session, [images](const Host& host) { return images->node(host.name).data; }) +
         (unmounted.empty() ? "" : fmt::format("\n    remove from the mounts: {}", fmt::join(unmounted, ", ")));
}

}  // namespace harness
