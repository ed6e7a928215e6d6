// The search of an unmodified database, such as that of a target file. Each of its runs takes seconds.
#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "harness/search/fuzz/crash_sites.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/settings/survivable.h"
#include "nemesis/nemesis.h"
#include "nemesis/track.h"

namespace harness {

namespace {

using nemesis::between;
using workloads::Random;

void leave_out_unsurvivable(std::span<const Likely> usual, RunSettings& s) {
  for (const Likely& each : usual) {
    if (!destroys_too_much(*nemesis::find_nemesis(each.nemesis), s)) continue;
    std::erase(s.nemeses, each.nemesis);
    s.nemeses_left_out.push_back(fmt::format("{} ({})", each.nemesis, kNotSurvived));
  }
}

// A request may take many messages and syncs, and all of them have to fit into the store's own timeout.
std::chrono::microseconds slowest_step(const RunSettings& s) {
  return std::clamp<std::chrono::microseconds>(s.cluster.request_timeout / 50, WorldSettings().longest_latency,
                                               Millis(20));
}

// The maintenance operations of a search, as for --custom.
std::string maintenance_of(const SwarmFrame& frame, RunSettings s) {
  (void)read_flags(frame.flags, s);
  std::string names;
  for (const nemesis::CustomFault& fault : nemesis_settings(s).custom_faults) {
    if (frame.nemeses.empty() ? fault.is_routine : fault.is_maintenance && allows(frame, "custom"))
      names += (names.empty() ? "" : ",") + fault.name;
  }
  return names;
}

// Each answer is a promise, so every fourth turn tries only answers. The others begin with one site after another.
std::vector<nemesis::CrashSite> sites_of_turn(std::vector<nemesis::CrashSite> sites, uint64_t turn) {
  const auto answer = std::ranges::find_if(sites, [](const nemesis::CrashSite& each) {
    return each.point.call == nemesis::CrashPoint::Call::kAnswer && each.maintenance.empty();
  });
  if (turn % 4 == 1 && answer != sites.end()) return {*answer};
  std::ranges::rotate(sites, sites.begin() + static_cast<long>((turn - (turn + 3) / 4) % sites.size()));
  return sites;
}

// In every second seed, nodes crash at system calls.
void aim_at_calls(const SwarmFrame& frame, RunSettings& s, Random& random) {
  if (s.cluster.seed % 2 != 0 || frame.pace.crash_sites.empty()) return;
  s.crash_sites = sites_of_turn(frame.pace.crash_sites, s.cluster.seed / 2);
  const bool may_cut = allows(frame, "power-loss") && s.cluster.declared.survives_power_loss;
  const std::string crash = !allows(frame, "kill") || (may_cut && random.chance(70)) ? "power-loss" : "kill";
  if (std::ranges::count(s.nemeses, crash) == 0) s.nemeses.push_back(crash);
}

// The store's settings stay as the file has them, and faults outlast its elections.
RunSettings draw_for_servers(const SwarmFrame& frame, const System& system, uint64_t seed, Random& random) {
  constexpr Likely kUsual[] = {{"partition", 60},  {"kill", 25},       {"pause", 25},
                               {"power-loss", 30}, {"slow-links", 10}, {"reset-connections", 10}};
  const std::string workload = frame.workload.empty() ? one_of(system.traits().data, random) : frame.workload;
  TypedFlags typed = {{"sim", ""}, {"workload", workload}};
  if (frame.flags.contains("nodes")) typed["nodes"] = frame.flags.at("nodes");  // the quorums follow from it
  RunSettings s = settings_of(typed, system).value_or(simulated_run(system, workload));
  s.cluster.seed = seed;
  s.require_availability = frame.require_availability;
  s.nemeses = named_or(kUsual, frame, random);
  aim_at_calls(frame, s, random);
  if (frame.nemeses.empty()) {
    leave_out_unsurvivable(kUsual, s);
    if (const std::string routine = maintenance_of(frame, s); !routine.empty() && random.chance(40)) {
      s.nemeses.emplace_back("custom");
      s.custom = routine;
    }
  }
  const Millis unit = std::max(Millis(500), nemesis::outlasting(s.cluster.faults.elects_within));
  // A point takes time to reach, and there are many to try.
  const bool at_points = !s.crash_sites.empty();
  s.fault_length = unit * between(at_points ? 2 : 1, 4, random) / 2;
  s.nemesis_interval = *s.fault_length + unit;
  const int rounds = between(2, 3, random) * (changes_members(s) ? 2 : 1);  // nodes have to join before any can leave
  s.time_limit = frame.time_limit.value_or(s.nemesis_interval * (at_points ? rounds + 3 : rounds));
  if (system.traits().has_leader && random.chance(50)) s.aim = nemesis::kLeader;
  spread_over_the_run(between(30, 120, random), s);
  s.concurrency = between(3, 6, random);
  if (workload != "custom") s.keys = std::max(workloads::find_workload(workload)->least_keys, between(1, 3, random));
  if (random.chance(30)) s.world.longest_latency = slowest_step(s);
  if (random.chance(30)) s.world.longest_sync = slowest_step(s);
  if (!frame.target.empty()) s.target = frame.target;
  return s;
}

// Bugs of isolation need no fault, but many short transactions at once. Short-lived keys mix inserts with updates.
void draw_contention(RunSettings& s, Random& random) {
  s.nemeses = {"none"};
  s.custom.clear();
  s.aim.clear();
  s.time_limit = std::chrono::seconds(4);
  spread_over_the_run(1500, s);
  s.concurrency = 10;
  s.keys = between(2, 5, random);
  s.shape.txn_length = between(2, 3, random);
  s.shape.key_life = between(6, 12, random);
}

// A leader that was paused and replaced may still answer what waits in its sockets. So clients outwait the pause, and
// there are enough of them that some ask only after the election.
void draw_waiting_clients(RunSettings& s) {
  s.nemeses = {"pause"};
  s.custom.clear();
  s.aim = nemesis::kLeader;
  s.cluster.request_timeout = std::max(s.cluster.request_timeout, 2 * s.nemesis_interval);
  s.time_limit = 5 * s.nemesis_interval;
  s.concurrency = 8 * s.nodes;
  s.keys = workloads::find_workload(s.workload)->least_keys;
  spread_over_the_run(15 * s.concurrency, s);
}

class ServerStrategy : public SearchStrategy {
 public:
  using SearchStrategy::SearchStrategy;

  tl::expected<RunSettings, std::string> sample(const SwarmFrame& frame, TypedFlags typed) const override {
    if (!frame.workload.empty()) typed["workload"] = frame.workload;  // each may have guarantees of its own
    if (frame.flags.contains("nodes")) typed["nodes"] = frame.flags.at("nodes");
    auto s = fixed_by(frame, typed);
    if (!s) return s;
    if (frame.mode) return mode_has_no_effect(frame);
    if (!frame.target.empty()) s->target = frame.target;
    return s;
  }

  Pace pace(const SwarmFrame& frame) const override {
    auto calm = sample(frame, {{"sim", ""}});
    if (!calm || !(allows(frame, "kill") || allows(frame, "power-loss"))) return {};
    calm->cluster.seed = 1;
    calm->custom = maintenance_of(frame, *calm);
    return {.crash_sites = learn_crash_sites(*calm, system_)};
  }

  RunSettings candidate(const SwarmFrame& frame, uint64_t seed, Random& random) const override {
    return draw_for_servers(frame, system_, seed, random);
  }

  void vary(RunSettings& s, const SwarmFrame& frame, Random& random) const override {
    if (!frame.nemeses.empty() || frame.time_limit || s.workload == "custom") return;
    RunSettings varied = s;
    if (s.cluster.seed % 4 == 3 && is_transactional(data_of(s))) draw_contention(varied, random);
    if (s.cluster.seed % 8 == 5 && system_.traits().has_leader) draw_waiting_clients(varied);
    (void)read_flags(frame.flags, varied);
    if (is_possible(varied, system_)) s = std::move(varied);
  }

  // The store states its guarantees for its own number of nodes, and for its own time to settle.
  ShrinkOptions shrink_options(const RunSettings& failing) const override {
    ShrinkOptions options = SearchStrategy::shrink_options(failing);
    options.min_nodes = options.usual.nodes;
    options.keeps_convergence_limit = true;
    options.runs_are_slow = true;
    return options;
  }
  Millis shrink_time() const override { return std::chrono::minutes(3); }
  bool simulates_real_failures() const override { return false; }
};

}  // namespace

std::unique_ptr<SearchStrategy> server_strategy(const System& system) {
  return std::make_unique<ServerStrategy>(system);
}

}  // namespace harness
