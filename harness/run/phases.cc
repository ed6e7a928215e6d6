#include "harness/run/phases.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <set>
#include <utility>

#include "harness/base/duration.h"
#include "harness/run/acker_kills.h"
#include "harness/run/convergence.h"
#include "harness/run/custom_faults.h"
#include "harness/run/leader_aim.h"
#include "harness/run/member_changes.h"
#include "harness/run/member_commands.h"
#include "harness/run/repeated_command.h"
#include "harness/run/triggers.h"
#include "harness/run/write_probe.h"
#include "harness/systems/model_program.h"

namespace harness {

using checkers::Dump;

namespace {

// If the nodes take longer than this to start, the user is told what the harness waits for.
constexpr std::chrono::seconds kUsualStart{5};
// After a start-up command has failed for the last time, the nodes are pinged for this long. The error message can then
// name the nodes that do not answer.
constexpr std::chrono::seconds kLastLook{2};
// After the final reads, read repairs and late acknowledgements get this long to finish before the replicas are dumped
// again.
constexpr std::chrono::seconds kSettleLimit{3};

// How many keys the workload uses at once.
int keys_at_once(const RunSettings& settings) {
  if (settings.keys > 0) return settings.keys;
  const workloads::WorkloadInfo& workload = *workloads::find_workload(settings.workload);
  return std::max(workload.least_keys, static_cast<int>(workload.keys_per_client * settings.concurrency));
}

// Returns true if the faults wipe the disks of fewer than N/2 nodes, where N is the replication factor. A cluster never
// has fewer than N members, so a majority then keeps its disks. Membership changes need such a majority.
bool majority_remembers(const ClusterSettings& cluster, const std::vector<nemesis::FaultEvent>& faults) {
  std::set<std::string> wiped;
  size_t unnamed = 0;
  for (const nemesis::FaultEvent& fault : faults) {
    if (!nemesis::wipes(fault.action) && !(nemesis::kills(fault.action) && !cluster.survives_kill())) continue;
    if (fault.trigger) {  // `sender` may be another node each time
      unnamed += fault.nodes.size();
    } else {
      wiped.insert(fault.nodes.begin(), fault.nodes.end());
    }
    if (fault.nodes.empty()) unnamed += static_cast<size_t>(std::max(1, fault.victims));
  }
  return 2 * (wiped.size() + unnamed) < static_cast<size_t>(cluster.replicas);
}

// How many operations the workload plans for. The simulated built-in store needs no plan: searches give it keys that
// are seldom used or never read on purpose, and its replicas are compared.
int64_t run_length(const RunSettings& settings, const System& system) {
  if (settings.sim && system.dumps_everything()) return 0;
  return static_cast<int64_t>(settings.rate * std::chrono::duration<double>(settings.time_limit).count());
}

}  // namespace

std::unique_ptr<workloads::Workload> Phases::new_workload() const {
  return workloads::make_workload(settings_.workload,
                                  {.keys_at_once = keys_at_once(settings_),
                                   .registers = registers(settings_.cluster),
                                   .layout = settings_.cluster.cart_layout,
                                   .shape = settings_.shape,
                                   .cas = system_.can(Capability::kCas),
                                   .tags = system_.can(Capability::kContexts) && !settings_.cluster.one_value(),
                                   .zeros = system_.can(Capability::kStandardStreams),
                                   .many_sets = system_.can(Capability::kBlackBox),
                                   .half_reads = settings_.programs.as_maelstrom,
                                   .run_length = run_length(settings_, system_),
                                   .draw = start_draws(settings_.workload, system_.traits().workload_program)});
}

Phases::Phases(const RunSettings& settings, const System& system, const Environment& environment, Recorder& recorder,
               nemesis::Schedule schedule, bool listed, Watcher watcher)
    : settings_(settings),
      system_(system),
      environment_(environment),
      recorder_(recorder),
      watcher_(std::move(watcher)),
      workload_(new_workload()),
      roster_(environment.hosts.hosts(), settings.cluster.spares),
      members_(std::make_unique<Members>(environment.loop, environment.connector, system, environment.hosts.hosts(),
                                         roster_)),
      replicas_(std::make_unique<Replicas>(environment.loop, environment.connector, system, environment.hosts.hosts(),
                                           roster_, ping_timeout(),
                                           settings.cluster.cart_layout == workloads::CartLayout::kSegregated)) {
  const ClusterSettings& cluster = settings_.cluster;
  if (listed) {
    operations_ =
        std::make_unique<ListedOperations>(*workload_, schedule.operations, settings_.concurrency,
                                           node_names(settings_.nodes + cluster.spares, settings_.programs.first_node));
  } else {
    operations_ = std::make_unique<DrawnOperations>(
        *workload_, DrawnOperations::Options{.clients = settings_.concurrency,
                                             .nodes = static_cast<size_t>(settings_.nodes),
                                             .rate = settings_.rate,
                                             .seed = cluster.seed,
                                             .whole_milliseconds = settings_.sim,
                                             .send_ahead = settings_.send_ahead});
  }
  const auto& faults = schedule.faults;
  const bool members_change = std::any_of(faults.begin(), faults.end(),
                                          [](const auto& fault) { return nemesis::changes_members(fault.action); });
  const bool has_triggers = std::ranges::any_of(faults, [](const auto& fault) { return fault.trigger.has_value(); });
  // Decide whether the workload switches to other keys at each fault. Switching keeps later writes from overwriting the
  // evidence of a lost write. Keys are not switched if causal contexts would reveal the loss anyway, if a schedule
  // fixes the operations, or if no final read would come back to them.
  const bool retires_keys =
      !listed && has_final_reads(settings_) && (!system_.can(Capability::kContexts) || cluster.one_value());
  faults_ = std::make_unique<Faults>(environment_.loop, environment_.worker, recorder_, std::move(schedule),
                                     [this, retires_keys](const std::string& text) {
                                       if (retires_keys) workload_->leave_recent_keys_alone();
                                       if (watcher_.fault) watcher_.fault(text);
                                     });
  if (has_triggers) faults_->add(std::make_unique<Triggers>(*faults_, environment.loop, environment.hosts));
  add_fault_handlers();
  if (members_change && system.traits().membership != nullptr) {
    tables_ = std::make_unique<Tables>(environment.loop, environment.connector, system, environment.hosts.hosts(),
                                       recorder, [this](const std::string& node) { return faults_->changing(node); });
  }
  clients_ = std::make_unique<Clients>(
      environment_.loop, environment_.connector, system_, environment_.hosts.hosts(), *workload_, *operations_,
      recorder_,
      Clients::Options{.concurrency = settings_.concurrency,
                       .cluster = cluster,
                       .roster = &roster_,
                       .client_driven = client_driven(settings_),
                       .acknowledged =
                           [this](const checkers::List& nodes, int64_t event) {
                             anything_acknowledged_ = true;
                             faults_->acknowledged(nodes, event);
                           },
                       .killed_since = std::bind_front(&Faults::killed_since, faults_.get())});
}

void Phases::add_fault_handlers() {
  const ClusterSettings& cluster = settings_.cluster;
  MemberChanges::Commands joiners;
  const std::vector<Host>& hosts = environment_.hosts.hosts();
  for (size_t i = static_cast<size_t>(settings_.nodes); i < hosts.size(); ++i) {
    auto& commands = joiners[hosts[i].name];
    const Launch launch = system_.launch(cluster, hosts, i);
    if (!launch.storage.empty()) commands.emplace_back(storage_of(hosts[i].name), launch.storage);
    commands.emplace_back(hosts[i].name, launch.node);
  }
  LeaderAim::Commands leader_commands;
  CustomFaults::Commands custom_commands;
  for (size_t i = 0; i < hosts.size() && (system_.can(Capability::kBlackBox) || system_.traits().has_leader); ++i) {
    Launch launch = system_.launch(cluster, hosts, i);
    leader_commands[hosts[i].name] = std::move(launch.is_leader);
    custom_commands[hosts[i].name] = std::move(launch.faults);
  }
  faults_->add(std::make_unique<LeaderAim>(*faults_, environment_, std::move(leader_commands)));
  faults_->add(std::make_unique<CustomFaults>(*faults_, environment_, std::move(custom_commands),
                                              system_.traits().starts_within));
  if (system_.can(Capability::kBlackBox))
    faults_->add(std::make_unique<MemberCommands>(*faults_, environment_, system_, cluster, roster_));
  faults_->add(std::make_unique<MemberChanges>(*faults_, environment_.worker, *members_, roster_, std::move(joiners)));
  faults_->add(std::make_unique<AckerKills>(*faults_));
}

// A black-box store is pinged with an ordinary operation, so its ping gets at least the request timeout.
Millis Phases::ping_timeout() const {
  constexpr Millis kUsual{1'000};
  return system_.can(Capability::kBlackBox) ? std::max(kUsual, settings_.cluster.request_timeout) : kUsual;
}

bool Phases::ended() const { return failed_ || (watcher_.interrupted && watcher_.interrupted()); }

std::vector<std::string> Phases::wait_for(Replicas::Need need) {
  bool told = started_;
  const auto began = environment_.loop.now();
  return replicas_->wait_for(need, healed_, began + system_.traits().starts_within, [this, &told, began] {
    if (!told && environment_.loop.now() - began > kUsualStart) {
      told = true;
      const std::vector<std::string> awaited = replicas_->awaited();
      if (!awaited.empty()) {
        note(fmt::format("waiting for {}: {}", fmt::join(awaited, ", "), replicas_->why_silent(awaited.front())));
      }
    }
    return ended();
  });
}

// Returns the command for a node's first start. With --upgrade-from, the command runs the old program and omits
// --change-log, which the old program may not know.
std::vector<std::string> Phases::first_command(size_t node) {
  std::vector<Host> hosts = environment_.hosts.hosts();
  std::vector<std::string> command = system_.launch(settings_.cluster, hosts, node).node;
  if (settings_.upgrade_from.empty()) return command;
  environment_.hosts.prepare_upgrade(hosts[node].name, command);
  hosts[node].changes.clear();
  command = system_.launch(settings_.cluster, hosts, node).node;
  command.front() = std::filesystem::absolute(settings_.upgrade_from).string();
  return command;
}

Phases::Status Phases::start_nodes() {
  const std::vector<Host>& hosts = environment_.hosts.hosts();
  const auto start = [this](const std::string& name, const std::vector<std::string>& command) -> Status {
    if (settings_.verbose) note(fmt::format("{}: {}", name, fmt::join(command, " ")));
    const auto started = environment_.hosts.start(name, command);
    if (!started) return tl::unexpected(fmt::format("{} did not start: {}", name, started.error()));
    return {};
  };
  const auto nodes = static_cast<size_t>(settings_.nodes);
  const bool one_by_one = system_.traits().starts_one_by_one;
  for (size_t i = 0; one_by_one && i < nodes; ++i) roster_.leave(hosts[i].name);
  for (size_t i = 0; i < nodes; ++i) {
    const Launch launch = system_.launch(settings_.cluster, hosts, i);
    const std::vector<std::string>& beside = launch.storage.empty() ? launch.sidecar : launch.storage;
    if (!beside.empty()) {
      if (auto started = start(storage_of(hosts[i].name), beside); !started) return started;
    }
    if (auto started = start(hosts[i].name, first_command(i)); !started) return started;
    if (!one_by_one) continue;
    roster_.enter(hosts[i].name);
    if (auto ready = await_ready(); !ready || ended()) return ready;
  }
  const Launch first = system_.launch(settings_.cluster, hosts, 0);
  if (auto made = repeat_until_success(first.initialise, "initialises the cluster"); !made || ended()) {
    if (!made && !ended()) {  // find out which nodes do not answer, because the failed command does not say
      silent_ = replicas_->wait_for(Replicas::Need::kAnswering, healed_, environment_.loop.now() + kLastLook,
                                    [this] { return ended(); });
    }
    return made;
  }
  if (auto ready = await_ready(); !ready || ended()) return ready;
  started_ = true;
  return {};
}

Phases::Status Phases::await_ready() {
  const std::vector<Host>& hosts = environment_.hosts.hosts();
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (!roster_.has(hosts[i].name)) continue;
    const std::string purpose = fmt::format("tells whether {} is ready", hosts[i].name);
    if (auto ready = repeat_until_success(system_.launch(settings_.cluster, hosts, i).ready, purpose); !ready) {
      if (start_failure_.empty()) silent_ = {hosts[i].name};
      return ready;
    }
  }
  std::vector<std::string> silent = wait_for(Replicas::Need::kReady);
  if (!start_failure_.empty()) return tl::unexpected(start_failure_);
  if (ended() || silent.empty()) return {};
  silent_ = std::move(silent);
  return tl::unexpected(fmt::format("{} did not get ready within {}; {}: {}", fmt::join(silent_, ", "),
                                    to_flag(system_.traits().starts_within), silent_.front(),
                                    replicas_->why_silent(silent_.front())));
}

Phases::Status Phases::repeat_until_success(const std::vector<std::string>& argv, const std::string& purpose) {
  if (argv.empty()) return {};
  Loop& loop = environment_.loop;
  std::optional<Status> done;
  RepeatedCommand command(*environment_.io, argv, loop.now() + system_.traits().starts_within,
                          [&done](const Status& status) { done = status; });
  loop.run_until([&] { return done || ended(); });
  if (!start_failure_.empty()) return tl::unexpected(start_failure_);
  if (ended() || *done) return {};
  command_failed_ = true;
  return tl::unexpected(fmt::format("the command that {} did not succeed within {}: {}", purpose,
                                    to_flag(system_.traits().starts_within), done->error()));
}

Phases::Status Phases::main_phase() {
  environment_.worker.run_and_wait([](Hosts& hosts) { hosts.before_faults(); });
  recorder_.start_clock();
  recorder_.phase("main");
  const auto start = environment_.loop.now();
  const auto deadline = start + settings_.time_limit;
  clients_->start();
  faults_->start();
  if (tables_) tables_->start();
  if (watcher_.state || settings_.live) {
    environment_.loop.on_tick([this] {
      look_for_violation();
      if (std::string error = recorder_.error(); !error.empty()) failed_ = true;
      const auto left = std::chrono::duration_cast<Millis>(settings_.time_limit - recorder_.now());
      show(shown_phase_, shown_phase_ == "main" ? std::optional(left) : std::nullopt);
    });
  }
  show("main", settings_.time_limit);
  environment_.loop.run_until([this] { return ended() || stopped_early_ || !workload_failure().empty(); }, deadline);
  if (environment_.loop.now() > deadline && !ended()) faults_->catch_up(settings_.time_limit);
  main_length_ = environment_.loop.now() - start;
  main_operations_ = clients_->counts().done();
  clients_->stop();
  if (failed_) return tl::unexpected(recorder_.error());
  return {};
}

// Undoes every fault, and waits for the remaining operations to finish or time out.
void Phases::heal() {
  show(ended() ? "interrupted, healing" : "healing");
  healed_ = environment_.loop.now();  // from here on, node_ended() must restart a node
  faults_->heal();
  environment_.loop.run_until([this] { return faults_->idle(); });
  healed_ = environment_.loop.now();
  if (ended()) {
    clients_->abandon("the run was interrupted");
    recorder_.phase("heal");
    return;
  }
  report_stalled_changes();
  environment_.loop.run_until([this] { return clients_->idle() || ended(); });
  if (ended()) clients_->abandon("the run was interrupted");
  silent_ = wait_for(Replicas::Need::kAnswering);
  recorder_.phase("heal");
}

// Reports membership changes that never finished. Reports nothing if the cluster may not be to blame:
//   - if the run is not audited (Environment::audited), as on real hosts, which may just be slow;
//   - if no initial member remains, because a joining node can contact only initial members;
//   - if so many disks were wiped that no majority may be left to agree on a change.
void Phases::report_stalled_changes() {
  const std::vector<std::string> first = node_names(settings_.nodes);
  const bool reachable =
      std::any_of(first.begin(), first.end(), [this](const auto& node) { return roster_.has(node); });
  if (!environment_.audited || !reachable || !majority_remembers(settings_.cluster, faults_->executed())) return;
  for (const std::string& node : members_->stalled()) {
    recorder_.add(checkers::NodeExit::broken_rule(
        node, fmt::format("{} is still coming or going, {} s after the last fault or change", node,
                          Members::kLimit.count())));
  }
}

// Dumps the replicas, makes the final reads, and dumps again. The first dump must precede the reads, because read
// repair would hide a stale replica.
void Phases::look_and_read() {
  if (ended() || stopped_early_ || !has_final_reads(settings_)) return;
  const std::vector<std::string> keys = workload_->written_keys();
  if (system_.dumps_everything()) {
    show("converging");
    // If a node is dead, the replicas cannot converge: do not wait.
    const auto limit = silent_.empty() ? settings_.convergence_limit : Millis(0);
    dump_stage("before-reads", environment_.loop.now() + limit, true);
  }
  if (ended()) return;
  // Wait until the nodes see each other as up again. Otherwise a sloppy-quorum read could skip healthy replicas and
  // return stale data. If another store has not even answered in heal(), do not wait a second time.
  if (system_.dumps_everything() || silent_.empty()) silent_ = wait_for(Replicas::Need::kReady);
  if (!system_.dumps_everything() && !keys.empty()) {
    read_early(keys);
    let_settle();
  }
  if (ended()) return;
  await_recovery(keys);
  if (ended()) return clients_->abandon("the run was interrupted");
  if (system_.dumps_everything()) dump_stage("after-reads", environment_.loop.now() + kSettleLimit, false);
  probe_nodes(environment_, system_, roster_, recorder_, [this] { return ended(); });
}

void Phases::power_cycle() {
  if (tables_) tables_->stop();
  const bool durable = settings_.cluster.survives_kill();
  if (ended() || stopped_early_ || !system_.dumps_everything() || !system_.can(Capability::kRestart) || !durable)
    return;
  show("power cycle");
  recorder_.phase("power-cycle");
  std::string problem;
  environment_.worker.run_and_wait([this, &problem](Hosts& hosts) {
    if (auto killed = hosts.cut_power(); !killed) problem = killed.error();
    for (const Host& host : hosts.hosts()) {
      if (!roster_.has(host.name)) continue;
      const auto restarted = hosts.apply_to(nemesis::FaultEvent::Action::kRestart, {host.name});
      if (!restarted) problem = restarted.error();
    }
  });
  if (!problem.empty()) note("power cycle: " + problem);
  silent_ = wait_for(Replicas::Need::kReady);
  if (!ended()) dump_stage("after-power-cycle", environment_.loop.now() + kSettleLimit, false);
}

void Phases::dump_stage(const std::string& stage, SteadyClock::time_point deadline, bool record_polls) {
  ConvergenceOptions options;
  options.stage = stage;
  options.deadline = deadline + system_.traits().repairs_within;
  if (!system_.dumps_everything()) options.not_before = deadline;
  options.record_polls = record_polls;
  options.stop = [this] { return ended(); };
  options.look = [this](int64_t differing) {
    detail_ = differing > 0 ? fmt::format("{} keys differ between replicas", with_commas(differing)) : "";
    show(shown_phase_);
    if (settings_.verbose) note(fmt::format("{}: {} keys differ between replicas", shown_phase_, differing));
  };
  Convergence convergence = wait_for_convergence(environment_.loop, *replicas_, recorder_, options);
  for (Dump& dump : convergence.dumps) recorder_.add(std::move(dump));
}

void Phases::node_ended(const ProcessEnd& end, std::string report) {
  checkers::NodeExit exit;
  exit.node = end.host;
  exit.code = end.code;
  exit.signal = end.signal;
  // Once the harness has sent SIGTERM, any exit code is expected. A sanitizer report or a failed assertion still counts
  // as a crash.
  const bool shut_down = end.signal == 0 || end.signal == SIGTERM || end.signal == SIGINT || end.signal == SIGKILL;
  exit.expected = end.expected || stopping_ || (shut_down && faults_->may_exit(end.host));
  exit.report = std::move(report);
  if (!end.why.empty()) exit.report = end.why;
  if (stopping_ && exit.report.empty()) return;  // an ordinary shutdown
  if (!exit.expected) {
    std::string how = end.signal != 0 ? fmt::format("signal {}", end.signal) : fmt::format("exit code {}", end.code);
    if (started_) {
      note(end.why.empty() ? fmt::format("node {} ended by itself: {}", end.host, how)
                           : fmt::format("{}: {}", end.host, end.why));
      faults_->ended_by_itself(end.host);
      // A node may take some seconds to shut down after its disk has failed.
      if (healed_ != SteadyClock::time_point() && system_.can(Capability::kBlackBox) &&
          revived_.insert(end.host).second) {
        healed_ = environment_.loop.now();
        faults_->undo_all();
      }
    } else if (start_failure_.empty()) {  // keep only the first failure, which may have caused the later ones
      start_failure_ = fmt::format("node {} ended while it started, {}", end.host, how);
      if (!exit.report.empty()) start_failure_ += ". Its last words:\n" + exit.report;
      failed_ = true;
    }
  }
  recorder_.add(std::move(exit));
}

// Reports any new violation found by the live checkers, which check the history while the run goes on.
void Phases::look_for_violation() {
  if (!settings_.live || violation_told_) return;
  const Recorder::Live live = recorder_.live();
  if (!live.violation) return;
  violation_told_ = true;
  stopped_early_ = settings_.fail_fast;
  note(fmt::format("live: {}, {}{}", live.failed_checker, live.violation->anomaly,
                   stopped_early_ ? "; stopping, as --fail-fast asks" : ""));
}

void Phases::show(const std::string& phase, std::optional<Millis> left) {
  if (phase != shown_phase_) detail_.clear();
  shown_phase_ = phase;
  if (!watcher_.state) return;
  const Clients::Counts& counts = clients_->counts();
  watcher_.state({.phase = phase,
                  .left = left,
                  .operations = counts.done(),
                  .ok = counts.ok,
                  .fail = counts.fail,
                  .info = counts.info,
                  .fault = faults_->current(),
                  .detail = detail_});
}

void Phases::note(const std::string& text) const {
  if (watcher_.note) watcher_.note(text);
}

}  // namespace harness
