#include "harness/search/fuzz/swarm.h"

#include <algorithm>
#include <functional>

#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/strategy.h"
#include "nemesis/long_outage.h"
#include "nemesis/nemesis.h"
#include "nemesis/track.h"
#include "workloads/workload.h"

namespace harness {

namespace {

using nemesis::between;
using workloads::Random;

// Picks at random how many keys there are, and how clients use them.
void draw_keys(RunSettings& s, const SwarmFrame& frame, Random& random) {
  const bool bags = has_items(data_of(s));
  const uint64_t key_mix = random.below(10);
  if (key_mix < 4) {  // few keys, so that reads overlap with writes and their retries
    s.keys = between(1, 4, random);
    if (key_mix == 0) {
      s.rate = 100 * between(4, 10, random);
      s.concurrency = between(10, 20, random);
      s.time_limit = frame.time_limit.value_or(Millis(1'500));
    }
  } else if (key_mix < 6) {  // many short-lived keys, so that identical records share a hash slot
    s.shape.key_life = between(1, 4, random);
    s.shape.keys_a_slot = between(2, 4, random);
  } else if (key_mix == 6 && !frame.time_limit) {  // rarely used keys, rewritten after their tombstones are purged
    s.keys = between(20, 80, random);
    s.time_limit = Millis(1'000 * between(8, 15, random));
    s.rate = 10 * between(3, 6, random);
  }
  if (bags && (key_mix == 6 || random.chance(25))) s.shape.items = between(1, 2, random);
  if (usage_of(data_of(s)).has_increments && random.chance(40)) s.shape.unidentified_percent = between(10, 100, random);
}

// The user's flags override what was chosen at random.
RunSettings with_flags(RunSettings s, const SwarmFrame& frame) {
  (void)read_flags(frame.flags, s);
  use_disk_rules(s, frame);
  if (s.given_faults) s.partition_shape = s.kill_targets = "";  // the lines have followed them already
  return s;
}

bool obeys(const RunSettings& s, const SwarmFrame& frame) {
  return std::ranges::all_of(nemeses_of(s), std::bind_front(allows, std::cref(frame))) &&
         (frame.workload.empty() || s.workload == frame.workload) &&
         s.cluster.mode() == frame.mode.value_or(s.cluster.mode()) &&
         s.time_limit == frame.time_limit.value_or(s.time_limit) &&
         (frame.flags.empty() || all_flags(with_flags(s, frame)) == all_flags(s));
}

RunSettings draw_candidate(const SearchStrategy& strategy, const SwarmFrame& frame, uint64_t seed, Random& random) {
  RunSettings s = strategy.candidate(frame, seed, random);
  if (std::ranges::contains(s.nemeses, nemesis::kLongOutage)) stretch_to_outage(s, {frame, strategy.system(), random});
  s = with_flags(std::move(s), frame);
  s.cluster.spares = spares_needed(s);
  return s;
}

}  // namespace

RunSettings simulated_run(const System& system, const std::string& workload) {
  RunSettings s = default_settings(system, workload);
  s.sim = true;
  return s;
}

bool is_possible(const RunSettings& s, const System& system) {
  return validate(s, system) && (s.given_faults || nemesis::fits_at_full_pace(nemesis_settings(s)));
}

void draw_latencies(RunSettings& s, Random& random) {
  const uint64_t world = random.below(6);
  if (world == 0) s.world.shortest_latency = s.world.longest_latency = std::chrono::milliseconds(1);
  if (world == 1) s.world.longest_latency = kMaxLatency;
  if (world == 2) s.world.longest_sync = std::chrono::milliseconds(30);
  if (world == 3 || world == 4) s.world.longest_sync = kMaxSync;
}

void draw_load(RunSettings& s, const SwarmFrame& frame, Random& random) {
  s.time_limit = frame.time_limit.value_or(Millis(1'500 + 500 * static_cast<int64_t>(random.below(8))));
  s.concurrency = static_cast<int>(2 + random.below(9));
  s.rate = static_cast<double>(40 + 20 * random.below(9));
  draw_keys(s, frame, random);
  // Short intervals make faults overlap, and restart a node several times a second.
  s.nemesis_interval = random.chance(25) ? kShortestInterval + Millis(50 * static_cast<int64_t>(random.below(8)))
                                         : Millis(500 + 250 * static_cast<int64_t>(random.below(7)));
}

void draw_nemeses(RunSettings& s, const SwarmFrame& frame, const System& system, Random& random) {
  std::vector<std::string> all = frame.nemeses;
  if (all.empty()) {
    all = simulated_nemeses();
    std::erase_if(all, [&](const std::string& name) {
      RunSettings alone = simulated_run(system);
      alone.nemeses = {name};
      return !validate(alone, system);
    });
  }
  s.nemeses.clear();
  for (const std::string& name : all) {
    if (random.chance(40)) s.nemeses.push_back(name);
  }
  if (s.nemeses.empty()) s.nemeses.push_back(one_of(all, random));
  const bool kills = std::find(s.nemeses.begin(), s.nemeses.end(), "kill") != s.nemeses.end();
  if (kills && random.chance(40)) s.kill_targets = "all";
}

bool allows(const SwarmFrame& frame, std::string_view name) {
  return frame.nemeses.empty() || std::ranges::count(frame.nemeses, name) > 0;
}

std::vector<std::string> some_of(std::vector<std::string> nemeses, Random& random) {
  std::erase_if(nemeses, [&random](const std::string&) { return random.chance(50); });
  if (nemeses.size() > 1) std::erase(nemeses, "none");
  return nemeses;
}

void stretch_to_outage(RunSettings& s, const SeedChoices& choices) {
  using namespace std::chrono_literals;
  const auto& [frame, system, random] = choices;
  constexpr double kMaxOperations = 400;
  const double operations = std::min(kMaxOperations, s.rate * std::chrono::duration<double>(s.time_limit).count());
  const RunSettings usual = std::exchange(s, simulated_run(system, s.workload));
  std::tie(s.target, s.nodes, s.cluster, s.world) = std::tie(usual.target, usual.nodes, usual.cluster, usual.world);
  std::tie(s.concurrency, s.keys, s.shape) = std::tie(usual.concurrency, usual.keys, usual.shape);
  s.convergence_limit = usual.convergence_limit;
  s.cluster.spares = 0;
  s.nemeses = {std::string(nemesis::kLongOutage)};
  // Each step lasts for some elections.
  s.nemesis_interval = std::max({frame.pace.start + 3 * frame.pace.election, 2 * s.cluster.faults.elects_within,
                                 one_of<Millis>({2s, 2s, 6s}, random)});
  const Millis declared = system.traits().max_outage;
  const auto length = one_of<Millis>({5min, 90min, 5h, 30h, 6 * 24h}, random);
  s.time_limit = frame.time_limit.value_or(declared > Millis(0) ? std::min(length, declared) : length);
  s.rate = operations / std::chrono::duration<double>(nemesis::kStepsWithLoad * s.nemesis_interval).count();
  (void)read_flags(frame.flags, s);
}

void spread_over_the_run(int operations, RunSettings& s) {
  s.rate = operations / std::chrono::duration<double>(s.time_limit).count();
}

std::vector<std::string> simulated_nemeses() {
  std::vector<std::string> names;
  for (const auto& info : nemesis::all_nemeses()) {
    if (info.in_all != nemesis::Nemesis::InAll::kAlways) continue;
    if (info.name != "none" && !info.needs_storage_server && !info.needs_old_program) names.emplace_back(info.name);
  }
  return names;
}

bool needs_first_start(const RunSettings& s) {
  return nemesis::any_of(s.nemeses, &nemesis::Nemesis::needs_old_program) ||
         std::ranges::any_of(listed_faults(s), nemesis::is_at_start, &nemesis::FaultEvent::action);
}

void use_disk_rules(RunSettings& s, const SwarmFrame& frame) {
  const auto rules = frame.flags.find("disk-rules");
  s.disk_rules = rules != frame.flags.end() && conditions_of(s).power_cuts ? rules->second : "";
}

void use_program(RunSettings& s, const SwarmFrame& frame) {
  s.cluster.program = frame.program;
  follow_workload(s);
  if (mode_of_workload(s)) s.nodes = std::max(s.nodes, 3);  // if one of two nodes fails, no majority is left
  // Keep the wait for convergence short. The harness cannot inspect a program's replicas, so it always waits for the
  // full limit.
  s.convergence_limit = std::chrono::seconds(5);
  (void)read_flags(frame.flags, s);  // they may fix the number of nodes
  count_replicas(s);
}

bool can_draw_swarm(const SwarmFrame& frame, const SearchStrategy& strategy) {
  constexpr uint64_t kTries = 1000;
  Random random(1);
  for (uint64_t seed = 0; seed < kTries; ++seed) {
    if (is_possible(draw_candidate(strategy, frame, seed, random), strategy.system())) return true;
  }
  return false;
}

RunSettings draw_swarm(const SwarmFrame& frame, const SearchStrategy& strategy, uint64_t seed) {
  if (!frame.workloads.empty()) {
    SwarmFrame of_seed = frame;
    Random own = nemesis::random_of("workload", seed);
    of_seed.workload = one_of(std::exchange(of_seed.workloads, {}), own);
    return draw_swarm(of_seed, strategy, seed);
  }
  if (!frame.beside_all.empty() && nemesis::random_of("nemesis", seed).chance(50)) {
    SwarmFrame of_seed = frame;
    of_seed.nemeses = std::exchange(of_seed.beside_all, {});
    return draw_swarm(of_seed, strategy, seed);
  }
  Random random(seed * 0x9e3779b97f4a7c15u + 1);
  constexpr uint64_t kTriesOfEachAim = 200;
  for (uint64_t tries = 0;; ++tries) {
    // The number of a seed fixes its episodes. If the flags rule those out, it takes those of a later seed.
    RunSettings s = draw_candidate(strategy, frame, seed + tries / kTriesOfEachAim, random);
    s.cluster.seed = seed;
    // Picks new random settings if these contradict each other or leave no time for a fault.
    if (!is_possible(s, strategy.system())) continue;
    for (const Variation vary : strategy.variations(frame)) {
      RunSettings varied = s;
      if (vary(varied, {frame, strategy.system(), random}) && obeys(varied, frame) &&
          is_possible(varied, strategy.system()))
        s = std::move(varied);
    }
    return s;
  }
}

}  // namespace harness
