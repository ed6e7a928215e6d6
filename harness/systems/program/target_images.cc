#include "harness/systems/program/target_images.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "harness/base/paths.h"

namespace harness {
namespace {

constexpr char kUsualPath[] = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

std::vector<std::string> after_entry_point(const Image& image, const std::vector<std::string>& command) {
  std::vector<std::string> words = image.entry_point;
  const std::vector<std::string>& rest = command.empty() ? image.command : command;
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
    if (std::error_code ignored; is_regular_file(in_image(root, path), ignored)) return "";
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

tl::expected<TargetImages::Loaded, FieldError> TargetImages::load_one(const TargetFile& target,
                                                                      const std::string& section,
                                                                      const TargetImage& named) {
  auto image = load_image(named.source, target.file.parent_path());
  if (!image) return tl::unexpected(FieldError{section + ".image", image.error()});
  if (named.entry_point) {  // as in Docker, the image's command belongs to its own entry point
    image->entry_point = *named.entry_point;
    image->command.clear();
  }
  const bool file_names_user = section == "node" && !target.user.empty();
  const auto user = find_image_user(image->root, file_names_user ? target.user : image->user);
  if (!user) return tl::unexpected(FieldError{file_names_user ? "user" : section + ".image", user.error()});
  return Loaded{std::move(*image), *user};
}

tl::expected<TargetImages, FieldError> TargetImages::load(const TargetFile& target) {
  TargetImages images;
  images.folder_ = target.file.parent_path();
  if (!target.node_image.source.empty()) {
    auto loaded = load_one(target, "node", target.node_image);
    if (!loaded) return tl::unexpected(loaded.error());
    images.node_ = std::move(*loaded);
    if (auto error = images.complete_setup(target)) return tl::unexpected(*error);
  }
  if (!target.client_image.source.empty()) {
    auto loaded = load_one(target, "client", target.client_image);
    if (!loaded) return tl::unexpected(loaded.error());
    images.client_ = std::move(*loaded);
    images.setup_.of_clients = images.client_->image.root;
  }
  if (auto error = images.find_programs(target)) return tl::unexpected(*error);
  return images;
}

std::optional<FieldError> TargetImages::complete_setup(const TargetFile& target) {
  const Image& image = node_->image;
  setup_.of_nodes = image.root;
  if (target.data.empty() && image.volumes.size() != 1) {
    return FieldError{
        "node.image",
        fmt::format(
            "the image declares {}, so say where the store keeps its files: data = \"/PATH\"",
            image.volumes.empty() ? "no volume" : fmt::format("the volumes {}", fmt::join(image.volumes, ", ")))};
  }
  const auto data = in_image(image.root, target.data.empty() ? image.volumes.front() : target.data);
  setup_.data = ("/" / data.lexically_relative(image.root)).lexically_normal();
  if (setup_.data == "/") return FieldError{"node.image", "data must be a folder in the image, and not its root"};
  setup_.port = static_cast<uint16_t>(target.port == 0 && image.ports.size() == 1 ? image.ports.front() : target.port);
  if (setup_.port == 0 && !is_told_its_port(target)) {
    return FieldError{
        "node.image",
        fmt::format("the image exposes {}, so say where clients connect: port = NUMBER",
                    image.ports.empty() ? "no port" : fmt::format("the ports {}", fmt::join(image.ports, ", ")))};
  }
  for (const auto& [node, own] : target.single_nodes) {
    Words& names = setup_.names[node] = {own.host_name.empty() ? node : own.host_name};
    if (names.front() != node) names.push_back(node);
    names.insert(names.end(), own.aliases.begin(), own.aliases.end());
  }
  if (node_->user.id == 0 && !has_other_users()) {
    setup_.advice =
        "\nWithout root, an image can neither change owners nor switch to another user. If its entry point tries that, "
        "start it as that user, with user = \"NAME\" at the top of the target file, or run the harness as root";
  }
  return std::nullopt;
}

std::optional<FieldError> TargetImages::find_programs(const TargetFile& target) const {
  std::optional<FieldError> first;
  const auto find = [&](const std::string& field, const Loaded& loaded, const ImageLaunch& launch) {
    if (const std::string why = why_not_in_image(loaded.image.root, launch); !why.empty() && !first)
      first = {field, why};
  };
  if (client_) find("client.image", *client_, launch_in(*client_, after_entry_point(client_->image, target.client)));
  if (!node_) return first;
  for (int number = 1; number <= target.nodes; ++number) {
    const SingleNode node = target.settings_of(fmt::format("n{}", number));
    find("node.image", *node_, launch_on({}, after_entry_point(node_->image, node.command), node.environment));
    if (target.ready_in_image && !node.ready.empty())
      find("ready.in_image", *node_, launch_on({}, node.ready, node.environment));
  }
  if (target.initialise_in_image && !target.initialise.empty())
    find("initialise.in_image", *node_, launch_on({}, target.initialise, target.settings_of("n1").environment));
  return first;
}

std::shared_ptr<const ImageSetup> TargetImages::setup() const {
  return node_ || client_ ? std::make_shared<ImageSetup>(setup_) : nullptr;
}

Placeholders TargetImages::inside(Placeholders known) const {
  for (auto& [name, value] : known.values) {
    if (name == "data") value = setup_.data;
    if (name == "folder") value = kFolderInImage;
  }
  return known;
}

ImageLaunch TargetImages::launch_in(const Loaded& loaded, const Words& command) const {
  ImageLaunch launch;
  launch.folder = folder_;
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
  launch.data_in_image = setup_.data;
  launch.environment.push_back("HOSTNAME=" + setup_.names_of(host.name).front());
  launch.environment.insert(launch.environment.end(), environment.begin(), environment.end());
  return launch;
}

TargetImages::Words TargetImages::node(const Host& host, const Words& command, const Words& environment) const {
  return launch_on(host, after_entry_point(node_->image, command), environment).command_line();
}

TargetImages::Words TargetImages::command_on(const Host& host, const Words& command, const Words& environment) const {
  if (command.empty()) return {};
  ImageLaunch launch = launch_on(host, command, environment);
  launch.joins_node = true;
  return launch.command_line();
}

TargetImages::Words TargetImages::client(const Host& any, const Words& command) const {
  ImageLaunch launch = launch_in(*client_, after_entry_point(client_->image, command));
  launch.place = place_of(any, kPlaceOfClients);
  return launch.command_line();
}

}  // namespace harness
