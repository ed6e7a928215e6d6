// The search of a user's program that speaks Maelstrom's protocol. Its runs are fitted to its pace (pace.h).
#include <fmt/format.h>

#include <algorithm>

#include "harness/search/fuzz/episodes.h"
#include "harness/search/fuzz/pace.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/fuzz/strategy.h"
#include "nemesis/episodes/deck.h"
#include "nemesis/track.h"

namespace harness {

namespace {

using nemesis::between;
using workloads::Random;

// For a program that does not elect. Of the cluster only the number of nodes and the latencies vary: the program
// decides by itself how it replicates.
void draw_without_elections(RunSettings& s, const SwarmFrame& frame, const System& system, Random& random) {
  s.nodes = static_cast<int>(2 + random.below(4));
  use_program(s, frame);
  draw_latencies(s, random);
  draw_load(s, frame, random);
  if (s.workload == "lin-kv") s.shape.keys_a_slot = 0;  // its keys are integers
  draw_nemeses(s, frame, system, random);
  if (!frame.time_limit) s.time_limit += frame.pace.start;
}

// For a program that is told N, R and W. Each operation costs a dozen messages, and a later write or read may repair
// what an earlier one has left undone, so runs have few operations.
void draw_for_carts(RunSettings& s, const SwarmFrame& frame, const System& system, Random& random) {
  ClusterSettings& c = s.cluster;
  s.nodes = between(3, 6, random);
  c.set_mode(frame.mode.value_or(random.chance(50) ? Mode::kSloppy : Mode::kStrict));
  if (random.chance(40)) {
    c.replicas = between(2, 4, random);
    c.write_quorum = between(1, c.replicas, random);
    c.read_quorum = c.replicas + 1 - c.write_quorum;
  }
  use_program(s, frame);
  draw_latencies(s, random);
  // A correct node may need several syncs, one after another, within a client's timeout.
  s.world.longest_sync = std::min<std::chrono::microseconds>(s.world.longest_sync, Millis(30));
  s.nemesis_interval = Millis(500 * between(1, 6, random));
  s.time_limit = frame.time_limit.value_or(s.nemesis_interval * between(3, 6, random));
  spread_over_the_run(between(40, 120, random), s);
  s.concurrency = s.nodes * between(2, 4, random);
  s.keys = between(1, 8, random);
  s.shape.items = between(2, 8, random);
  draw_nemeses(s, frame, system, random);
}

nemesis::EpisodeSettings episodes_of_program(const RunSettings& s, const SwarmFrame& frame, const System& system) {
  using Tenths = std::chrono::duration<int64_t, std::deci>;
  std::vector<std::string> usual = {"partition", "messages", "kill", "pause", "bad-network", "slow-links", "clock"};
  std::erase_if(usual, [&](const std::string& name) {
    RunSettings alone = s;
    alone.nemeses = {name};
    return !validate(alone, system) || !nemesis::what_does_not_fit(nemesis_settings(alone)).empty();
  });
  nemesis::EpisodeSettings store = episode_settings(s, frame, system, std::move(usual));
  store.election = std::chrono::ceil<Tenths>(std::max({frame.pace.election, frame.pace.recovery, Millis(300)}));
  store.may_kill_one = true;
  // Their bugs need several elections, each at a bad moment, and hardly any load.
  store.episodes = 2;
  store.operations = 30;
  return store;
}

// For a program that elects.
void draw_for_elections(RunSettings& s, const SwarmFrame& frame, const System& system, Random& random) {
  s.nodes = 3 + static_cast<int>(nemesis::deal("nodes", {5, 1, 2}, s.cluster.seed).choice);
  use_program(s, frame);
  // Many clients go on while some wait. But a client of kafka begins by choosing its logs, and would get no further.
  s.concurrency = s.nodes * (usage_of(data_of(s)).has_logs ? 1 : 7);
  s.keys = between(1, 2, random);
  // No later write hides the loss of one that has a key to itself.
  if (rules_of(data_of(s)).siblings && random.chance(60)) s.shape.key_life = 4;
  const nemesis::EpisodeSettings store = episodes_of_program(s, frame, system);
  // A later leader may still answer a client that waits.
  if (random.chance(70))
    s.cluster.request_timeout = std::min<Millis>(store.election * between(3, 6, random), std::chrono::minutes(1));
  if (random.chance(15)) draw_latencies(s, random);
  if (add_episodes(s, frame, store)) return;
  s.nemeses = some_of(store.run.nemeses, random);
  s.message_types = frame.pace.message_types;
  s.nemesis_interval = 2 * store.election;
  s.time_limit = frame.time_limit.value_or(store.start + store.election * between(4, 16, random));
  spread_over_the_run(between(15, 60, random), s);
}

bool has_carts(const SwarmFrame& frame) { return usage_of(workloads::data_of(frame.workload)).has_tags; }

class MaelstromStrategy : public SearchStrategy {
 public:
  using SearchStrategy::SearchStrategy;

  std::expected<RunSettings, std::string> sample(const SwarmFrame& frame, TypedFlags typed) const override {
    if (has_carts(frame)) typed["workload"] = frame.workload;
    auto s = fixed_by(frame, typed);
    if (!s) return s;
    if (frame.workload.empty()) {
      return std::unexpected(
          std::string("--bin needs --workload NAME: the workload that the program implements, for example broadcast"));
    }
    if (frame.mode && !has_carts(frame)) return mode_has_no_effect(frame);
    if (frame.mode) s->cluster.set_mode(*frame.mode);
    count_replicas(*s);
    return s;
  }

  std::string warning() const override { return supervision_warning(); }
  Pace pace(const SwarmFrame& frame) const override { return has_carts(frame) ? Pace() : measure_pace(frame, system_); }

  RunSettings candidate(const SwarmFrame& frame, uint64_t seed, Random& random) const override {
    RunSettings s = simulated_run(system_, frame.workload);
    s.cluster.seed = seed;
    if (has_carts(frame)) {
      draw_for_carts(s, frame, system_, random);
    } else if (frame.pace.election > Millis(0)) {
      draw_for_elections(s, frame, system_, random);
    } else {
      draw_without_elections(s, frame, system_, random);
    }
    return s;
  }

  std::vector<std::string> goals(const SwarmFrame& frame) const override {
    if (frame.pace.election == Millis(0)) return {};
    RunSettings s = simulated_run(system_, frame.workload);
    use_program(s, frame);
    return goals_of_episodes(frame, episodes_of_program(s, frame, system_));
  }

  // As in Maelstrom, a program passes if it sends nothing that a partition could drop. The search says so: "not
  // tested".
  bool lacks_evidence(const checkers::Result& result, const RunSettings& settings) const override {
    const bool may_be_unhurt = result.checker == "faults" && settings.nemeses == std::vector<std::string>{"partition"};
    return !may_be_unhurt && SearchStrategy::lacks_evidence(result, settings);
  }

  std::vector<std::string> remarks(const FailureClass& found, const SwarmFrame& frame) const override {
    const bool needs_kill = found.needs && found.needs->contains({Need::Kind::kRestart});
    if (!needs_kill || has_carts(frame) || frame.flags.contains("storage")) return {};
    return {fmt::format("The finding \"{}\" occurs only when a node is killed.", title_of(found)),
            "The Gossip Glomers challenges do not require nodes to survive that; they use only --nemesis partition."};
  }

  ShrinkOptions shrink_options(const RunSettings& failing) const override {
    ShrinkOptions options = SearchStrategy::shrink_options(failing);
    if (by_majorities(failing)) options.min_nodes = 3;  // with fewer, no node may fail
    return options;
  }
};

}  // namespace

std::unique_ptr<SearchStrategy> maelstrom_strategy(const System& system) {
  return std::make_unique<MaelstromStrategy>(system);
}

}  // namespace harness
