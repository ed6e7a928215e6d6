#include "harness/run/context.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "harness/run/injection/acker_kills.h"
#include "harness/run/injection/crash_points.h"
#include "harness/run/injection/custom_faults.h"
#include "harness/run/injection/first_start.h"
#include "harness/run/injection/leader_aim.h"
#include "harness/run/injection/terminations.h"
#include "harness/run/injection/triggers.h"
#include "harness/settings/calm_start.h"
#include "harness/systems/model_program.h"
#include "nemesis/long_outage.h"

namespace harness {
namespace {

std::unique_ptr<Operations> operations_of(const RunContext& run, const nemesis::Schedule& schedule) {
  const RunSettings& settings = run.settings;
  if (settings.schedule || settings.no_load) {
    return std::make_unique<ListedOperations>(*run.workload, schedule.operations, settings.concurrency,
                                              node_names(settings));
  }
  const CalmStart calm = calm_start_of(settings);
  std::vector<nemesis::Span> idle = {{Millis(0), calm.length}};
  if (const std::optional<nemesis::Span> outage = nemesis::idle_time(nemesis_settings(settings)))
    idle.push_back({outage->from + calm.fault_delay, outage->to + calm.fault_delay});
  std::vector<nemesis::Burst> bursts = settings.bursts;
  for (nemesis::Burst& burst : bursts) burst = {burst.from + calm.length, burst.to + calm.length, burst.rate};
  return std::make_unique<DrawnOperations>(
      *run.workload, DrawnOperations::Options{.clients = settings.concurrency,
                                              .nodes = static_cast<size_t>(serving_nodes(settings)),
                                              .rate = settings.rate,
                                              .seed = settings.cluster.seed,
                                              .time_step = run.plan.time_step,
                                              .only_writes = settings.ages_store,
                                              .send_ahead = settings.send_ahead,
                                              .settle_time = calm.settle_time,
                                              .idle = std::move(idle),
                                              .bursts = std::move(bursts)});
}

Clients::Options client_options(RunContext& run) {
  constexpr int64_t kFirstAgeingProcess = 1'000'000;  // the ids of operations derive from their processes
  return {.concurrency = run.settings.concurrency,
          .first_process = run.settings.ages_store ? kFirstAgeingProcess : 0,
          .cluster = run.settings.cluster,
          .roster = &run.roster,
          .client_driven = client_driven(run.settings),
          .acknowledged = std::bind_front(&Faults::acknowledged, &run.faults),
          .killed_since = std::bind_front(&Faults::killed_since, &run.faults)};
}

// The handlers are offered each fault in this order.
void add_fault_handlers(RunContext& run) {
  Faults& faults = run.faults;
  const std::vector<Host>& hosts = run.environment.hosts.hosts();
  CustomFaults::Commands custom_commands;
  for (size_t i = 0; i < hosts.size(); ++i)
    custom_commands[hosts[i].name] = run.system.launch(run.settings.cluster, hosts, i).faults;
  if (std::ranges::any_of(faults.scheduled(), [](const auto& fault) { return fault.trigger.has_value(); }))
    faults.add(std::make_unique<Triggers>(faults, run.loop, run.environment.hosts));
  const bool is_replay = run.settings.schedule.has_value();
  const auto at_start = std::ranges::find_if(faults.scheduled(), nemesis::is_at_start, &nemesis::FaultEvent::action);
  if (at_start != faults.scheduled().end())
    faults.add(std::make_unique<FirstStartCrash>(faults, run.loop, run.environment.hosts, *at_start, is_replay,
                                                 run.killed_at_start));
  faults.add(std::make_unique<LeaderAim>(faults, run.environment, run.system, run.settings.cluster));
  if (std::ranges::any_of(faults.scheduled(), [](const auto& fault) { return fault.point.has_value(); })) {
    constexpr std::chrono::milliseconds kLead{10};  // by which the clock of a program may be ahead of the world
    faults.add(std::make_unique<CrashPoints>(faults, run.loop, run.environment.hosts,
                                             kLead + run.settings.world.longest_latency, is_replay));
  }
  faults.add(std::make_unique<CustomFaults>(faults, run.environment, run.settings.cluster.faults.custom,
                                            std::move(custom_commands), run.system.traits().starts_within));
  if (run.settings.cluster.roles.empty()) faults.add(run.plan.member_handler(run));  // it restarts only the roster
  faults.add(std::make_unique<AckerKills>(faults));
  faults.add(std::make_unique<Terminations>(faults, run.environment, run.system.traits().stops_within));
}

}  // namespace

RunContext::RunContext(Inputs inputs)
    : settings(inputs.settings),
      system(inputs.system),
      plan(std::move(inputs.plan)),
      environment(std::move(inputs.environment)),
      loop(environment.loop),
      recorder(inputs.recorder),
      watcher(std::move(inputs.watcher)),
      old_keys(std::move(inputs.old_keys)),
      workload(new_workload()),
      roster(environment.hosts.hosts(), serving_nodes(settings)),
      replicas(loop, environment.connector, system, environment.hosts.hosts(), roster, plan.ping_timeout,
               plan.load.layout == workloads::CartLayout::kSegregated),
      operations(operations_of(*this, inputs.schedule)),
      faults(loop, environment.worker, recorder, delayed_by(calm_start_of(settings), std::move(inputs.schedule)),
             [this](const std::string& text) {
               plan.at_each_fault(*workload);
               if (watcher.fault) watcher.fault(text);
             }),
      clients(loop, environment.connector, system, environment.hosts.hosts(), *workload, *operations, recorder,
              client_options(*this)),
      display(watcher, clients, faults) {
  add_fault_handlers(*this);
}

std::unique_ptr<workloads::Workload> RunContext::new_workload() const {
  workloads::Load load = plan.load;
  load.draw = start_draws(settings.workload, system.traits().workload_program);
  return workloads::make_workload(settings.workload, load);
}

std::vector<std::string> RunContext::written_keys() const {
  std::vector<std::string> keys = workload->written_keys();
  keys.append_range(old_keys);
  return keys;
}

void RunContext::sleep_until(SteadyClock::time_point time) {
  loop.run_until([this] { return ended(); }, time);
}

void RunContext::await_clients() {
  loop.run_until([this] { return clients.idle() || ended(); });
  if (ended()) clients.abandon("the run was interrupted");
}

void RunContext::await_nodes(Replicas::Need need) {
  silent = replicas.wait_for(need, healed, loop.now() + system.traits().starts_within, [this] { return ended(); });
}

}  // namespace harness
