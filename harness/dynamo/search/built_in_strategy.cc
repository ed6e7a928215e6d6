// The search of the built-in store. Its settings vary from seed to seed, and its nodes run inside the worker process.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/base/signals.h"
#include "harness/dynamo/search/combinations.h"
#include "harness/dynamo/search/focuses.h"
#include "harness/search/fuzz/seed_report.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/session/parallel/children.h"
#include "nemesis/episodes/deck.h"
#include "nemesis/long_outage.h"
#include "nemesis/nemesis.h"
#include "nemesis/track.h"

namespace harness {

namespace {

using workloads::Random;

std::string any_workload(const System& system, Random& random) {
  std::vector<std::string> names;
  for (const auto& info : workloads::all_workloads()) {
    if (info.name != workloads::name_of(info.data)) continue;  // skip workloads that are variants of another
    const std::string name(info.name);
    if (system.check(system.traits().settings, name, system.traits().nodes)) names.push_back(name);
  }
  return one_of(names, random);
}

void draw_cluster(RunSettings& s, const SwarmFrame& frame, Random& random) {
  ClusterSettings& c = s.cluster;
  s.nodes = static_cast<int>(3 + random.below(4));
  (void)read_flags(frame.flags, s);  // they may fix the number of nodes
  const uint64_t most_replicas = std::min<uint64_t>(5, static_cast<uint64_t>(s.nodes));
  // Favour N=3, the usual setting in practice. Also favour N=1 and N=2, where other replicas are less likely to mask a
  // node's data loss.
  const uint64_t copies = random.below(10);
  c.replicas = copies < 4   ? 3
               : copies < 7 ? static_cast<int>(1 + copies % 2)
                            : static_cast<int>(1 + random.below(most_replicas));
  (void)read_flags(frame.flags, s);  // or N
  const auto replicas = static_cast<uint64_t>(c.replicas);
  c.read_quorum = random.chance(50) ? majority(c.replicas) : static_cast<int>(1 + random.below(replicas));
  c.write_quorum = random.chance(50) ? majority(c.replicas) : static_cast<int>(1 + random.below(replicas));
  c.set_mode(frame.mode ? *frame.mode : random.chance(50) ? Mode::kSloppy : Mode::kStrict);
  const bool linear = !frame.mode && rules_of(data_of(s)).siblings && random.chance(50);
  if (linear) c.set_mode(Mode::kLin);
  follow_workload(s);
  if (by_majorities(s)) c.read_quorum = c.write_quorum = majority(c.replicas);
  const uint64_t merge = random.below(10);
  c.merge = merge == 0 ? Merge::kUnion : merge == 1 ? Merge::kLastWriteWins : Merge::kObservedRemove;
  c.storage = random.chance(80) ? Storage::kLmdb : Storage::kMemory;
  c.dynamo.hints = !random.chance(20);
  if (usage_of(data_of(s)).has_tags && random.chance(20)) c.cart_layout = workloads::CartLayout::kSegregated;
  if (random.chance(20)) c.dynamo.ring = "equal:256";
  draw_latencies(s, random);
  if (random.chance(50)) c.dynamo.rare_paths = 1 + random.below(1'000'000);
  c.request_timeout = Millis(300 + 100 * static_cast<int64_t>(random.below(8)));
}

// Makes the nodes store in Redis if one of the nemeses needs a storage server.
void provide_storage(RunSettings& s, const SwarmFrame& frame) {
  if (!frame.flags.contains("storage") && nemesis::any_of(s.nemeses, &nemesis::Nemesis::needs_storage_server))
    s.cluster.storage = Storage::kRedis;
}

bool has_outage(const RunSettings& s) { return std::ranges::contains(s.nemeses, nemesis::kLongOutage); }

// ---- The variations

bool send_differently(RunSettings& s, const SeedChoices& choices) {
  if (choices.random.chance(25)) {
    s.coordination = Coordination::kClient;
  } else if (choices.random.chance(25)) {
    s.send_ahead = 50;
  }
  return true;
}

// These clusters get the faults of Redis in addition to their other faults. A simulated Redis never rests, so it would
// make an outage slow.
bool store_in_redis(RunSettings& s, const SeedChoices& choices) {
  if (s.cluster.storage != Storage::kLmdb || has_outage(s) || !choices.random.chance(20)) return false;
  s.cluster.storage = Storage::kRedis;
  for (const auto& info : nemesis::all_nemeses()) {
    if (info.needs_storage_server && choices.random.chance(70)) s.nemeses.emplace_back(info.name);
  }
  return true;
}

// A small ring is as good for most bugs, and a change of members costs far less on it.
bool use_small_ring(RunSettings& s, const SeedChoices& /*choices*/) {
  Random random = nemesis::random_of("ring", s.cluster.seed);
  if (s.cluster.storage == Storage::kRedis || !random.chance(88)) return false;
  std::string& ring = s.cluster.dynamo.ring;
  ring = ring.starts_with("equal") ? "equal:32" : fmt::format("tokens:{}", 1 << nemesis::between(0, 4, random));
  return true;
}

// Large values cost time, so such a run has few operations, and only faults that move little data.
void write_large_values(RunSettings& s, const System& system, Random& random) {
  const int room = system.traits().max_value_bytes - kLongestValue;
  s.cluster.value_padding = random.chance(30) ? room : 1 + static_cast<int>(random.below(room) >> random.below(10));
  s.cluster.dynamo.rare_paths = 0;
  s.cluster.spares = 0;
  s.nemeses = {one_of<std::string>({"partition", "kill", "pause", "lose-disk"}, random)};
  s.kill_targets.clear();
  s.keys = 3;
  spread_over_the_run(20, s);
}

// Some runs on registers also delete them, and some have values of up to the store's limit.
bool vary_registers(RunSettings& s, const SeedChoices& choices) {
  const auto& [frame, system, random] = choices;
  if (!rules_of(data_of(s)).siblings || s.schedule) return false;
  if (frame.workload.empty() && random.chance(30)) s.workload = "register-delete";
  if (s.workload == "register-delete" && !s.cluster.linearizable() && random.chance(50)) s.cluster.plain = true;
  if (!s.require_availability && random.chance(15)) write_large_values(s, system, random);
  return true;
}

// Narrow links matter mostly to large values.
bool narrow_the_links(RunSettings& s, const SeedChoices& /*choices*/) {
  s.nemeses.emplace_back("narrow-links");
  return !s.schedule && !s.require_availability &&
         nemesis::random_of("bandwidth", s.cluster.seed).chance(s.cluster.value_padding > 0 ? 75 : 3);
}

// What expires is a tombstone or a hint, and either can make up for the loss of the other.
bool outlast_expiry(RunSettings& s, const SeedChoices& choices) {
  if (!has_outage(s)) {
    if (s.schedule || s.require_availability || choices.frame.time_limit ||
        nemesis::deal("outages", {1, 12}, s.cluster.seed).choice != 0)
      return false;
    stretch_to_outage(s, choices);
  }
  if (choices.frame.workload.empty() && choices.random.chance(50)) {
    s.workload = "register-delete";
    s.cluster.merge = Merge::kObservedRemove;
    s.cluster.cart_layout = workloads::CartLayout::kObject;
    s.shape = {};
  }
  if (has_items(data_of(s))) s.shape.items = 1;
  s.cluster.dynamo.hints = choices.random.chance(60);
  s.cluster.value_padding = 0;
  if (s.cluster.storage == Storage::kRedis) s.cluster.storage = Storage::kLmdb;
  return true;
}

class BuiltInStrategy : public SearchStrategy {
 public:
  using SearchStrategy::SearchStrategy;

  std::expected<RunSettings, std::string> sample(const SwarmFrame& frame, TypedFlags typed) const override {
    auto s = fixed_by(frame, typed);
    if (!s) return s;
    if (s->world.longest_latency > kMaxLatency || s->world.longest_sync > kMaxSync) {
      return std::unexpected(fmt::format(
          "a search of the built-in store takes a --sim-latency of at most {} ms, and a --sim-sync of at most {} ms: "
          "in a slower world, correct nodes would miss the deadlines that it checks",
          kMaxLatency.count(), kMaxSync.count()));
    }
    provide_storage(*s, frame);
    s->cluster.replicas = std::min(s->cluster.replicas, s->nodes);  // each seed chooses its own N, R and W
    s->cluster.read_quorum = s->cluster.write_quorum = majority(s->cluster.replicas);
    if (frame.mode) s->cluster.set_mode(*frame.mode);
    if (frame.mode == Mode::kLin && frame.workload.empty()) s->workload = "register";
    return s;
  }

  RunSettings candidate(const SwarmFrame& frame, uint64_t seed, Random& random) const override {
    RunSettings s = simulated_run(system_);
    s.cluster.seed = seed;
    s.cluster.dynamo.bug = frame.bug;
    s.cluster.dynamo.plugin_file = frame.plugin_file;
    s.workload = frame.workload.empty() ? any_workload(system_, random) : frame.workload;
    // Pick the register workload more often than the others, so that more runs test the linearizable mode (MODE lin).
    if (frame.workload.empty() && !frame.mode && random.chance(15)) s.workload = "register";
    draw_cluster(s, frame, random);
    draw_load(s, frame, random);
    draw_nemeses(s, frame, system_, random);
    provide_storage(s, frame);
    return s;
  }

  // A plug-in is a student's part of the node, which has to cope only with what its exercise describes.
  std::vector<Variation> variations(const SwarmFrame& frame) const override {
    if (!frame.plugin_file.empty()) return {send_differently};
    return {send_differently, store_in_redis,   use_small_ring, focus_on_one_mechanism,
            vary_registers,   narrow_the_links, outlast_expiry};
  }

  void observe(const Played& played, SeedReport& report) const override {
    const std::set<std::string> reached = combinations_in(played.history, played.background);
    report.reached.assign(reached.begin(), reached.end());
  }

  // An assertion of a node has failed, or a student's plug-in has called exit(). No node sends SIGKILL.
  std::optional<FailureClass> failure_of(const ChildResult& worker) const override {
    if (worker.end == ChildResult::End::kKilled) return std::nullopt;
    return FailureClass{"crashes", worker.signal == 0 ? "exit" : signal_name(worker.signal)};
  }
};

}  // namespace

std::unique_ptr<SearchStrategy> built_in_strategy(const System& system) {
  return std::make_unique<BuiltInStrategy>(system);
}

}  // namespace harness
