#include "harness/run/phases/startup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "harness/base/duration.h"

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
  const bool one_by_one = run_.system.traits().starts_one_by_one && !starts_formed(run_.settings);
  for (size_t i = 0; one_by_one && i < nodes; ++i) run_.roster.leave(hosts[i].name);
  for (size_t i = 0; i < nodes; ++i) {
    if (auto started = start_node(i); !started) return started;
    if (!one_by_one) continue;
    run_.roster.enter(hosts[i].name);
    if (auto ready = await_ready(); !ready || run_.ended()) return ready;
  }
  return {};
}

// A role waits only for those that it names. Others may need each other to get ready, as the members of a cluster do.
Startup::Status Startup::start_roles() {
  std::set<std::string> started;
  const auto is_ready = [&](const std::string& role) {
    return started.contains(role) && !std::ranges::contains(awaited_, role, &Awaited::role);
  };
  for (;;) {
    for (const nemesis::Role& role : run_.settings.cluster.roles) {
      if (!std::ranges::all_of(role.after, is_ready) || !started.insert(role.name).second) continue;
      if (Status begun = start_role(role); !begun) return begun;
    }
    if (awaited_.empty()) return {};
    if (Status done = await_one_command(); !done || run_.ended()) return done;
  }
}

Startup::Status Startup::start_role(const nemesis::Role& role) {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  if (role.nodes.empty()) {
    repeat(run_.system.launch(run_.settings.cluster, hosts, 0).jobs.at(role.name), "does the job " + role.name).role =
        role.name;
  }
  for (const std::string& node : role.nodes) {
    const auto index = static_cast<size_t>(std::ranges::find(hosts, node, &Host::name) - hosts.begin());
    if (Status started = start_node(index); !started) return started;
    repeat_ready_command(index).role = role.name;
  }
  return {};
}

Startup::Status Startup::run() {
  Status started = run_.settings.cluster.roles.empty() ? start_alike_nodes() : start_roles();
  awaited_.clear();  // after an error, other roles are still awaited
  if (!started || run_.ended()) return started;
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
  if (first.initialise.empty() || starts_formed(run_.settings)) return {};
  repeat(first.initialise, "initialises the cluster");
  Status made = await_one_command();
  if (!made && !run_.ended()) {  // find out which nodes do not answer, because the failed command does not say
    run_.silent = run_.replicas.wait_for(Replicas::Need::kAnswering, run_.healed, run_.loop.now() + kLastLook,
                                         [this] { return run_.ended(); });
  }
  return made;
}

Startup::Status Startup::await_ready() {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (!run_.roster.has(hosts[i].name)) continue;
    repeat_ready_command(i);
    if (auto ready = await_one_command(); !ready) return ready;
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

Startup::Awaited& Startup::repeat(const std::vector<std::string>& argv, std::string purpose) {
  Awaited& awaited = awaited_.emplace_back(std::move(purpose));
  if (argv.empty()) {
    awaited.result = Status();
  } else {
    awaited.command.emplace(*run_.environment.io, argv, run_.loop.now() + run_.system.traits().starts_within,
                            [&awaited](const Status& status) { awaited.result = status; });
  }
  return awaited;
}

Startup::Awaited& Startup::repeat_ready_command(size_t node) {
  const std::vector<Host>& hosts = run_.environment.hosts.hosts();
  Awaited& awaited = repeat(run_.system.launch(run_.settings.cluster, hosts, node).ready,
                            fmt::format("checks whether {} is ready", hosts[node].name));
  awaited.node = hosts[node].name;
  return awaited;
}

// Waits until one of `awaited_` has a result, and removes it. If the run ends first, it removes all.
Startup::Status Startup::await_one_command() {
  const auto finished = [this] {
    return std::ranges::find_if(awaited_, [](const Awaited& each) { return each.result.has_value(); });
  };
  // A host without power closes no connection, so a command would wait for its answer for ever.
  bool has_crashed = run_.killed_at_start;
  if (finished() == awaited_.end()) {
    run_.loop.run_until([&] {
      if (run_.killed_at_start && !std::exchange(has_crashed, true)) {
        for (Awaited& each : awaited_) {
          if (each.command) each.command->start_over();
        }
      }
      return finished() != awaited_.end() || run_.ended();
    });
  }
  if (run_.ended() || !failure_.empty()) {
    awaited_.clear();
    return failure_.empty() ? Status() : std::unexpected(failure_);
  }
  const auto awaited = finished();
  Status result = awaited->result->transform_error([&](const std::string& error) {
    return fmt::format("the command that {} did not succeed within {}: {}", awaited->purpose,
                       to_flag(run_.system.traits().starts_within), error);
  });
  if (!result) command_failed_ = true;
  if (!result && !awaited->node.empty()) run_.silent = {awaited->node};
  awaited_.erase(awaited);
  return result;
}

}  // namespace harness
