// `harness up`: starts a cluster of real processes, like the cluster of a run, for somebody to play with.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string_view>

#include "harness/base/scratch.h"
#include "harness/base/signals.h"
#include "harness/browser/dashboard/dashboard.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/report/text.h"
#include "harness/session/introduction.h"
#include "harness/session/protection.h"
#include "harness/session/results/store.h"
#include "harness/session/session.h"

namespace harness {

namespace {

constexpr const char* kUpExamples = R"(Examples
  harness up
      Start five nodes. In the dashboard you can partition the network, kill and
      add nodes, write to both sides of a partition, and read the result.
  harness up --scene lost-milk
      Step through a prepared failure, one key press and one caption at a time.
  harness up --workload counter --rate 500
      Start with clients running. Otherwise a button starts them.
  harness up --bin ./node.py -w lin-kv --nodes 3
      Start your own Maelstrom nodes. Watch their states and messages, cut
      links, and send requests by hand. With --rate, clients run too.
  harness up --nodes 3 --replicas 2 --strict
  harness up --listen 127.0.0.1:9000
)";

// Runs a cluster until ctrl-C. Without `with_load`, a button on the dashboard starts the clients.
Session::Status keep_up(RunSettings settings, const System& system, bool with_load, const std::optional<Scene>& scene) {
  settings.cluster.spares = std::clamp(kMaxNodes - settings.nodes, 0, system.traits().spare_hosts);

  const Scratch scratch("up");
  const auto run_folder = [&settings] { return create_other_directory(settings.store, "up").value_or(""); };
  const auto made = Session::create(
      settings, system,
      {.nodes = scratch.path(), .title = "A cluster to play with", .playground = true, .run_folder = run_folder});
  if (!made) return std::unexpected(made.error());
  Session& session = **made;
  session.recorder().discard_records();
  if (auto ready = session.dashboard()->prepare(session.environment().hosts, scene); !ready)
    return std::unexpected(RunError{kBadArguments, ready.error()});
  if (auto started = session.start_nodes(); !started) return started;
  if (with_load) session.phases().clients().start();

  const Hosts& hosts = session.environment().hosts;
  Terminal terminal(stdout);
  terminal.print_line("");
  print_facts(terminal, {{"cluster", cluster_text(settings, system)},
                         {"hosts", hosts.describe()},
                         {"load", with_load ? fmt::format("{}, {}", settings.workload, rate_text(settings)) : ""},
                         {"connect", system.traits().serves_outside ? ports_text(hosts) : ""},
                         {"dashboard", dashboard_text(session.dashboard()->url(), *settings.dashboard, "--listen")}});
  terminal.print_line("\n  Press ctrl-C to stop the cluster and delete its data.");
  Loop& loop = session.environment().loop;
  const auto has_ended = [&session] { return Signals::interrupted() || !session.testbed().refusal().empty(); };
  // The loop of Maelstrom's nodes takes a wait without an end for a bug.
  while (!has_ended()) loop.run_until(has_ended, loop.now() + std::chrono::hours(1));
  session.phases().clients().abandon("the cluster was stopped");
  session.stop_nodes();
  if (const std::string_view refusal = session.testbed().refusal(); !refusal.empty())
    return std::unexpected(RunError{kBadArguments, std::string(refusal)});
  return {};
}

int up_command(TypedFlags flags, const std::string& listen, const std::optional<Scene>& scene = {}) {
  if (flags.contains("bin") && !flags.contains("workload"))
    return complain(kBadArguments, "--bin needs the workload that the program serves, such as --workload lin-kv");
  const bool with_load =
      flags.contains("rate") || (flags.contains("workload") && !flags.contains("bin")) || flags.contains("concurrency");
  if (flags.contains("bin")) flags.emplace("rate", "2");  // slow enough to follow the messages
  auto setup = set_up_run(flags);
  if (!setup) return refuse_flags(setup.error());
  if (!setup->settings.ssh.hosts.empty()) {
    return complain(
        kBadArguments,
        "harness up runs nodes on this machine only; for other hosts, use harness run --dashboard --keep-running");
  }
  setup->settings.dashboard = listen;
  const Signals signals;
  const auto ended = keep_up(setup->settings, *setup->system, with_load, scene);
  return ended ? 0 : complain(ended.error().exit_code, ended.error().message);
}

int scene_command(const TypedFlags& flags, const std::string& listen, const std::string& name) {
  if (!flags.empty())
    return complain(kBadArguments, "--scene takes no flag but --listen, because the scene's file sets up the cluster");
  const auto scene = read_scene(name);
  if (!scene) return complain(kBadArguments, scene.error());
  return up_command(TypedFlags(scene->flags.begin(), scene->flags.end()), listen, *scene);
}

}  // namespace

CarryOut add_up(CLI::App& app) {
  auto flags = std::make_shared<TypedFlags>();
  app.footer(kUpExamples);
  add_flags(app, kOfUp, *flags);
  return [flags] {
    const std::string listen = take_flag(*flags, "listen").value_or("");
    const std::optional<std::string> scene = take_flag(*flags, "scene");
    return scene ? scene_command(*flags, listen, *scene) : up_command(*flags, listen);
  };
}

}  // namespace harness
