#include "harness/cli/target_new.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/base/paths.h"
#include "harness/base/printable.h"
#include "harness/base/shell.h"
#include "harness/cli/compose.h"
#include "harness/cli/target_draft.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/images/image.h"
#include "harness/report/terminal.h"
#include "harness/session/run_error.h"
#include "harness/systems/program/target_file.h"

namespace harness {
namespace {

constexpr char kNewTargetExamples[] = R"(Examples
  harness target new redis.toml --image redis:7
      Take the port, the volume and the command from the image.
  harness target new etcd.toml --compose compose.yaml
      Take the services that share one image as the nodes.
  harness target new my.toml --command './mystore {ip}:{port} {data}'
      Start each node by this command, and write my-client.py to fill in.
)";

struct NewTargetFlags {
  std::string file, image, compose, command, client;
  std::vector<std::string> services, profiles;
};

constexpr int kPortOfRedis = 6379;

// The user's paths begin at the working directory, but those of a target file at its own folder.
std::string path_from_target(const std::string& path, const std::filesystem::path& file) {
  if (path.starts_with('/')) return path;
  const std::string relative =
      proximate(std::filesystem::path(path).parent_path() / ".", absolute(file).parent_path()) /
      std::filesystem::path(path).filename();
  return relative.starts_with("./") || relative.starts_with("../") ? relative : "./" + relative;
}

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
  const bool has_data = std::ranges::count(service.mounts, MountUse::kData, use) > 0;
  std::vector<std::string> volumes = image.volumes;
  for (const ComposedCluster::Mount& mount : service.mounts) {
    const bool is_unclear = use(mount) == MountUse::kDataOrFiles;
    if (use(mount) == MountUse::kData || (is_unclear && !has_data && image.volumes.empty())) {
      data.value.push_back(mount.path);
    } else if (use(mount) != MountUse::kNone) {
      const std::filesystem::path folder = absolute(std::filesystem::path(file)).parent_path().lexically_normal();
      node.mounts[mount.path] = is_within(mount.source, folder)
                                    ? path_from_target(std::filesystem::proximate(mount.source), file)
                                    : mount.source;
      std::erase(volumes, mount.path);
    } else if (const std::string line = "what is mounted on " + mount.path; std::ranges::count(left_out, line) == 0) {
      left_out.push_back(line);
    }
    if (is_unclear) data.is_guess = true;
    if (is_unclear) data.about = fmt::format("{} has files, which may be old data or a configuration", mount.path);
  }
  if (!data.value.empty()) return;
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

Status complete_from_image(const NewTargetFlags& flags, ComposedCluster& cluster) {
  TargetDraft& draft = cluster.draft;
  if (!flags.image.empty()) draft.image = flags.image;
  const auto image = load_image(draft.image, ".");
  if (!image) return std::unexpected(image.error());
  if (std::error_code ignored; std::filesystem::exists(draft.image, ignored))
    draft.image = path_from_target(draft.image, flags.file);
  for (size_t i = 0; i < draft.nodes.size(); ++i) {
    TargetDraft::Node& node = draft.nodes[i];
    const ComposedCluster::Service service =
        cluster.services.empty() ? ComposedCluster::Service() : cluster.services[i];
    choose_files(*image, service, flags.file, node, draft.left_out);
    choose_port(*image, service, node);
    if (node.command.empty() && !node.entry_point)
      std::ranges::transform(image->command, std::back_inserter(node.command), without_placeholders);
  }
  return {};
}

std::expected<ComposedCluster, std::string> cluster_of_command(const NewTargetFlags& flags) {
  TargetDraft::Node node{words_of(flags.command)};
  if (flags.image.empty() && node.command.empty())
    return std::unexpected(std::string("say how a node starts: give --image, --compose or --command"));
  Placeholders known{{}, {{}}};
  for (const char* name : {"name", "number", "ip", "port", "data", "folder"}) known.values.emplace_back(name, "");
  if (const auto filled = fill_in(node.command, known); !filled) return std::unexpected(filled.error());
  if (flags.image.empty() && node.command[0].find('/') != std::string::npos && !node.command[0].starts_with('{'))
    node.command[0] = path_from_target(node.command[0], flags.file);
  ComposedCluster cluster;
  cluster.draft.nodes.assign(flags.command.find("{peers") == std::string::npos ? 1 : 3, node);
  return cluster;
}

std::expected<ComposedCluster, std::string> draft_new_target(const NewTargetFlags& flags) {
  auto cluster = flags.compose.empty()
                     ? cluster_of_command(flags)
                     : read_compose_file(flags.compose, {flags.services, flags.profiles, !flags.image.empty()});
  if (!cluster) return cluster;
  if (!flags.compose.empty() || !flags.image.empty()) {
    if (const Status completed = complete_from_image(flags, *cluster); !completed)
      return std::unexpected(completed.error());
  }
  TargetDraft& draft = cluster->draft;
  draft.protocol = flags.client.empty() && draft.nodes.front().port.value == kPortOfRedis ? "redis"
                   : flags.client == "program"                                            ? ""
                                                                                          : flags.client;
  if (draft.protocol.empty()) draft.client_program = std::filesystem::path(flags.file).stem().string() + "-client.py";
  return cluster;
}

Status write_new_file(const std::filesystem::path& file, const std::string& text) {
  const Fd made(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666));
  if (!made && errno == EEXIST) return std::unexpected(file.string() + " exists: remove it, or choose another name");
  if (made && ::write(made.get(), text.data(), text.size()) == std::ssize(text)) return {};
  const auto error = errno_error("cannot write " + file.string());
  if (made) ::unlink(file.c_str());
  return error;
}

int new_target(const NewTargetFlags& flags) {
  if (!flags.file.ends_with(".toml"))
    return complain(kBadArguments, fmt::format("the name of a target file ends in .toml, but {} does not", flags.file));
  const auto cluster = draft_new_target(flags);
  if (!cluster) return complain(kBadArguments, cluster.error());
  const TargetDraft& draft = cluster->draft;
  const std::filesystem::path client = std::filesystem::path(flags.file).parent_path() / draft.client_program;
  Status written = write_new_file(flags.file, target_file_text(draft));
  if (written && !draft.client_program.empty()) {
    written = write_new_file(client, client_program_text());
    if (!written) ::unlink(flags.file.c_str());
  }
  if (!written) return complain(kBadArguments, written.error());
  Terminal terminal(stdout);
  for (size_t i = 0; i < cluster->services.size(); ++i)
    terminal.print_line(fmt::format("  n{} is the service {}", i + 1, cluster->services[i].name));
  std::set<std::string> guesses;
  if (!cluster->guess.empty()) guesses.insert(cluster->guess);
  for (const TargetDraft::Node& node : draft.nodes) {
    if (node.data.is_guess) guesses.insert(fmt::format("{}; {}", data_line(node.data.value), node.data.about));
    if (node.port.is_guess) guesses.insert(fmt::format("port = {}; {}", node.port.value, node.port.about));
  }
  for (const std::string& each : guesses) terminal.print_line("  a guess: " + on_one_line(each));
  for (const std::string& each : draft.left_out) terminal.print_line("  left out: " + each);
  terminal.print_line(fmt::format("  Wrote {}. Read its comments, and declare what the store promises.", flags.file));
  if (!draft.client_program.empty())
    terminal.print_line(
        fmt::format("  Wrote {}. Fill in its functions read and write, or start again with --client redis or http.",
                    client.string()));
  terminal.print_line(fmt::format("  Next: {} target check {}", program_name(), shell_quoted(flags.file)));
  return 0;
}

}  // namespace

CarryOut add_target_new(CLI::App& app) {
  auto flags = std::make_shared<NewTargetFlags>();
  app.footer(kNewTargetExamples);
  app.add_option("FILE", flags->file, "the target file to write")->required()->type_name("");
  CLI::Option* command =
      app.add_option("--command", flags->command, "what starts a node, with placeholders; it is split as by a shell")
          ->type_name("COMMAND");
  app.add_option("--image", flags->image,
                 "a name that Docker or Podman has, an archive of docker save, an OCI layout, or a folder")
      ->type_name("IMAGE");
  CLI::Option* compose =
      app.add_option("--compose", flags->compose, "a compose file; --image replaces the image of its nodes")
          ->type_name("FILE")
          ->excludes(command);
  app.add_option("--services", flags->services, "the services that are nodes (default: the most that share one image)")
      ->type_name("LIST")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->needs(compose);
  app.add_option("--profile", flags->profiles, "the profiles whose services count as started")
      ->type_name("LIST")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->needs(compose);
  app.add_option("--client", flags->client,
                 "redis, http, or program, which writes one to fill in (default: redis for port 6379, else program)")
      ->type_name("KIND")
      ->check(CLI::IsMember({"redis", "http", "program"}).description(""));
  return [flags] { return new_target(*flags); };
}

}  // namespace harness
