#include "harness/hosts/images/roots.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>
#include <fstream>
#include <ranges>
#include <set>

#include "harness/base/privileges.h"
#include "harness/hosts/guard/entries.h"

namespace harness {
namespace {

constexpr char kLayerInPlace[] = "layer";

Status mount_root(const std::filesystem::path& image, const std::filesystem::path& place) {
  for (const char* name : {"", kRootInPlace, kLayerInPlace, "work"}) ::mkdir((place / name).c_str(), 0755);
  ::chmod((place / kLayerInPlace).c_str(), 0755);  // the mode of the root, whatever the umask is
  // Descriptors name the folders, because a path may contain the separators of the options.
  const Fd lower(::open(image.c_str(), O_PATH | O_CLOEXEC)), own(::open(place.c_str(), O_PATH | O_CLOEXEC));
  if (!lower) return errno_error("opening the image " + image.string());
  const bool privileged = ::setxattr(place.c_str(), "trusted.probe", "", 0, 0) == 0;
  const std::string options = fmt::format(
      "lowerdir=/proc/self/fd/{0},upperdir=/proc/self/fd/{1}/{2},workdir=/proc/self/fd/{1}/work,index=off,metacopy=off,"
      "xino=on,{3}",
      lower.get(), own.get(), kLayerInPlace, privileged ? "redirect_dir=on" : "userxattr");
  if (::mount("image", (place / kRootInPlace).c_str(), "overlay", 0, options.c_str()) == 0) return {};
  return errno_error(fmt::format("mounting an overlay of the image {}, which needs Linux 5.12", image.string()));
}

// Empty files hold no data. A file of the image is also copied to the layer if only its owner or mode changes.
void find_written_files(const std::filesystem::path& layer, const std::filesystem::path& image,
                        const std::filesystem::path& path, WrittenFiles& found) {
  for (const std::string& name : entry_names(layer / path)) {
    const auto now = entry_status(layer / path / name), before = entry_status(image / path / name);
    if (now && S_ISDIR(now->st_mode)) find_written_files(layer, image, path / name, found);
    if (!now || !S_ISREG(now->st_mode) || now->st_size == 0) continue;
    if (!before || before->st_size != now->st_size || before->st_mtime != now->st_mtime)
      found.emplace("/" / path / name, layer / path / name);
  }
}

}  // namespace

std::vector<std::filesystem::path> ImageSetup::roots() const {
  std::set<std::filesystem::path> all(std::from_range, hostless | std::views::values);
  all.insert_range(nodes | std::views::values | std::views::transform(&Node::image));
  all.insert(other_nodes.image);
  all.erase("");
  return {all.begin(), all.end()};
}

// A node also has its own name, unless another has taken that.
ImageSetup::Node ImageSetup::node(const std::string& name) const {
  Node found = nodes.contains(name) ? nodes.at(name) : other_nodes;
  const auto has_it = [&name](const auto& each) { return std::ranges::count(each.second.names, name) > 0; };
  if (found.names.empty() || std::ranges::none_of(nodes, has_it)) found.names.push_back(name);
  return found;
}

std::filesystem::path place_of(const Host& host, const std::string& name) {
  return host.assertions.parent_path() / kPlacesFolder / name;
}

Status mount_places(const ImageSetup& images, const std::vector<std::string>& nodes,
                    const std::filesystem::path& places, bool in_view) {
  if (images.roots().empty()) return {};
  ::mkdir(places.c_str(), 0755);
  if (::mount("images", places.c_str(), "tmpfs", 0, "mode=700") != 0) {
    return std::unexpected(errno_text("mounting a tmpfs for the images") +
                           container_remedy("--security-opt apparmor=unconfined"));
  }
  Status mounted;
  for (const auto& [place, image] : images.hostless)
    mounted = mounted.and_then([&] { return mount_root(image, places / place); });
  for (const std::string& node : nodes) {
    if (!mounted || !images.runs(node)) continue;
    mounted = mount_root(images.node(node).image, places / node);
    const std::filesystem::path host_name = places / node / kHostNameInPlace;
    std::ofstream(host_name) << images.names_of(node).front() << '\n';
    ::chmod(host_name.c_str(), 0644);
  }
  for (const std::filesystem::path& root : images.roots()) {
    if (in_view) ::umount2(root.c_str(), MNT_DETACH);
  }
  return mounted;
}

WrittenFiles files_in_layer(const ImageSetup& images, const std::filesystem::path& places, const std::string& node) {
  WrittenFiles found;
  if (images.runs(node)) find_written_files(places / node / kLayerInPlace, images.node(node).image, "", found);
  return found;
}

}  // namespace harness
