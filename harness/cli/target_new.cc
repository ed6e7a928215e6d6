#include "harness/cli/target_new.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>

#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/base/shell.h"
#include "harness/cli/compose.h"
#include "harness/cli/draft_images.h"
#include "harness/cli/draft_programs.h"
#include "harness/cli/target_draft.h"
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
  harness target new shop.toml --compose compose.yaml --serving api
      Take every service as a role, and write shop-test.py to fill in.
  harness target new my.toml --command './mystore {ip}:{port} {data}'
      Start each node by this command, and write my-client.py to fill in.
)";

struct NewTargetFlags {
  std::string file, compose, command, client;
  ComposeChoice choice;
};

std::expected<ComposedCluster, std::string> cluster_of_command(const NewTargetFlags& flags) {
  TargetDraft::Node node{words_of(flags.command)};
  if (flags.choice.images.empty() && node.command.empty())
    return std::unexpected(std::string("say how a node starts: give --image, --compose or --command"));
  Placeholders known{{}, {{}}};
  for (const char* name : {"name", "number", "ip", "port", "data", "folder"}) known.values.emplace_back(name, "");
  if (const auto filled = fill_in(node.command, known); !filled) return std::unexpected(filled.error());
  if (flags.choice.images.empty() && node.command[0].find('/') != std::string::npos &&
      !node.command[0].starts_with('{'))
    node.command[0] = path_from_target(node.command[0], flags.file);
  ComposedCluster cluster;
  cluster.draft.nodes.assign(flags.command.find("{peers") == std::string::npos ? 1 : 3, node);
  return cluster;
}

std::expected<ComposedCluster, std::string> draft_new_target(const NewTargetFlags& flags) {
  auto cluster = flags.compose.empty() ? cluster_of_command(flags) : read_compose_file(flags.compose, flags.choice);
  if (!cluster) return cluster;
  TargetDraft& draft = cluster->draft;
  if (!flags.choice.images.empty() && !draft.has_roles()) draft.image = flags.choice.images.back();
  if (!flags.compose.empty() || !draft.image.empty()) {
    if (const Status completed = complete_from_images(*cluster, flags.file); !completed)
      return std::unexpected(completed.error());
  }
  const bool is_redis = !draft.has_roles() && draft.nodes.front().port.value == kPortOfRedis;
  draft.protocol = flags.client.empty() && is_redis ? "redis" : flags.client == "program" ? "" : flags.client;
  if (draft.protocol.empty())
    draft.client_program =
        std::filesystem::path(flags.file).stem().string() + (draft.has_roles() ? "-test.py" : "-client.py");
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

std::string summary_of_role(const TargetDraft::Node& node) {
  const TargetDraft::Role& role = node.role;
  if (role.is_job) return "a job that runs once";
  return fmt::format(
      "{}{}, {}, {}", checkers::count(static_cast<int64_t>(role.nodes), "node"),
      role.serves_clients ? " for clients" : "",
      node.data.value.empty() ? "no disk" : fmt::format("disk at {}", fmt::join(node.data.value, " and ")),
      role.is_restarted ? "restarted when it exits" : "must not exit");
}

void print_choices(const ComposedCluster& cluster, Terminal& terminal) {
  std::set<std::string> guesses;
  if (!cluster.guess.empty()) guesses.insert(cluster.guess);
  for (const auto [number, node, service] :
       std::views::zip(std::views::iota(1), cluster.draft.nodes, cluster.services)) {
    const std::string& role = node.role.name;
    if (!role.empty()) {
      terminal.print_line(fmt::format("  {}{}: {}", role,
                                      role == service.name ? "" : " (the service " + service.name + ")",
                                      summary_of_role(node)));
    } else if (!service.name.empty()) {
      terminal.print_line(fmt::format("  n{} is the service {}", number, service.name));
    }
    const std::string place = role.empty() ? "" : fmt::format("[role.{}] ", role);
    if (node.data.is_guess) guesses.insert(fmt::format("{}{}; {}", place, data_line(node.data.value), node.data.about));
    if (node.port.is_guess) guesses.insert(fmt::format("{}port = {}; {}", place, node.port.value, node.port.about));
  }
  for (const std::string& each : guesses) terminal.print_line("  a guess: " + on_one_line(each));
  for (const std::string& each : cluster.draft.left_out) terminal.print_line("  left out: " + each);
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
    written = write_new_file(client, draft.has_roles() ? application_program_text() : client_program_text());
    if (!written) ::unlink(flags.file.c_str());
  }
  if (!written) return complain(kBadArguments, written.error());
  Terminal terminal(stdout);
  print_choices(*cluster, terminal);
  terminal.print_line(fmt::format("  Wrote {}. Read its comments{}.", flags.file,
                                  draft.has_roles() ? "" : ", and declare what the store promises"));
  if (!draft.client_program.empty()) {
    terminal.print_line(fmt::format(
        "  Wrote {}. Fill in its functions {}.", client.string(),
        draft.has_roles() ? "draw, send and rules" : "read and write, or start again with --client redis or http"));
  }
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
  ComposeChoice& choice = flags->choice;
  app.add_option("--image", choice.images,
                 "a name that Docker or Podman has, an archive of docker save, an OCI layout, or a folder; with "
                 "--serving, SERVICE=IMAGE for each service whose image it replaces")
      ->type_name("IMAGE")
      ->allow_extra_args(false);
  CLI::Option* compose =
      app.add_option("--compose", flags->compose, "a compose file; --image replaces the image of its nodes")
          ->type_name("FILE")
          ->excludes(command);
  const auto add_list = [&](const char* flag, std::vector<std::string>& names, const char* help) {
    return app.add_option(flag, names, help)->type_name("LIST")->delimiter(',')->allow_extra_args(false);
  };
  CLI::Option* services =
      add_list("--services", choice.services, "the services that are nodes (default: the most that share one image)")
          ->needs(compose);
  CLI::Option* serving =
      add_list("--serving", choice.serving, "make every service a role of one application; clients talk to these")
          ->needs(compose)
          ->excludes(services);
  add_list("--without", choice.without, "the services that do not belong to that application")->needs(serving);
  add_list("--profile", choice.profiles, "the profiles whose services count as started")->needs(compose);
  app.add_option("--client", flags->client,
                 "redis, http, or program, which writes one to fill in (default: redis for port 6379, else program)")
      ->type_name("KIND")
      ->check(CLI::IsMember({"redis", "http", "program"}).description(""));
  return [flags] { return new_target(*flags); };
}

}  // namespace harness
