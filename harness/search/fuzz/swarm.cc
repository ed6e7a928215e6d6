#include "harness/search/fuzz/swarm.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "harness/settings/survivable.h"
#include "harness/systems/dynamo/settings.h"
#include "nemesis/nemesis.h"
#include "nemesis/track.h"
#include "workloads/workload.h"

namespace harness {

namespace {

using nemesis::between;
using workloads::Random;

template <typename T>
const T& one_of(const std::vector<T>& choices, Random& random) {
  return choices[random.below(choices.size())];
}

std::string any_workload(const System& system, Random& random) {
  std::vector<std::string> names;
  for (const auto& info : workloads::all_workloads()) {
    if (info.name != workloads::name_of(info.data)) continue;  // skip workloads that are variants of another
    const std::string name(info.name);
    if (system.check(system.traits().settings, name, system.traits().nodes)) names.push_back(name);
  }
  return one_of(names, random);
}

void draw_latencies(RunSettings& s, Random& random) {
  const uint64_t world = random.below(6);
  if (world == 0) s.world.shortest_latency = s.world.longest_latency = std::chrono::milliseconds(1);
  if (world == 1) s.world.longest_latency = std::chrono::milliseconds(40);
  if (world == 2) s.world.longest_sync = std::chrono::milliseconds(30);
  if (world == 3 || world == 4) s.world.longest_sync = std::chrono::milliseconds(300);
}

// Only the number of nodes and the latencies: a user's program decides by itself how it replicates.
void draw_programs(RunSettings& s, const SwarmFrame& frame, Random& random) {
  s.nodes = static_cast<int>(2 + random.below(4));
  use_program(s, frame);
  draw_latencies(s, random);
}

void draw_cluster(RunSettings& s, const SwarmFrame& frame, Random& random) {
  ClusterSettings& c = s.cluster;
  s.nodes = static_cast<int>(3 + random.below(4));
  const uint64_t most_replicas = std::min<uint64_t>(5, static_cast<uint64_t>(s.nodes));
  // Favour N=3, the usual setting in practice. Also favour N=1 and N=2, where other replicas are less likely to mask a
  // node's data loss.
  const uint64_t copies = random.below(10);
  c.replicas = copies < 4   ? 3
               : copies < 7 ? static_cast<int>(1 + copies % 2)
                            : static_cast<int>(1 + random.below(most_replicas));
  const auto replicas = static_cast<uint64_t>(c.replicas);
  c.read_quorum = random.chance(50) ? majority(c.replicas) : static_cast<int>(1 + random.below(replicas));
  c.write_quorum = random.chance(50) ? majority(c.replicas) : static_cast<int>(1 + random.below(replicas));
  c.set_mode(frame.mode ? *frame.mode : random.chance(50) ? Mode::kSloppy : Mode::kStrict);
  const bool linear = !frame.mode && data_of(s) == DataType::kRegister && random.chance(50);
  if (linear) c.set_mode(Mode::kLin);
  follow_workload(s);
  if (by_majorities(s)) c.read_quorum = c.write_quorum = majority(c.replicas);
  const uint64_t merge = random.below(10);
  c.merge = merge == 0 ? Merge::kUnion : merge == 1 ? Merge::kLastWriteWins : Merge::kObservedRemove;
  c.storage = random.chance(80) ? Storage::kLmdb : Storage::kMemory;
  c.dynamo.hints = !random.chance(20);
  if (data_of(s) == DataType::kCart && random.chance(20)) c.cart_layout = workloads::CartLayout::kSegregated;
  if (random.chance(20)) c.dynamo.ring = "equal:256";
  draw_latencies(s, random);
  if (random.chance(50)) c.dynamo.rare_paths = 1 + random.below(1'000'000);
  c.request_timeout = Millis(300 + 100 * static_cast<int64_t>(random.below(8)));
}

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
    if (!frame.program.empty() && s.workload == "lin-kv") s.shape.keys_a_slot = 0;  // its keys are integers
  } else if (key_mix == 6 && !frame.time_limit) {  // rarely used keys, rewritten after their tombstones are purged
    s.keys = between(20, 80, random);
    s.time_limit = Millis(1'000 * between(8, 15, random));
    s.rate = 10 * between(3, 6, random);
  }
  if (bags && (key_mix == 6 || random.chance(25))) s.shape.items = between(1, 2, random);
  if (data_of(s) == DataType::kCounter && random.chance(40)) s.shape.unidentified_percent = between(10, 100, random);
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
      RunSettings alone = default_settings(system);
      alone.sim = true;
      alone.nemeses = {name};
      return !validate(alone, system);
    });
  }
  s.nemeses.clear();
  for (const std::string& name : all) {
    if (random.chance(40)) s.nemeses.push_back(name);
  }
  if (s.nemeses.empty()) s.nemeses.push_back(one_of(all, random));
  provide_storage(s);
  const bool kills = std::find(s.nemeses.begin(), s.nemeses.end(), "kill") != s.nemeses.end();
  if (kills && random.chance(40)) s.kill_targets = "all";
}

// The nemeses for a program that elects, each with the percentage of seeds that have it.
struct Likely {
  const char* nemesis;
  int percent;
};
constexpr Likely kAtAnyTime[] = {{"partition", 70},   {"messages", 70},  {"kill", 25}, {"pause", 25},
                                 {"bad-network", 15}, {"slow-links", 5}, {"clock", 5}};
constexpr Likely kAtTakeovers[] = {{"partition", 60}, {"messages", 20}, {"kill", 25}, {"pause", 30}};
constexpr Likely kInRounds[] = {{"partition", 100}, {"messages", 40}, {"kill", 40}, {"bad-network", 25}};

bool allows(const SwarmFrame& frame, std::string_view name) {
  return frame.nemeses.empty() || std::ranges::count(frame.nemeses, name) > 0;
}

// Only those that the frame allows. There may be none.
std::vector<std::string> some_of(std::span<const Likely> all, const SwarmFrame& frame, Random& random) {
  std::vector<std::string> some;
  for (const auto& [name, percent] : all) {
    if (random.chance(percent) && allows(frame, name)) some.emplace_back(name);
  }
  return some;
}

void spread_over_the_run(int operations, RunSettings& s) {
  s.rate = operations / std::chrono::duration<double>(s.time_limit).count();
}

Millis some_elections(Millis election, Random& random) {
  return std::min<Millis>(election * between(3, 6, random), std::chrono::minutes(1));
}

void draw_light_load(int operations, RunSettings& s, Random& random) {
  spread_over_the_run(operations, s);
  // Many clients go on while some wait. But a client of kafka begins by choosing its logs, and would get no further.
  s.concurrency = s.nodes * (s.workload == "kafka" ? 1 : 7);
  s.keys = between(1, 2, random);
  // No later write hides the loss of one that has a key to itself.
  if (data_of(s) == DataType::kRegister && random.chance(60)) s.shape.key_life = 4;
}

void draw_faults_at_takeovers(RunSettings& s, const SwarmFrame& frame, Random& random) {
  s.nodes = random.chance(95) ? 3 : between(4, 5, random);
  use_program(s, frame);
  s.takeover = frame.pace.takeover;
  s.time_limit = frame.time_limit.value_or(frame.pace.start + s.nemesis_interval * between(4, 7, random));
  draw_light_load(between(15, 30, random), s, random);
  s.cluster.request_timeout = some_elections(s.nemesis_interval, random);
  s.nemeses = some_of(kAtTakeovers, frame, random);
}

void draw_faults_in_rounds(RunSettings& s, const SwarmFrame& frame, Random& random) {
  s.nodes = random.chance(60) ? 3 : 5;
  use_program(s, frame);
  s.in_rounds = true;
  s.time_limit = frame.time_limit.value_or(frame.pace.start + s.nemesis_interval * between(6, 12, random));
  draw_light_load(between(40, 80, random), s, random);
  s.nemeses = some_of(kInRounds, frame, random);
}

// Some of the nemeses that the user has named, or else of `usual`. There may be none.
std::vector<std::string> named_or(std::span<const Likely> usual, const SwarmFrame& frame, Random& random) {
  if (frame.nemeses.empty()) return some_of(usual, frame, random);
  std::vector<std::string> some = frame.nemeses;
  std::erase_if(some, [&random](const std::string&) { return random.chance(40); });
  return some;
}

void draw_faults_at_any_time(RunSettings& s, const SwarmFrame& frame, Random& random) {
  const Millis election = s.nemesis_interval;  // use_program() replaces it if a flag sets the interval
  s.nodes = random.chance(70) ? 3 : between(4, 5, random);
  use_program(s, frame);
  draw_latencies(s, random);
  s.time_limit = frame.time_limit.value_or(frame.pace.start + election * between(4, 16, random));
  spread_over_the_run(random.chance(5) ? 400 : between(15, 60, random), s);
  s.concurrency = s.nodes * between(2, 5, random);
  s.keys = between(1, 2, random);
  if (random.chance(50)) s.cluster.request_timeout = some_elections(election, random);
  s.nemeses = named_or(kAtAnyTime, frame, random);
}

// For a program that elects. Its bugs need several elections, each at a bad moment, and hardly any load. So the runs
// are as long as some elections, and most have few operations, which makes them cheap and easy to shrink.
void draw_for_elections(RunSettings& s, const SwarmFrame& frame, Random& random) {
  using Tenths = std::chrono::duration<int64_t, std::deci>;
  const Pace& pace = frame.pace;
  s.nemesis_interval = std::chrono::ceil<Tenths>(std::max({pace.election, pace.recovery, Millis(300)}));
  s.restless = !frame.flags.contains("nemesis-interval");
  s.message_types = pace.message_types;
  // No program is available while each of its leaders is struck at once.
  const bool must_answer = frame.require_availability || frame.flags.contains("require-availability");
  const bool is_free = s.restless && !must_answer;
  if (is_free && !pace.takeover.empty() && random.chance(70)) return draw_faults_at_takeovers(s, frame, random);
  if (is_free && allows(frame, "partition") && random.chance(50)) return draw_faults_in_rounds(s, frame, random);
  draw_faults_at_any_time(s, frame, random);
}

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

// For the store of a target file. Its settings stay as the file has them, and faults outlast its elections.
RunSettings draw_for_servers(const SwarmFrame& frame, const System& system, uint64_t seed, Random& random) {
  constexpr Likely kUsual[] = {{"partition", 60},  {"kill", 25},       {"pause", 25},
                               {"power-loss", 30}, {"slow-links", 10}, {"reset-connections", 10}};
  const std::string workload = frame.workload.empty() ? one_of(system.traits().data, random) : frame.workload;
  RunSettings s =
      settings_of({{"sim", ""}, {"workload", workload}}, system).value_or(default_settings(system, workload));
  s.sim = true;
  s.cluster.seed = seed;
  s.require_availability = frame.require_availability;
  s.nemeses = named_or(kUsual, frame, random);
  if (frame.nemeses.empty()) leave_out_unsurvivable(kUsual, s);
  const Millis unit = std::max(Millis(500), nemesis::outlasting(s.cluster.faults.elects_within));
  s.fault_length = unit * between(1, 4, random) / 2;
  s.nemesis_interval = *s.fault_length + unit;
  const int rounds = between(2, 3, random) * (changes_members(s) ? 2 : 1);  // nodes have to join before any can leave
  s.time_limit = frame.time_limit.value_or(s.nemesis_interval * rounds);
  if (system.traits().has_leader && random.chance(50)) s.aim = nemesis::kLeader;
  spread_over_the_run(between(30, 120, random), s);
  s.concurrency = between(3, 6, random);
  if (workload != "custom") s.keys = std::max(workloads::find_workload(workload)->least_keys, between(1, 3, random));
  if (random.chance(30)) s.world.longest_latency = slowest_step(s);
  if (random.chance(30)) s.world.longest_sync = slowest_step(s);
  (void)read_flags(frame.flags, s);
  s.cluster.spares = spares_needed(s);
  return s;
}

bool is_possible(const RunSettings& s, const System& system) {
  return validate(s, system) && nemesis::fits_at_full_pace(nemesis_settings(s));
}

// Makes a random share of the clusters store their data in Redis. Those clusters get Redis faults in addition to the
// other faults.
void draw_redis(RunSettings& s, const System& system, Random& random) {
  if (s.cluster.storage != Storage::kLmdb || !random.chance(20)) return;
  RunSettings on_redis = s;
  on_redis.cluster.storage = Storage::kRedis;
  for (const auto& info : nemesis::all_nemeses()) {
    if (info.needs_storage_server && random.chance(70)) on_redis.nemeses.emplace_back(info.name);
  }
  if (is_possible(on_redis, system)) s = std::move(on_redis);
}

// Changes of members that lost and held messages keep open, while clients retry, read what few homes have, and empty
// their keys. Among all the other faults such runs are rare: most of those rule out a removal, or excuse a loss.
void draw_slow_changes(RunSettings& s, Random& random) {
  ClusterSettings& c = s.cluster;
  s.nemeses = {random.chance(50) ? "membership" : "change-at-ack", "messages"};
  if (random.chance(50)) s.nemeses.emplace_back("partition");
  s.kill_targets.clear();
  s.message_types = {"FETCH", "FETCHED", "TABLE", "WRITE"};
  c.storage = Storage::kLmdb;
  c.spares = spares_needed(s);
  if (!by_majorities(s)) c.read_quorum = c.replicas + 1 - c.write_quorum;
  if (has_items(data_of(s))) s.shape.items = 1;
}

// With sloppy quorums of one, a node that has noticed a cut answers everything. A node that overlooks a one-way cut
// loses no data, so no other run would show it.
void draw_one_way_cut(RunSettings& s, const System& system, Random& random) {
  constexpr int kSecondsToNotice = 2, kKeys = 20;
  const RunSettings drawn = std::exchange(s, default_settings(system));
  s.sim = true;
  s.workload = "register";
  s.nemeses = {"partition"};
  s.nodes = 3;  // so each is the home of some of the keys
  s.cluster.seed = drawn.cluster.seed;
  s.cluster.replicas = s.cluster.read_quorum = s.cluster.write_quorum = 1;
  s.cluster.dynamo.bug = drawn.cluster.dynamo.bug;
  s.require_availability = 1;
  s.time_limit = std::chrono::seconds(2 * kSecondsToNotice);
  const std::vector<std::string> nodes = nemesis::shuffled(node_names(s.nodes), random);
  const int first_key = between(0, 1000, random);
  std::string lines = fmt::format("@0s partition one-way {}>{}\n", nodes[0], nodes[1]);
  for (int i = 0; i < 2 * kKeys; ++i) {
    lines += fmt::format("@{}s p{} register.{} register:{} via {}\n", kSecondsToNotice + i / kKeys, i % s.concurrency,
                         i < kKeys ? "write" : "read", first_key + i % kKeys, nodes[i < kKeys ? 0 : random.below(2)]);
  }
  s.schedule = nemesis::parse_schedule(lines).value();
}

// Gives some seeds to the combinations that independent draws hardly ever reach.
void draw_combination(RunSettings& s, const SwarmFrame& frame, const System& system, Random& random) {
  const bool is_free = frame.workload.empty() && !frame.mode && !frame.time_limit && frame.flags.empty() &&
                       frame.plugin_file.empty() && !frame.require_availability;
  RunSettings combined = s;
  if (random.chance(15)) {
    draw_slow_changes(combined, random);
  } else if (is_free && random.chance(2)) {
    draw_one_way_cut(combined, system, random);
  }
  if (is_possible(combined, system)) s = std::move(combined);
}

RunSettings draw_candidate(const SwarmFrame& frame, const System& system, uint64_t seed, Random& random) {
  if (system.can(Capability::kBlackBox)) return draw_for_servers(frame, system, seed, random);
  RunSettings s = default_settings(system);
  s.sim = true;
  s.cluster.seed = seed;
  s.cluster.dynamo.bug = frame.bug;
  s.cluster.dynamo.plugin_file = frame.plugin_file;
  s.require_availability = frame.require_availability;
  s.workload = frame.workload.empty() ? any_workload(system, random) : frame.workload;
  // Pick the register workload more often than the others, so that more runs test the linearizable mode (MODE lin).
  if (frame.workload.empty() && !frame.mode && random.chance(15)) s.workload = "register";
  if (frame.pace.election > Millis(0)) {
    draw_for_elections(s, frame, random);
  } else {
    (frame.program.empty() ? draw_cluster : draw_programs)(s, frame, random);
    draw_load(s, frame, random);
    draw_nemeses(s, frame, system, random);
    if (!frame.time_limit) s.time_limit += frame.pace.start;
  }
  (void)read_flags(frame.flags, s);
  s.cluster.spares = spares_needed(s);
  return s;
}

}  // namespace

std::vector<std::string> simulated_nemeses() {
  std::vector<std::string> names;
  for (const auto& info : nemesis::all_nemeses()) {
    if (info.in_all != nemesis::Nemesis::InAll::kAlways) continue;
    if (info.name != "none" && !info.needs_storage_server && !info.needs_old_program) names.emplace_back(info.name);
  }
  return names;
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

void provide_storage(RunSettings& settings) {
  const bool needed = nemesis::any_of(settings.nemeses, &nemesis::Nemesis::needs_storage_server);
  if (needed && settings.cluster.program.empty()) settings.cluster.storage = Storage::kRedis;
}

bool can_draw_swarm(const SwarmFrame& frame, const System& system) {
  constexpr uint64_t kTries = 1000;
  Random random(1);
  for (uint64_t seed = 0; seed < kTries; ++seed) {
    if (is_possible(draw_candidate(frame, system, seed, random), system)) return true;
  }
  return false;
}

RunSettings draw_swarm(const SwarmFrame& frame, const System& system, uint64_t seed) {
  Random random(seed * 0x9e3779b97f4a7c15u + 1);
  while (true) {
    RunSettings s = draw_candidate(frame, system, seed, random);
    // Picks new random settings if these contradict each other or leave no time for a fault.
    if (!is_possible(s, system)) continue;
    if (!system.dumps_everything()) return s;
    // New random choices belong here at the end, so that they do not change the earlier choices of a seed.
    if (random.chance(25)) {
      s.coordination = Coordination::kClient;
    } else if (random.chance(25)) {
      s.send_ahead = 50;
    }
    if (!frame.nemeses.empty()) return s;
    draw_redis(s, system, random);
    if (s.cluster.storage != Storage::kRedis) draw_combination(s, frame, system, random);
    return s;
  }
}

}  // namespace harness
