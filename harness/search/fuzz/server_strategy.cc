// The search of an unmodified database, such as that of a target file. Each of its runs takes seconds.
#include <fmt/format.h>

#include <algorithm>

#include "harness/base/comma_list.h"
#include "harness/base/signals.h"
#include "harness/search/fuzz/ageing.h"
#include "harness/search/fuzz/calibration.h"
#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/episodes.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/session/trial_tour.h"
#include "harness/settings/survivable.h"
#include "nemesis/connections.h"
#include "nemesis/episodes/deck.h"
#include "nemesis/stalls.h"
#include "nemesis/track.h"

namespace harness {

namespace {

using nemesis::between;
using workloads::Random;
using FaultAction = nemesis::FaultEvent::Action;

bool may_cut_power(const SwarmFrame& frame, const RunSettings& s) {
  return std::ranges::contains(survivable_crashes(frame, s), "power-loss");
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

// The nemeses of a search that names none, as far as they are possible. Those that the store does not promise to
// survive are noted in `s`.
std::vector<std::string> usual_nemeses(RunSettings& s, const System& system) {
  std::vector<std::string> possible = {"none"};
  if (std::ranges::any_of(s.cluster.faults.custom, &nemesis::CustomFault::is_routine)) possible.emplace_back("custom");
  if (system.traits().survives_wrong_clocks.value_or(false)) possible.emplace_back("clock");
  for (const char* name : {"partition", "pause", "power-loss", "kill", "terminate", "full-disk", "disk", "slow-links",
                           "reset-connections", "membership", "upgrade", "connections"}) {
    RunSettings alone = s;
    alone.nemeses = {name};
    alone.disk_rules.clear();
    alone.cluster.spares = spares_needed(alone);
    if (!validate(alone, system) || !nemesis::what_does_not_fit(nemesis_settings(alone)).empty()) continue;
    if (destroys_too_much(*nemesis::find_nemesis(name), s)) {
      s.nemeses_left_out.push_back(fmt::format("{} ({})", name, kNotSurvived));
    } else {
      possible.emplace_back(name);
    }
  }
  return possible;
}

// Sets the maintenance in `s`.
nemesis::EpisodeSettings episodes_of_servers(RunSettings& s, const SwarmFrame& frame, const System& system) {
  s.custom.clear();
  std::vector<std::string> usual = frame.nemeses.empty() ? usual_nemeses(s, system) : std::vector<std::string>();
  if (frame.pace.has_threads) usual.emplace_back(nemesis::kStallThreads);
  s.custom = maintenance_of(frame, s);
  nemesis::EpisodeSettings store = episode_settings(s, frame, system, std::move(usual));
  if (s.custom.empty()) std::erase(store.run.nemeses, "custom");
  store.election = std::max(store.election, s.cluster.faults.elects_within);
  store.has_isolation = has_transactions(s);
  store.has_threads = frame.pace.has_threads || store.allows(nemesis::kStallThreads);
  // Followers are silent towards each other until one of them asks for votes.
  const std::string request(nemesis::kRequest), answer(nemesis::kAnswer);
  store.run.message_types = {request, answer};
  if (store.has_leader && store.allows(nemesis::kConnections)) store.takeover = {{request, true}, {answer, false}};
  return store;
}

// Faults outlast the store's elections, and so does the rest between them, in which writes can be acknowledged.
void leave_faults_to_nemeses(RunSettings& s, const SwarmFrame& frame, const nemesis::EpisodeSettings& store,
                             Random& random) {
  const auto uses = [&s](std::string_view nemesis) { return std::ranges::count(s.nemeses, nemesis) > 0; };
  s.nemeses = some_of(frame.nemeses.empty() ? store.run.nemeses : frame.nemeses, random);
  if (!frame.nemeses.empty() || !uses("custom")) s.custom.clear();
  const Millis unit = nemesis::outlasting(store.election);
  s.fault_length = frame.flags.contains("fault-length") ? store.run.fault_length : unit * between(1, 4, random) / 2;
  s.nemesis_interval =
      frame.flags.contains("nemesis-interval") ? store.run.interval : *s.fault_length + unit + 3 * store.may_lose;
  const int rounds = uses("upgrade") ? 2 * s.nodes : between(2, 3, random) * (changes_members(s) ? 2 : 1);
  s.time_limit = frame.time_limit.value_or(s.nemesis_interval * std::max(2, rounds));
  s.ends_with_restart = uses("full-disk") || uses("disk");  // a store may refuse to work until then
  spread_over_the_run(2 * store.operations, s);
}

// What holds for all episodes of a seed. Each trait is switched on by itself.
void choose_keys_and_speeds(RunSettings& s, const System& system, Random& random) {
  // A request may take many messages and syncs, and all of them have to fit into the store's own timeout.
  const auto slowest_step = std::clamp<std::chrono::microseconds>(system.settings_for(s.workload).request_timeout / 50,
                                                                  s.world.longest_latency, Millis(20));
  if (random.chance(25)) s.world.longest_latency = slowest_step;
  if (random.chance(25)) s.world.longest_sync = slowest_step;
  // Large values. A read of a set or a log returns many of them.
  if (const int room = system.traits().max_value_bytes - kLongestValue; room > 0 && random.chance(25)) {
    const double bytes = (rules_of(data_of(s)).overwrites ? 16 : 1) << 20;
    const double operations = s.rate * std::chrono::duration<double>(s.time_limit).count();
    s.cluster.value_padding = between(1, static_cast<int>(std::clamp<double>(bytes / operations, 1, room)), random);
  }
  if (rules_of(data_of(s)).opaque || usage_of(data_of(s)).has_accounts) return;
  const int least_keys = workloads::find_workload(s.workload)->least_keys;
  s.keys = std::max(least_keys, between(1, 3, random));
  // Short lives of keys mix inserts with updates, and short transactions commit despite contention.
  if (!random.chance(has_transactions(s) ? 90 : 15)) return;
  s.keys = std::max(least_keys, between(3, 5, random));
  s.shape.key_life = between(6, 12, random);
  if (has_transactions(s)) s.shape.txn_length = random.chance(70) ? 2 : 3;
}

bool has_tours(const SwarmFrame& frame) { return frame.has_tours.value_or(allows(frame, "partition")); }

// The frame of a seed with one node, where no replica hides a bad recovery. It has only crashes, because a store may
// count on its replicas for other faults. `s` is a usual run of the search.
std::optional<SwarmFrame> with_one_node(SwarmFrame frame, const RunSettings& s) {
  std::vector<std::string> crashes = survivable_crashes(frame, s);
  if (s.nodes == 1 || !s.cluster.roles.empty() || crashes.empty() || frame.flags.contains("nodes") ||
      frame.flags.contains("aim") || !flag_against_episodes(frame).empty())
    return std::nullopt;
  frame.flags["nodes"] = "1";
  frame.has_tours = false;
  frame.nemeses = std::move(crashes);
  return frame;
}

// The work of the run's start, if a short run without faults is valid. It has no restart, because a bad recovery is a
// finding, and no sign that the store needs more nodes.
std::optional<uint64_t> start_of_valid_run(RunSettings s, const System& system) {
  using namespace std::chrono_literals;
  s.nemeses = {"none"};
  s.time_limit = 2s;
  s.rate = 40;
  s.convergence_limit = std::min<Millis>(s.convergence_limit, 1s);
  const auto played = play(s, system);
  if (!played || played->judgement.verdict != checkers::Verdict::kValid) return std::nullopt;
  return played->events_of_start;
}

// A formed cluster has been shut down once, and a new one has bugs of its own. So it must save much, and be right.
bool pays_to_start_formed(RunSettings s, uint64_t work_of_start, const System& system) {
  constexpr uint64_t kSlowStart = 20'000;  // system calls, about half a second
  if (work_of_start < kSlowStart || !why_folders_do_not_suffice(s, system).empty()) return false;
  s.world.starts_formed = true;
  const std::optional<uint64_t> work = start_of_valid_run(s, system);
  return work && *work < work_of_start / 2;
}

class ServerStrategy : public SearchStrategy {
 public:
  using SearchStrategy::SearchStrategy;

  std::expected<RunSettings, std::string> sample(const SwarmFrame& frame, TypedFlags typed) const override {
    if (!frame.workload.empty()) typed["workload"] = frame.workload;  // each may have guarantees of its own
    if (frame.flags.contains("nodes")) typed["nodes"] = frame.flags.at("nodes");
    auto s = fixed_by(frame, typed);
    if (!s) return s;
    if (frame.mode) return mode_has_no_effect(frame);
    if (!frame.target.empty()) s->target = frame.target;
    if (frame.nemeses.empty() && !s->disk_rules.empty() && may_cut_power(frame, *s)) {
      std::erase(s->nemeses, "none");
      s->nemeses.emplace_back("power-loss");  // some seeds will have it
    }
    return s;
  }

  bool learns() const override { return true; }

  Pace pace(const SwarmFrame& frame) const override {
    const auto calm = sample(frame, {{"sim", ""}, {"seed", "1"}});
    if (!calm) return {};
    Pace pace = calibrated(frame, *calm);
    if (pace.clients == 0) return pace;  // the store does not run
    if (has_tours(frame) && calm->cluster.roles.empty()) pace.tours = tours_of(frame);
    pace.alone = pace_alone(frame, *calm);
    if (why_folders_do_not_suffice(*calm, system_).empty()) pace.ageing = ageing_for(workloads_of(frame));
    return pace;
  }

  std::vector<std::string> goals(const SwarmFrame& frame) const override {
    RunSettings s = sample(frame, {{"sim", ""}}).value_or(simulated_run(system_));
    const nemesis::EpisodeSettings store = episodes_of_servers(s, frame, system_);
    std::vector<std::string> all = goals_of_episodes(frame, store);
    for (const std::string& name : store.run.nemeses) {
      if (name != "none" && name != "custom") all.push_back(goal_of(nemesis::main_action_of(name)));
    }
    if (store.stalls_threads()) all.push_back(goal_of(FaultAction::kStallThreads));
    for (const nemesis::CrashSite& site : frame.pace.crash_sites) all.push_back(goal_of(site));
    for (const std::string& name : comma_list(s.custom)) all.push_back(goal_of_custom(name));
    return all;
  }

  // One seed in five has a single node, if the store works so.
  RunSettings candidate(const SwarmFrame& frame, uint64_t seed, Random& random) const override {
    std::optional<SwarmFrame> alone =
        frame.pace.alone ? with_one_node(frame, simulated_run(system_, frame.workload)) : std::nullopt;
    if (!alone) return run_of(frame, seed, seed, random);
    alone->pace = *frame.pace.alone;
    const nemesis::Card card = nemesis::deal("one node", {4, 1}, seed);
    return run_of(card.choice == 0 ? frame : *alone, seed, card.turn, random);
  }

  std::vector<std::string> left_out(const SwarmFrame& frame) const override {
    const RunSettings s = sample(frame, {{"sim", ""}}).value_or(simulated_run(system_));
    const Traits& traits = system_.traits();
    std::vector<std::string> all;
    if (s.disk_rules != "strict" && may_cut_power(frame, s))
      all.emplace_back("power cuts that keep only what POSIX promises (--disk-rules strict)");
    if (s.nodes > 1 && s.cluster.roles.empty() && frame.pace.tours.empty())
      all.push_back(fmt::format("what only a tour shows of followers ({})",
                                has_tours(frame) ? "none is possible here" : "--tour"));
    const bool has_brief_stalls = allows(frame, "none") && flag_against_episodes(frame).empty();
    if (frame.pace.has_threads && !allows(frame, nemesis::kStallThreads) && !has_brief_stalls)
      all.emplace_back("races between threads (stall-threads in --nemesis)");
    if (!frame.nemeses.empty()) return all;
    if (!traits.survives_wrong_clocks && std::ranges::count(frame.beside_all, "clock") == 0)
      all.emplace_back("wrong clocks (survives_wrong_clocks = true in the target file, or --nemesis all,clock)");
    if (!std::ranges::contains(frame.beside_all, nemesis::kPartialRequests))
      all.emplace_back("requests that arrive in pieces or break off (--nemesis all,partial-requests)");
    if (traits.max_outage == Millis(0)) all.emplace_back("long outages (max_outage_seconds in the target file)");
    return all;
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

 private:
  Pace calibrated(const SwarmFrame& frame, const RunSettings& calm) const {
    RunSettings maintained = calm;
    maintained.custom = maintenance_of(frame, calm);
    Pace pace = calibrate(maintained, system_);
    pace.starts_formed = pays_to_start_formed(calm, pace.work_of_start, system_);
    if (may_cut_power(frame, calm)) return pace;
    std::erase_if(pace.crash_sites, [&frame](const nemesis::CrashSite& site) {
      return !allows(frame, "kill") ||
             (site.stage == nemesis::CrashSite::Stage::kFirstStart && !site.point.changes_files());
    });
    return pace;
  }

  std::vector<std::string> workloads_of(const SwarmFrame& frame) const {
    if (!frame.workloads.empty()) return frame.workloads;
    return frame.workload.empty() ? system_.traits().data : std::vector{frame.workload};
  }

  // What a store can do without depends on the workload, whose requests may ask for other quorums or span shards.
  std::map<std::string, std::vector<std::string>> tours_of(SwarmFrame frame) const {
    const std::vector<std::string> workloads = workloads_of(frame);
    std::map<std::string, std::vector<std::string>> tours;
    frame.has_tours = true;
    for (const std::string& workload : workloads) {
      frame.workload = workload;
      auto run = sample(frame, {{"sim", ""}, {"seed", "1"}});
      if (run) run->cluster.spares = spares_needed(*run);
      if (!run || !validate(*run, system_) || Signals::interrupted()) continue;
      if (auto nodes = dispensable_nodes(*run, system_)) tours[workload] = std::move(*nodes);
    }
    return tours;
  }

  // The promises of a single node must be those of the cluster. With quorums, they may be stronger.
  std::shared_ptr<const Pace> pace_alone(const SwarmFrame& frame, const RunSettings& cluster) const {
    const std::optional<SwarmFrame> alone = with_one_node(frame, cluster);
    if (!alone) return nullptr;
    const auto calm = sample(*alone, {{"sim", ""}, {"seed", "1"}});
    if (!calm || declared_guarantees(*calm)->order != declared_guarantees(cluster)->order) return nullptr;
    if (!start_of_valid_run(*calm, system_)) return nullptr;
    const Pace pace = calibrated(*alone, *calm);
    return pace.crash_sites.empty() ? nullptr : std::make_shared<Pace>(pace);
  }

  // The store's own settings stay as its file has them. `turn` counts the lower seeds with the same number of nodes.
  RunSettings run_of(const SwarmFrame& frame, uint64_t seed, uint64_t turn, Random& random) const {
    const std::string workload =
        frame.workload.empty() ? nemesis::in_turn("workloads", system_.traits().data, turn) : frame.workload;
    TypedFlags typed = {{"sim", ""}, {"workload", workload}};
    if (frame.flags.contains("nodes")) typed["nodes"] = frame.flags.at("nodes");  // the quorums follow from it
    RunSettings s = settings_of(with_cluster_flags(typed, frame), system_).value_or(simulated_run(system_, workload));
    s.cluster.seed = seed;
    s.concurrency = std::max({frame.pace.clients, 4 * serving_nodes(s), has_transactions(s) ? 10 : 0});
    if (!frame.target.empty()) s.target = frame.target;
    if (const auto tour = frame.pace.tours.find(workload); tour != frame.pace.tours.end()) s.given_tour = tour->second;
    nemesis::EpisodeSettings store = episodes_of_servers(s, frame, system_);
    store.run.seed = turn;
    const bool some_are_thin = system_.traits().nodes > 1;  // else a seed is cheap, and a long one is slow to shrink
    if (!add_episodes(s, frame, store, some_are_thin)) leave_faults_to_nemeses(s, frame, store, random);
    choose_keys_and_speeds(s, system_, random);
    s.world.starts_formed = frame.pace.starts_formed && !needs_first_start(s);
    return s;
  }
};

}  // namespace

std::unique_ptr<SearchStrategy> server_strategy(const System& system) {
  return std::make_unique<ServerStrategy>(system);
}

}  // namespace harness
