#include "harness/systems/program/target_images.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "harness/base/paths.h"

namespace harness {
namespace {

constexpr char kUsualPath[] = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// As in Docker, the image's command belongs to its own entry point.
std::vector<std::string> after_entry_point(const Image& image, const std::optional<std::vector<std::string>>& other,
                                           const std::vector<std::string>& command) {
  std::vector<std::string> words = other.value_or(image.entry_point);
  const std::vector<std::string>& rest = command.empty() && !other ? image.command : command;
  words.insert(words.end(), rest.begin(), rest.end());
  return words;
}

// Returns why the program cannot be started, or "". What depends on placeholders is only found out by the run.
std::string why_not_in_image(const std::filesystem::path& root, const ImageLaunch& launch) {
  if (launch.program.empty()) return "the image has no command of its own, so give one: command = [\"…\"]";
  const std::string& name = launch.program.front();
  std::string search_path;
  for (const std::string& variable : launch.environment) {
    if (variable.starts_with("PATH=")) search_path = variable.substr(variable.find('=') + 1);
  }
  if (name.find('/') != std::string::npos) search_path = ".";
  if ((name + search_path).find('{') != std::string::npos) return "";
  std::istringstream folders(search_path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    const auto path = std::filesystem::path(launch.working_directory) / folder / name;
    const auto is_mounted = [&path](const auto& mount) {
      return is_within(("/" / path).lexically_normal(), mount.first);
    };
    std::error_code ignored;
    if (is_regular_file(in_image(root, path), ignored) || std::ranges::any_of(launch.mounts, is_mounted)) return "";
  }
  return fmt::format("the image has no program {}; a file beside the target file is {{folder}}/NAME", name);
}

bool is_told_its_port(const TargetFile& target) {
  std::string text = fmt::format("{} {}", fmt::join(target.node, " "), fmt::join(target.environment, " "));
  for (const auto& [name, own] : target.single_nodes)
    text += fmt::format(" {} {}", fmt::join(own.command, " "), fmt::join(own.environment, " "));
  return text.find("{port}") != std::string::npos;
}

}  // namespace

std::expected<TargetImages::Loaded, FieldError> TargetImages::load_one(const TargetFile& target,
                                                                       const std::string& section,
                                                                       const TargetImage& named) {
  auto image = load_image(named.source, target.file.parent_path());
  if (!image) return std::unexpected(FieldError{section + ".image", image.error()});
  const bool file_names_user = section == "node" && !target.user.empty();
  const auto user = find_image_user(image->root, file_names_user ? target.user : image->user);
  if (!user) return std::unexpected(FieldError{file_names_user ? "user" : section + ".image", user.error()});
  return Loaded{std::move(*image), *user};
}

std::expected<TargetImages, FieldError> TargetImages::load(const TargetFile& target) {
  TargetImages images;
  images.target_ = target;
  if (!target.node_image.source.empty()) {
    auto loaded = load_one(target, "node", target.node_image);
    if (!loaded) return std::unexpected(loaded.error());
    images.node_ = std::move(*loaded);
    if (auto error = images.complete_setup()) return std::unexpected(*error);
  }
  if (!target.client_image.source.empty()) {
    auto loaded = load_one(target, "client", target.client_image);
    if (!loaded) return std::unexpected(loaded.error());
    images.client_ = std::move(*loaded);
    images.setup_.of_clients = images.client_->image.root;
  }
  if (auto error = images.find_programs()) return std::unexpected(*error);
  return images;
}

std::expected<ImageSetup::Node, std::string> TargetImages::setup_of(const std::string& node) const {
  const Image& image = node_->image;
  const SingleNode own = target_.settings_of(node);
  const ContainerSettings& given = own.container;
  if (given.data.empty() && image.volumes.size() != 1) {
    return std::unexpected(fmt::format(
        "the image declares {}, so say where the store keeps its files: data = \"/PATH\"",
        image.volumes.empty() ? "no volume" : fmt::format("the volumes {}", fmt::join(image.volumes, ", "))));
  }
  const auto resolved = [&image](const std::string& path) {
    return ("/" / in_image(image.root, path).lexically_relative(image.root)).lexically_normal().string();
  };
  ImageSetup::Node setup;
  for (const auto& [path, source] : given.mounts) setup.mounts[resolved(path)] = source;
  for (const std::string& path : given.data.empty() ? image.volumes : given.data) {
    if (setup.mounts.contains(resolved(path)))
      return std::unexpected(fmt::format("{} is a data folder, so remove it from mounts", path));
    if (std::ranges::count(setup.data, resolved(path)) == 0) setup.data.push_back(resolved(path));
  }
  if (std::ranges::count(setup.data, "/") > 0 || setup.mounts.contains("/"))
    return std::unexpected(std::string("data and mounts must be folders in the image, and not its root"));
  setup.port = static_cast<uint16_t>(given.port == 0 && image.ports.size() == 1 ? image.ports.front() : given.port);
  if (setup.port == 0 && !is_told_its_port(target_)) {
    return std::unexpected(
        fmt::format("the image exposes {}, so say where clients connect: port = NUMBER",
                    image.ports.empty() ? "no port" : fmt::format("the ports {}", fmt::join(image.ports, ", "))));
  }
  if (!target_.single_nodes.contains(node)) return setup;
  setup.names = own.aliases;
  setup.names.insert(setup.names.begin(), own.host_name.empty() ? node : own.host_name);
  return setup;
}

std::optional<FieldError> TargetImages::complete_setup() {
  setup_.of_nodes = node_->image.root;
  for (int number = 1; number <= target_.nodes; ++number) {
    const std::string node = fmt::format("n{}", number);
    auto setup = setup_of(node);
    if (!setup) return FieldError{"node.image", setup.error()};
    if (target_.single_nodes.contains(node)) setup_.nodes[node] = std::move(*setup);
  }
  // If [node] alone is incomplete, the further nodes of --nodes are like the first.
  setup_.other_nodes = setup_of("").value_or(setup_.node("n1"));
  setup_.other_nodes.names.clear();
  if (node_->user.id == 0 && !has_other_users()) {
    setup_.advice =
        "\nWithout root, an image can neither change owners nor switch to another user. If its entry point tries that, "
        "start it as that user, with user = \"NAME\" at the top of the target file, or run the harness as root";
  }
  return std::nullopt;
}

std::optional<FieldError> TargetImages::find_programs() const {
  std::optional<FieldError> first;
  const auto find = [&](const std::string& field, const Loaded& loaded, const ImageLaunch& launch) {
    if (const std::string why = why_not_in_image(loaded.image.root, launch); !why.empty() && !first)
      first = {field, why};
  };
  if (client_) {
    find("client.image", *client_,
         launch_in(*client_, after_entry_point(client_->image, target_.client_image.entry_point, target_.client)));
  }
  for (int number = 1; node_ && number <= target_.nodes; ++number) {
    Host host;
    host.name = fmt::format("n{}", number);
    const SingleNode own = target_.settings_of(host.name);
    const auto on_host = [&](const Words& command) { return launch_on(host, command, own.environment); };
    find("node.image", *node_, on_host(after_entry_point(node_->image, own.entry_point, own.command)));
    if (target_.ready_in_image && !own.ready.empty()) find("ready.in_image", *node_, on_host(own.ready));
    if (number == 1 && target_.initialise_in_image && !target_.initialise.empty())
      find("initialise.in_image", *node_, on_host(target_.initialise));
  }
  return first;
}

std::shared_ptr<const ImageSetup> TargetImages::setup() const {
  return node_ || client_ ? std::make_shared<ImageSetup>(setup_) : nullptr;
}

Placeholders TargetImages::inside(Placeholders known, const std::string& node) const {
  for (auto& [name, value] : known.values) {
    if (name == "data") value = setup_.node(node).data.front();
    if (name == "folder") value = kFolderInImage;
  }
  return known;
}

ImageLaunch TargetImages::launch_in(const Loaded& loaded, const Words& command) const {
  ImageLaunch launch;
  launch.folder = target_.file.parent_path();
  launch.user = loaded.user;
  launch.working_directory = loaded.image.working_directory;
  launch.environment = {kUsualPath, "HOME=" + loaded.user.home};
  launch.environment.insert(launch.environment.end(), loaded.image.environment.begin(), loaded.image.environment.end());
  launch.program = command;
  return launch;
}

ImageLaunch TargetImages::launch_on(const Host& host, const Words& command, const Words& environment) const {
  ImageLaunch launch = launch_in(*node_, command);
  launch.place = place_of(host, host.name);
  launch.data = host.directory;
  const ImageSetup::Node own = setup_.node(host.name);
  launch.data_in_image = own.data;
  launch.mounts = own.mounts;
  if (std::string given = target_.settings_of(host.name).container.working_directory; !given.empty())
    launch.working_directory = std::move(given);
  launch.environment.push_back("HOSTNAME=" + own.names.front());
  launch.environment.insert(launch.environment.end(), environment.begin(), environment.end());
  return launch;
}

TargetImages::Words TargetImages::node(const Host& host, const Words& command, const Words& environment) const {
  const Words program = after_entry_point(node_->image, target_.settings_of(host.name).entry_point, command);
  return launch_on(host, program, environment).command_line();
}

TargetImages::Words TargetImages::command_on(const Host& host, const Words& command, const Words& environment) const {
  if (command.empty()) return {};
  ImageLaunch launch = launch_on(host, command, environment);
  launch.joins_node = true;
  return launch.command_line();
}

TargetImages::Words TargetImages::client(const Host& any, const Words& command) const {
  ImageLaunch launch =
      launch_in(*client_, after_entry_point(client_->image, target_.client_image.entry_point, command));
  launch.place = place_of(any, kPlaceOfClients);
  return launch.command_line();
}

}  // namespace harness
