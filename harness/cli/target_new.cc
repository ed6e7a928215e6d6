#include "harness/cli/target_new.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>

#include "harness/base/shell.h"
#include "harness/cli/compose.h"
#include "harness/cli/target_draft.h"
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
  std::vector<std::string> services;
};

// The user's paths begin at the working directory, but those of a target file at its own folder.
std::string path_from_target(const std::string& path, const std::filesystem::path& file) {
  if (path.starts_with('/')) return path;
  const std::string relative =
      proximate(std::filesystem::path(path).parent_path() / ".", absolute(file).parent_path()) /
      std::filesystem::path(path).filename();
  return relative.starts_with("./") || relative.starts_with("../") ? relative : "./" + relative;
}

void choose_data(const Image& image, ComposedCluster& cluster) {
  TargetDraft& draft = cluster.draft;
  const std::vector<std::string>& volumes = cluster.volumes.empty() ? image.volumes : cluster.volumes;
  draft.data = volumes.empty() ? "/data" : volumes.front();
  draft.about_data = volumes.empty()       ? "a guess, since there is no volume: the store must keep its files here"
                     : volumes.size() == 1 ? "the volume. Disk faults reach only this folder"
                                           : fmt::format("a guess among the volumes {}", fmt::join(volumes, ", "));
  for (const auto* mounts : {&cluster.volumes, &cluster.binds}) {
    for (const std::string& point : *mounts) {
      if (point != draft.data) draft.left_out.push_back("what is mounted on " + point);
    }
  }
}

void choose_port(const Image& image, ComposedCluster& cluster) {
  constexpr int kAnyPort = 7000;
  const std::vector<int> ports =
      cluster.ports.empty() ? std::vector<int>(image.ports.begin(), image.ports.end()) : cluster.ports;
  cluster.draft.port = ports.empty() ? kAnyPort : ports.front();
  cluster.draft.about_port = ports.empty() ? "a guess, since no port is exposed: the store must listen here"
                             : ports.size() == 1
                                 ? "where clients connect"
                                 : fmt::format("where clients connect; a guess among {}", fmt::join(ports, ", "));
}

Status complete_from_image(const NewTargetFlags& flags, ComposedCluster& cluster) {
  TargetDraft& draft = cluster.draft;
  if (!flags.image.empty()) draft.image = flags.image;
  const auto image = load_image(draft.image, ".");
  if (!image) return tl::unexpected(image.error());
  if (std::error_code ignored; std::filesystem::exists(draft.image, ignored))
    draft.image = path_from_target(draft.image, flags.file);
  choose_data(*image, cluster);
  choose_port(*image, cluster);
  for (TargetDraft::Node& node : draft.nodes) {
    if (node.command.empty() && !draft.entry_point)
      std::ranges::transform(image->command, std::back_inserter(node.command), without_placeholders);
  }
  return {};
}

tl::expected<ComposedCluster, std::string> cluster_of_command(const NewTargetFlags& flags) {
  TargetDraft::Node node{words_of(flags.command)};
  if (flags.image.empty() && node.command.empty())
    return tl::unexpected(std::string("say how a node starts: give --image, --compose or --command"));
  Placeholders known{{}, {{}}};
  for (const char* name : {"name", "number", "ip", "port", "data", "folder"}) known.values.emplace_back(name, "");
  if (const auto filled = fill_in(node.command, known); !filled) return tl::unexpected(filled.error());
  if (flags.image.empty() && node.command[0].find('/') != std::string::npos && !node.command[0].starts_with('{'))
    node.command[0] = path_from_target(node.command[0], flags.file);
  ComposedCluster cluster;
  cluster.draft.nodes.assign(flags.command.find("{peers") == std::string::npos ? 1 : 3, node);
  return cluster;
}

tl::expected<ComposedCluster, std::string> draft_new_target(const NewTargetFlags& flags) {
  constexpr int kRedisPort = 6379;
  auto cluster = flags.compose.empty() ? cluster_of_command(flags) : read_compose_file(flags.compose, flags.services);
  if (!cluster) return cluster;
  if (!flags.compose.empty() || !flags.image.empty()) {
    if (const Status completed = complete_from_image(flags, *cluster); !completed)
      return tl::unexpected(completed.error());
  }
  TargetDraft& draft = cluster->draft;
  draft.protocol = flags.client.empty() && draft.port == kRedisPort ? "redis"
                   : flags.client == "program"                      ? ""
                                                                    : flags.client;
  if (draft.protocol.empty()) draft.client_program = std::filesystem::path(flags.file).stem().string() + "-client.py";
  return cluster;
}

Status write_new_file(const std::filesystem::path& file, const std::string& text) {
  const Fd made(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666));
  if (!made && errno == EEXIST) return tl::unexpected(file.string() + " exists: remove it, or choose another name");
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
    terminal.print_line(fmt::format("  n{} is the service {}", i + 1, cluster->services[i]));
  for (const std::string& each : draft.left_out) terminal.print_line("  left out: " + each);
  terminal.print_line(fmt::format("  Wrote {}. Read its comments, and declare what the store promises.", flags.file));
  if (!draft.client_program.empty())
    terminal.print_line(fmt::format("  Wrote {}. Fill in its functions read and write.", client.string()));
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
  app.add_option("--client", flags->client,
                 "redis, http, or program, which writes one to fill in (default: redis for port 6379, else program)")
      ->type_name("KIND")
      ->check(CLI::IsMember({"redis", "http", "program"}).description(""));
  return [flags] { return new_target(*flags); };
}

}  // namespace harness
