#include "harness/run/phases/startup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "harness/base/duration.h"
#include "harness/run/base/repeated_command.h"

namespace harness {
namespace {

// If the nodes take longer than this to start, the user is told what the harness waits for.
constexpr std::chrono::seconds kUsualStart{5};
// After a start-up command has failed for the last time, the nodes are pinged for this long. The error message can then
// name the nodes that do not answer.
constexpr std::chrono::seconds kLastLook{2};

}  // namespace

Startup::Status Startup::start_alike_nodes() {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  const auto nodes = static_cast<size_t>(run_.settings.nodes);
  const bool one_by_one = run_.system.traits().starts_one_by_one;
  for (size_t i = 0; one_by_one && i < nodes; ++i) run_.roster.leave(hosts[i].name);
  for (size_t i = 0; i < nodes; ++i) {
    if (auto started = start_node(i); !started) return started;
    if (!one_by_one) continue;
    run_.roster.enter(hosts[i].name);
    if (auto ready = await_ready(); !ready || run_.ended()) return ready;
  }
  return {};
}

// Each role starts when those before it are ready, or have done their job.
Startup::Status Startup::start_roles() {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  const auto index_of = [&hosts](const std::string& node) {
    return static_cast<size_t>(std::ranges::find(hosts, node, &Host::name) - hosts.begin());
  };
  for (const nemesis::Role& role : run_.settings.cluster.roles) {
    Status done = role.nodes.empty()
                      ? repeat_until_success(run_.system.launch(run_.settings.cluster, hosts, 0).jobs.at(role.name),
                                             "does the job " + role.name)
                      : Status();
    for (const std::string& node : role.nodes) done = done.and_then([&] { return start_node(index_of(node)); });
    for (const std::string& node : role.nodes) done = done.and_then([&] { return await_command_of(index_of(node)); });
    if (!done || run_.ended()) return done;
  }
  return {};
}

Startup::Status Startup::run() {
  if (auto started = run_.settings.cluster.roles.empty() ? start_alike_nodes() : start_roles();
      !started || run_.ended())
    return started;
  if (auto made = initialise(); !made || run_.ended()) return made;
  Status ready = await_ready();
  // If a crash has left a node unable to serve, the set-up is not at fault. The checker `recovery` decides.
  if (run_.ended() || (!ready && !(run_.killed_at_start && failure_.empty()))) return ready;
  if (ready) await_service();
  if (!failure_.empty()) return std::unexpected(failure_);
  done_ = !run_.ended();
  return {};
}

// While every node refuses, as before the first election, a fault would find no data to lose. If none ever serves, the
// run goes on, and its operations show the errors.
void Startup::await_service() {
  constexpr Millis kPause{50};
  const auto began = run_.loop.now(), deadline = began + run_.plan.serves_within;
  bool reported = false;
  while (run_.replicas.refusing() == serving_nodes(run_.settings) && run_.loop.now() + kPause < deadline &&
         !run_.ended()) {
    if (run_.loop.now() - began > kUsualStart && !std::exchange(reported, true))
      run_.display.note(
          fmt::format("every node still refuses reads; waiting for up to {}", to_flag(run_.plan.serves_within)));
    run_.sleep_until(run_.loop.now() + kPause);
    run_.replicas.wait_for(Replicas::Need::kReady, run_.healed, deadline, [this] { return run_.ended(); });
  }
}

void Startup::fail(std::string why) {
  if (failure_.empty()) failure_ = std::move(why);
  run_.failed = true;
}

void Startup::give_up() {
  run_.failed = false;
  done_ = true;
}

Startup::Status Startup::start_node(size_t node) {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  const Launch launch = run_.system.launch(run_.settings.cluster, hosts, node);
  const std::vector<std::string>& beside = launch.storage.empty() ? launch.sidecar : launch.storage;
  if (!beside.empty()) {
    if (auto started = start_process(storage_of(hosts[node].name), beside); !started) return started;
  }
  return start_process(hosts[node].name, first_command(node));
}

Startup::Status Startup::start_process(const std::string& name, const std::vector<std::string>& command) {
  if (run_.settings.verbose) run_.display.note(fmt::format("{}: {}", name, fmt::join(command, " ")));
  const auto started = run_.environment.hosts.start(name, command);
  if (!started) return std::unexpected(fmt::format("{} did not start: {}", name, started.error()));
  return {};
}

// Returns the command for a node's first start. With --upgrade-from, the command runs the old program and omits
// --change-log, which the old program may not know.
std::vector<std::string> Startup::first_command(size_t node) {
  const RunSettings& settings = run_.settings;
  std::vector<Host> hosts = run_.environment.hosts.hosts();
  std::vector<std::string> command = run_.system.launch(settings.cluster, hosts, node).node;
  const bool upgrades = std::ranges::count(run_.faults.scheduled(), nemesis::FaultEvent::Action::kUpgrade,
                                           &nemesis::FaultEvent::action) > 0 ||
                        nemesis::any_of(settings.nemeses, &nemesis::Nemesis::needs_old_program);
  if (settings.upgrade_from.empty() && !upgrades) return command;
  run_.environment.hosts.prepare_upgrade(hosts[node].name, command);
  if (settings.upgrade_from.empty()) return run_.system.launch(settings.cluster, hosts, node).old_node;
  hosts[node].changes.clear();
  hosts[node].password.clear();  // a released node has no flag for it
  command = run_.system.launch(settings.cluster, hosts, node).node;
  command.front() = std::filesystem::absolute(settings.upgrade_from).string();
  return command;
}

Startup::Status Startup::initialise() {
  const Launch first = run_.system.launch(run_.settings.cluster, run_.environment.hosts.hosts(), 0);
  Status made = repeat_until_success(first.initialise, "initialises the cluster");
  if (!made && !run_.ended()) {  // find out which nodes do not answer, because the failed command does not say
    run_.silent = run_.replicas.wait_for(Replicas::Need::kAnswering, run_.healed, run_.loop.now() + kLastLook,
                                         [this] { return run_.ended(); });
  }
  return made;
}

Startup::Status Startup::await_command_of(size_t node) {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  Status ready = repeat_until_success(run_.system.launch(run_.settings.cluster, hosts, node).ready,
                                      fmt::format("checks whether {} is ready", hosts[node].name));
  if (!ready && failure_.empty()) run_.silent = {hosts[node].name};
  return ready;
}

Startup::Status Startup::await_ready() {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (!run_.roster.has(hosts[i].name)) continue;
    if (auto ready = await_command_of(i); !ready) return ready;
  }
  const std::vector<std::string> silent = ping_until_ready();
  if (!failure_.empty()) return std::unexpected(failure_);
  if (run_.ended() || silent.empty()) return {};
  run_.silent = silent;
  return std::unexpected(fmt::format("{} did not become ready within {}; {}: {}", fmt::join(silent, ", "),
                                     to_flag(run_.system.traits().starts_within), silent.front(),
                                     run_.replicas.why_silent(silent.front())));
}

// Returns the nodes that did not get ready in time.
std::vector<std::string> Startup::ping_until_ready() {
  Replicas& replicas = run_.replicas;
  const auto began = run_.loop.now();
  bool reported = false;
  return replicas.wait_for(Replicas::Need::kReady, run_.healed, began + run_.system.traits().starts_within, [&] {
    if (run_.loop.now() - began > kUsualStart && !std::exchange(reported, true)) {
      if (const std::vector<std::string> awaited = replicas.awaited(); !awaited.empty()) {
        run_.display.note(
            fmt::format("waiting for {}: {}", fmt::join(awaited, ", "), replicas.why_silent(awaited.front())));
      }
    }
    return run_.ended();
  });
}

Startup::Status Startup::repeat_until_success(const std::vector<std::string>& argv, const std::string& purpose) {
  if (argv.empty()) return {};
  const Millis limit = run_.system.traits().starts_within;
  std::optional<Status> result;
  RepeatedCommand command(*run_.environment.io, argv, run_.loop.now() + limit,
                          [&result](const Status& status) { result = status; });
  // A host without power closes no connection, so the command would wait for its answer for ever.
  bool has_crashed = run_.killed_at_start;
  run_.loop.run_until([&] {
    if (run_.killed_at_start && !std::exchange(has_crashed, true)) command.start_over();
    return result || run_.ended();
  });
  if (!failure_.empty()) return std::unexpected(failure_);
  if (run_.ended() || *result) return {};
  command_failed_ = true;
  return std::unexpected(
      fmt::format("the command that {} did not succeed within {}: {}", purpose, to_flag(limit), result->error()));
}

}  // namespace harness
