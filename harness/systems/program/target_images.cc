#include "harness/systems/program/target_images.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "harness/base/paths.h"

namespace harness {
namespace {

constexpr char kUsualPath[] = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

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

std::string resolved_in(const Image& image, const std::string& path) {
  return ("/" / in_image(image.root, path).lexically_relative(image.root)).lexically_normal().string();
}

bool needs_known_port(const TargetFile& target, const std::string& node) {
  const auto is_told_its_port = [&target](const std::string& each) {
    return target.settings_of(each).mentions("{port}");
  };
  const nemesis::Role* role = nemesis::role_of(target.settings.roles, node);
  if (role != nullptr) return role->serves_clients && !is_told_its_port(node);
  return !is_told_its_port("") && std::ranges::none_of(target.node_names(), is_told_its_port);
}

std::vector<std::string> programs_with_image(const TargetFile& target) {
  std::vector<std::string> names = target.program_names();
  std::erase_if(names, [&target](const std::string& name) { return !target.settings_of(name).has_image(); });
  return names;
}

SingleNode client_program(const TargetFile& target) {
  SingleNode program;
  program.image = target.client_image;
  return program;
}

}  // namespace

std::optional<FieldError> TargetImages::load_one(const TargetImage& named, const std::string& user,
                                                 const std::string& user_field) {
  if (named.source.empty() || loaded_.contains(named.section)) return std::nullopt;
  auto image = load_image(named.source, target_.file.parent_path());
  if (!image) return FieldError{named.section + ".image", image.error()};
  const auto found = find_image_user(image->root, user.empty() ? image->user : user);
  if (!found) return FieldError{user.empty() ? named.section + ".image" : user_field, found.error()};
  loaded_.emplace(named.section, Loaded{std::move(*image), *found});
  return std::nullopt;
}

std::expected<TargetImages, FieldError> TargetImages::load(const TargetFile& target) {
  TargetImages images;
  images.target_ = target;
  for (const std::string& name : programs_with_image(target)) {
    const SingleNode own = target.settings_of(name);
    if (auto error = images.load_one(own.image, own.user, target.user.empty() ? own.section + ".user" : "user"))
      return std::unexpected(*error);
  }
  const auto error = images.load_one(target.client_image, "", "")
                         .or_else([&images] { return images.complete_setup(); })
                         .or_else([&images] { return images.find_programs(); });
  if (error) return std::unexpected(*error);
  return images;
}

std::map<std::string, std::filesystem::path> TargetImages::mounts_of(const SingleNode& program) const {
  std::map<std::string, std::filesystem::path> mounts;
  for (const auto& [path, source] : program.container.mounts)
    mounts[resolved_in(loaded_.at(program.image.section).image, path)] = source;
  return mounts;
}

std::expected<ImageSetup::Node, std::string> TargetImages::setup_of(const std::string& node) const {
  const SingleNode own = target_.settings_of(node);
  const Image& image = loaded_.at(own.image.section).image;
  const ContainerSettings& given = own.container;
  const bool has_role = !target_.settings.roles.empty();  // it may then keep no files
  if (given.data.empty() && (has_role ? image.volumes.empty() && own.mentions("{data}") : image.volumes.size() != 1)) {
    return std::unexpected(fmt::format(
        "the image declares {}, so say where the store keeps its files: data = \"/PATH\"",
        image.volumes.empty() ? "no volume" : fmt::format("the volumes {}", fmt::join(image.volumes, ", "))));
  }
  ImageSetup::Node setup{.image = image.root, .mounts = mounts_of(own)};
  for (const std::string& path : given.data.empty() ? image.volumes : given.data) {
    const std::string folder = resolved_in(image, path);
    if (setup.mounts.contains(folder) && has_role && given.data.empty()) continue;
    if (setup.mounts.contains(folder))
      return std::unexpected(fmt::format("{} is a data folder, so remove it from mounts", path));
    if (!std::ranges::contains(setup.data, folder)) setup.data.push_back(folder);
  }
  if (std::ranges::count(setup.data, "/") > 0 || setup.mounts.contains("/"))
    return std::unexpected(std::string("data and mounts must be folders in the image, and not its root"));
  setup.port = static_cast<uint16_t>(given.port == 0 && image.ports.size() == 1 ? image.ports.front() : given.port);
  if (setup.port == 0 && needs_known_port(target_, node)) {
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
  if (runs_clients()) setup_.hostless[kPlaceOfClients] = loaded_.at("client").image.root;
  for (const std::string& name : programs_with_image(target_)) {
    const std::string section = target_.settings_of(name).image.section;
    const Loaded& loaded = loaded_.at(section);
    if (loaded.user.id == 0 && !has_other_users()) {
      setup_.advice = fmt::format(
          "\nWithout root, an image can neither change owners nor switch to another user. If its entry point tries "
          "that, start it as that user, with user = \"NAME\" {}, or run the harness as root",
          target_.settings.roles.empty() ? "at the top of the target file" : "in its role");
    }
    if (!std::ranges::contains(target_.node_names(), name)) {
      setup_.hostless[name] = loaded.image.root;
      continue;
    }
    auto setup = setup_of(name);
    if (!setup) return FieldError{section + ".image", setup.error()};
    if (target_.single_nodes.contains(name)) setup_.nodes[name] = std::move(*setup);
  }
  // If [node] alone is incomplete, the further nodes of --nodes are like the first.
  if (loaded_.contains("node")) setup_.other_nodes = setup_of("").value_or(setup_.node("n1"));
  setup_.other_nodes.names.clear();
  return std::nullopt;
}

std::optional<FieldError> TargetImages::find_programs() const {
  std::optional<FieldError> first;
  const auto find = [&](const std::string& field, const SingleNode& program, const Words& command) {
    const std::string why = why_not_in_image(loaded_.at(program.image.section).image.root,
                                             launch_of(program, command, program.environment));
    if (!why.empty() && !first) first = {field, why};
  };
  if (const SingleNode client = client_program(target_); runs_clients())
    find("client.image", client, start_command(client, target_.client));
  for (const std::string& name : programs_with_image(target_)) {
    const SingleNode own = target_.settings_of(name);
    find(own.image.section + ".image", own, start_command(own, own.command));
    if (target_.ready_in_image && !own.ready.empty()) find("ready.in_image", own, own.ready);
    if (!target_.settings.roles.empty() && !own.ready.empty()) find(own.section + ".ready", own, own.ready);
    if (name == "n1" && target_.initialise_in_image && !target_.initialise.empty())
      find("initialise.in_image", own, target_.initialise);
  }
  return first;
}

std::shared_ptr<const ImageSetup> TargetImages::setup() const {
  return loaded_.empty() ? nullptr : std::make_shared<ImageSetup>(setup_);
}

Placeholders TargetImages::inside(Placeholders known, const std::string& node) const {
  for (auto& [name, value] : known.values) {
    if (name == "data" && has_data(node)) value = setup_.node(node).data.front();
    if (name == "folder") value = kFolderInImage;
  }
  return known;
}

// As in Docker, the image's command belongs to its own entry point.
TargetImages::Words TargetImages::start_command(const SingleNode& program, const Words& command) const {
  const Image& image = loaded_.at(program.image.section).image;
  Words words = program.image.entry_point.value_or(image.entry_point);
  words.append_range(command.empty() && !program.image.entry_point ? image.command : command);
  return words;
}

ImageLaunch TargetImages::launch_of(const SingleNode& program, const Words& command, const Words& environment) const {
  const Loaded& loaded = loaded_.at(program.image.section);
  const std::string& directory = program.container.working_directory;
  ImageLaunch launch;
  launch.folder = target_.file.parent_path();
  launch.mounts = mounts_of(program);
  launch.user = loaded.user;
  launch.working_directory = directory.empty() ? loaded.image.working_directory : directory;
  launch.environment = {kUsualPath, "HOME=" + loaded.user.home};
  launch.environment.append_range(loaded.image.environment);
  launch.environment.append_range(environment);
  launch.program = command;
  return launch;
}

ImageLaunch TargetImages::launch_on(const Host& host, const Words& command, const Words& environment) const {
  const ImageSetup::Node own = setup_.node(host.name);
  Words variables = {"HOSTNAME=" + own.names.front()};
  variables.append_range(environment);
  ImageLaunch launch = launch_of(target_.settings_of(host.name), command, variables);
  launch.place = place_of(host, host.name);
  launch.data = host.directory;
  launch.data_in_image = own.data;
  launch.mounts = own.mounts;
  return launch;
}

TargetImages::Words TargetImages::node(const Host& host, const Words& command, const Words& environment) const {
  return launch_on(host, start_command(target_.settings_of(host.name), command), environment).command_line();
}

TargetImages::Words TargetImages::command_on(const Host& host, const Words& command, const Words& environment) const {
  if (command.empty()) return {};
  ImageLaunch launch = launch_on(host, command, environment);
  launch.joins_node = true;
  return launch.command_line();
}

TargetImages::Words TargetImages::client(const Host& any, const Words& command) const {
  const SingleNode program = client_program(target_);
  ImageLaunch launch = launch_of(program, start_command(program, command), {});
  launch.place = place_of(any, kPlaceOfClients);
  return launch.command_line();
}

TargetImages::Words TargetImages::job(const Host& any, const std::string& role, const Words& command,
                                      const Words& environment) const {
  const SingleNode program = target_.settings_of(role);
  ImageLaunch launch = launch_of(program, start_command(program, command), environment);
  launch.place = place_of(any, role);
  return launch.command_line();
}

}  // namespace harness
