#include "harness/cli/draft_images.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "harness/base/paths.h"
#include "harness/cli/compose_service.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/images/image.h"

namespace harness {
namespace {

// Hidden files do not count, since they often only keep a folder in Git.
bool has_visible_entries(const std::filesystem::path& folder) {
  return std::ranges::any_of(entry_names(folder), [](const std::string& name) { return !name.starts_with('.'); });
}

enum class MountUse { kData, kFiles, kDataOrFiles, kNone };

MountUse use_of(const ComposedCluster::Mount& mount, const Image& image) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::file_status source = fs::status(mount.source, ignored);
  const bool may_be_data = !mount.is_read_only && !mount.is_shared;
  if (is_regular_file(source)) return MountUse::kFiles;
  if (exists(source) && !is_directory(source)) return MountUse::kNone;  // such as the engine's socket
  if (!has_visible_entries(mount.source)) {
    const bool is_missing_file = !mount.source.empty() && !exists(source) && fs::path(mount.path).has_extension();
    return may_be_data && !is_missing_file ? MountUse::kData : MountUse::kNone;
  }
  // A node's own folder has either its configuration, or the data of an earlier `docker compose up`.
  if (!may_be_data || is_within(mount.path, "/etc")) return MountUse::kFiles;
  return std::ranges::count(image.volumes, mount.path) > 0 ? MountUse::kData : MountUse::kDataOrFiles;
}

void choose_files(const Image& image, const ComposedCluster::Service& service, const std::string& file,
                  TargetDraft::Node& node, TargetDraft::Words& left_out) {
  auto& data = node.data = {.about = "what the service mounts. Disk faults reach only this"};
  const auto use = [&image](const ComposedCluster::Mount& mount) { return use_of(mount, image); };
  // Unlike a store, a program of an application may keep no files.
  const bool needs_data = node.role.name.empty();
  const bool has_data = std::ranges::count(service.mounts, MountUse::kData, use) > 0;
  std::vector<std::string> volumes = image.volumes;
  for (const ComposedCluster::Mount& mount : service.mounts) {
    const MountUse its_use = use(mount);
    const bool is_unclear = its_use == MountUse::kDataOrFiles;
    const bool is_data = its_use == MountUse::kData || (is_unclear && needs_data && !has_data && image.volumes.empty());
    if (is_data && !node.role.is_job) {
      data.value.push_back(mount.path);
    } else if (!is_data && its_use != MountUse::kNone) {
      const std::filesystem::path folder = absolute(std::filesystem::path(file)).parent_path().lexically_normal();
      node.mounts[mount.path] = is_within(mount.source, folder)
                                    ? path_from_target(std::filesystem::proximate(mount.source), file)
                                    : mount.source;
      std::erase(volumes, mount.path);
    } else if (const std::string line =
                   fmt::format("{}what is mounted on {}", needs_data ? "" : "of " + service.name + ": ", mount.path);
               !std::ranges::contains(left_out, line)) {
      left_out.push_back(line);
    }
    if (is_unclear) data.is_guess = true;
    if (is_unclear) data.about = fmt::format("{} has files, which may be old data or a configuration", mount.path);
  }
  if (!data.value.empty()) return;
  if (node.role.is_job || (volumes.empty() && !needs_data)) {
    data = {};
    return;
  }
  data = {volumes, "the image's volumes. Disk faults reach only these",
          !service.name.empty() || volumes.size() > 1};  // a service may configure the store otherwise
  if (volumes.empty()) data = {{"/data"}, "there is no volume, and the store must keep its files here", true};
}

void choose_port(const Image& image, const ComposedCluster::Service& service, TargetDraft::Node& node) {
  constexpr int kAnyPort = 7000;
  const std::vector<int> ports =
      service.ports.empty() ? std::vector<int>(image.ports.begin(), image.ports.end()) : service.ports;
  if (ports.empty()) {
    node.port = {kAnyPort, "no port is exposed, and clients will connect here", true};
  } else if (ports.size() == 1) {
    const bool is_guess = !service.name.empty() && service.ports.empty();
    node.port = {ports.front(), is_guess ? "the image exposes it, but the service does not" : "where clients connect",
                 is_guess};
  } else {
    node.port = {std::ranges::count(ports, kPortOfRedis) > 0 ? kPortOfRedis : ports.front(),
                 fmt::format("clients connect to one of {}", fmt::join(ports, ", ")), true};
  }
}

// Also makes `source` fit for the target file.
std::expected<Image, std::string> load_for_draft(std::string& source, const std::string& file) {
  auto image = load_image(source, ".");
  if (std::error_code ignored; std::filesystem::exists(source, ignored)) source = path_from_target(source, file);
  return image;
}

Status complete_roles(ComposedCluster& application, const std::string& file) {
  std::string first_error;
  std::vector<std::string> missing;
  for (const auto [node, service] : std::views::zip(application.draft.nodes, application.services)) {
    const auto image = load_for_draft(node.role.image, file);
    if (!image) {
      if (missing.empty()) first_error = image.error();
      missing.push_back(fmt::format("{} ({})", service.name, node.role.image));
      continue;
    }
    choose_files(*image, service, file, node, application.draft.left_out);
    if (node.role.serves_clients) choose_port(*image, service, node);
    if (service.has_health_check_of_image && !node.role.is_job)
      node.ready = command_of_health_check(image->health_check);
  }
  if (missing.empty()) return {};
  return std::unexpected(
      fmt::format("{}\nThese services lack their images: {}. Get them with `docker compose pull` and `docker compose "
                  "build`, name others with --image SERVICE=IMAGE, or leave services out with --without.",
                  first_error, fmt::join(missing, ", ")));
}

}  // namespace

std::string path_from_target(const std::string& path, const std::filesystem::path& file) {
  if (path.starts_with('/')) return path;
  const std::string relative =
      proximate(std::filesystem::path(path).parent_path() / ".", absolute(file).parent_path()) /
      std::filesystem::path(path).filename();
  return relative.starts_with("./") || relative.starts_with("../") ? relative : "./" + relative;
}

Status complete_from_images(ComposedCluster& cluster, const std::string& file) {
  TargetDraft& draft = cluster.draft;
  if (draft.has_roles()) return complete_roles(cluster, file);
  const auto image = load_for_draft(draft.image, file);
  if (!image) return std::unexpected(image.error());
  cluster.services.resize(draft.nodes.size());  // without a compose file, they are empty
  for (const auto [node, service] : std::views::zip(draft.nodes, cluster.services)) {
    choose_files(*image, service, file, node, draft.left_out);
    choose_port(*image, service, node);
    if (node.command.empty() && !node.entry_point)
      std::ranges::transform(image->command, std::back_inserter(node.command), without_placeholders);
  }
  return {};
}

}  // namespace harness
