#include "nemesis/episodes/episodes.h"

#include <algorithm>
#include <array>
#include <utility>

#include "nemesis/connections.h"
#include "nemesis/episodes/deck.h"
#include "nemesis/episodes/episode.h"
#include "nemesis/stalls.h"

namespace nemesis {
namespace {

using Rows = std::vector<const Row*>;

constexpr int kMaxInARow = 3;  // episodes that follow another at once

bool is_of_first_start(const CrashSite& site) { return site.stage == CrashSite::Stage::kFirstStart; }

std::array<std::span<const Row>, 3> fault_tables() { return {kFaults, kThreadFaults, kConnectionFaults}; }

// The steps of a database are only the ends of silences, which may have other causes. So few of its episodes use them.
Traits traits_of(const EpisodeSettings& store, std::span<const Row> faults) {
  const bool uses_steps = !store.allows(kConnections) || faults.data() == kConnectionFaults.data();
  const size_t nodes = store.run.nodes.size();
  const bool has_roles = !store.run.roles.empty();
  const bool crashes = store.allows("kill") || store.allows("power-loss");
  const auto aims_at = [&aim = store.run.aim](std::string_view whom) { return aim.empty() || aim == whom; };
  Traits traits = 0;
  for (const auto& [trait, holds] :
       {std::pair(kPeers, nodes >= 2),
        {kAlone, nodes == 1 && store.episodes > 1},
        {kThree, nodes >= 3},
        {kFour, nodes >= 4 && !has_roles},
        {kRoles, has_roles},
        {kElects, store.has_leader && nodes >= 2},
        {kSteps, uses_steps && !store.takeover.empty()},
        {kCrashes, crashes},
        {kDurable, store.survives_kill},
        {kSites, crashes && !std::ranges::all_of(store.crash_sites, is_of_first_start)},
        {kFirstSites, crashes && std::ranges::any_of(store.crash_sites, is_of_first_start)},
        {kAges, store.max_outage > Millis(0) && !store.time_limit},
        {kAtOne, aims_at("one") || (aims_at("minority") && (nodes < 4 || has_roles)) || (aims_at("all") && nodes == 1)},
        {kAtLeader, aims_at(kLeader)},
        {kAtMinority, aims_at("minority")},
        {kAtMajority, store.run.aim == "majority"},
        {kAtAll, has_roles ? store.run.aim == "all" : aims_at("all")},
        {kAtAny, store.run.aim.empty()},
        {kThreads, store.stalls_threads()},
        {kIsolates, store.has_isolation}})
    traits |= holds ? trait : Traits{};
  return traits;
}

Rows rows_that_fit(std::span<const Row> table, Traits traits, const EpisodeSettings& store) {
  Rows rows;
  for (const Row& row : table) {
    const auto is_its_victim = [&](const Row& victim) { return (victim.needs & ~(traits | row.is)) == 0; };
    const bool is_fault = std::ranges::contains(fault_tables(), table.data(), std::ranges::data);
    const bool lacks_victim = is_fault && std::ranges::none_of(kVictims, is_its_victim);
    if ((row.needs & ~traits) == 0 && store.allows(row.nemesis) && !lacks_victim) rows.push_back(&row);
  }
  return rows;
}

bool has_row_in(std::span<const Row> faults, const EpisodeSettings& store) {
  return !rows_that_fit(faults, traits_of(store, faults), store).empty();
}

std::span<const Row> usual_faults(const EpisodeSettings& store) {
  const auto tables = fault_tables();
  return *std::ranges::find_if(tables, [&store](const auto& table) { return has_row_in(table, store); });
}

// The rows of one episode.
struct Hand {
  const Row *fault, *victim, *preparation, *second_fault, *sequel, *load;
  uint64_t turn;
};

// Each fault has decks of its own for the other rows, so that it soon meets all of them.
Hand deal_hand(const Episode& e, uint64_t turn, std::span<const Row> faults) {
  const EpisodeSettings& store = e.store;
  Traits traits = traits_of(store, faults) | (e.follows_at_once ? kFollows : Traits{});
  // A line of an earlier episode may still wait for its message, and would then resume a node in a long outage.
  if (!e.plot.episodes.empty()) traits &= ~(kFirstSites | kAges);
  std::string deck;
  const auto next = [&](std::span<const Row> table) {
    const Rows rows = rows_that_fit(table, traits, store);
    std::vector<int> weights;
    for (const Row* row : rows) weights.push_back(row->weight);
    const Card card = deal(deck + std::string(table.front().name), weights, turn);
    if (deck.empty()) std::tie(deck, turn) = std::pair(std::string(rows[card.choice]->name), card.turn);
    traits |= rows[card.choice]->is;
    return rows[card.choice];
  };
  return {next(faults), next(kVictims), next(kPreparations), next(kSecondFaults), next(kSequels), next(kLoads), turn};
}

Hand deal_hand(const Episode& e, uint64_t turn) { return deal_hand(e, turn, usual_faults(e.store)); }

void write_episode(const Hand& hand, Episode& e) {
  Outline& outline = e.plot.episodes.emplace_back(Outline{e.plot.length, {}});
  for (const Row* row : {hand.fault, hand.victim, hand.preparation, hand.second_fault, hand.sequel, hand.load}) {
    outline.rows.emplace_back(row->name);
    if (!row->nemesis.empty()) e.may(row->nemesis);
  }
  e.turn = hand.turn;
  hand.victim->write(e);
  if (!std::exchange(e.follows_at_once, false)) {  // there must be writes to lose, and they must be old enough
    e.work(std::max(e.store.start - e.plot.length, Millis(0)) + std::max(Millis(200), e.tenths(2, 5)), 0.3);
    if (e.store.may_lose > Millis(0)) {
      e.idle(e.store.may_lose + Millis(1'000));
      e.work(Millis(200), 0.1);
    }
  }
  hand.preparation->write(e);
  e.fault_length = e.tenths(15, 25);
  hand.fault->write(e);
  // Lines that wait for takeovers need time for several, and no lead over each other.
  const bool waits = (hand.victim->is & kNew) != 0;
  const Millis length = waits ? e.tenths(40, 60) : e.fault_length;
  if (!waits && hand.second_fault != &kSecondFaults.front()) e.wait(e.moment());
  hand.second_fault->write(e);
  e.wait(length);
  hand.sequel->write(e);
  e.finish();
  hand.load->write(e);
}

// The other episodes of the seed, and those of other seeds, do not depend on whether a store has extra ones.
void write_extra_episode(Episode& e) {
  const Card threads = deal("extra episode", {2, 1}, e.store.run.seed);
  const Card card = threads.choice == 1 ? threads : deal("episode of connections", {1, 1}, threads.turn);
  const std::span<const Row> faults = threads.choice == 1 ? kThreadFaults : kConnectionFaults;
  if (card.choice == 1 && has_row_in(faults, e.store) && faults.data() != usual_faults(e.store).data())
    write_episode(deal_hand(e, card.turn, faults), e);
}

void squeeze(Plot& plot, Millis length) {
  const auto scale = [&](Millis& time) { time = time * (length.count() - 1) / plot.length.count(); };
  for (FaultEvent& fault : plot.faults) scale(fault.at);
  for (Burst& burst : plot.load) {
    scale(burst.from);
    scale(burst.to);
    burst.rate *= 1.0 * plot.length / length;
  }
  plot.length = length;
}

// Keeps the episodes that end in time, and lets clients work until then. If none does, the first is made to.
Plot fill_time_limit(const EpisodeSettings& store, Episode& e, uint64_t turn) {
  const Millis limit = *store.time_limit;
  write_extra_episode(e);
  while (e.plot.length < limit) write_episode(deal_hand(e, turn++), e);
  Plot plot = std::move(e.plot);
  if (plot.episodes.size() == 1) squeeze(plot, limit);
  if (plot.length == limit) return plot;
  const Millis end = plot.episodes.back().from;
  plot.episodes.pop_back();
  std::erase_if(plot.faults, [end](const FaultEvent& each) { return each.at >= end; });
  std::erase_if(plot.load, [end](const Burst& each) { return each.from >= end; });
  plot.load.push_back({end, limit, 1000.0 * store.operations / static_cast<double>((plot.length - end).count())});
  plot.length = limit;
  return plot;
}

void add_possible_rows(const Row& fault, Traits traits, const EpisodeSettings& store, PossibleRows& possible) {
  std::set<const Row*> others;
  for (const Row* victim : rows_that_fit(kVictims, traits | fault.is | kFollows, store)) {
    others.insert(victim);
    for (const std::span<const Row> table : {kPreparations, kSecondFaults, kSequels, kLoads})
      others.insert_range(rows_that_fit(table, traits | fault.is | victim->is, store));
  }
  std::vector<std::string> names = {std::string(fault.name)};
  possible.nemeses.emplace(fault.nemesis);
  for (const Row* row : others) {
    names.emplace_back(row->name);
    possible.nemeses.emplace(row->nemesis);
  }
  possible.faults.insert(std::move(names));
}

}  // namespace

bool EpisodeSettings::allows(std::string_view nemesis) const {
  if (nemesis == "kill" && !survives_kill && !may_kill_one) return false;
  return nemesis.empty() || std::ranges::count(run.nemeses, nemesis) > 0;
}

bool EpisodeSettings::stalls_threads() const { return has_threads && (allows(kStallThreads) || allows("none")); }

Plot draw_episodes(const EpisodeSettings& store) {
  Episode e(store);
  const uint64_t first = store.first_turn.value_or(store.run.seed * static_cast<uint64_t>(store.episodes));
  if (store.time_limit) return fill_time_limit(store, e, first);
  for (int i = 0; i < store.episodes; ++i) {
    Hand hand = deal_hand(e, first + static_cast<uint64_t>(i));
    write_episode(hand, e);
    // Some bugs need the same several times in a row. A new hand is any, because other seeds own the next turns.
    for (int more = 0; e.follows_at_once && more < kMaxInARow; ++more) {
      if (e.random.chance(50)) hand = deal_hand(e, e.random.below(1'000'000));
      write_episode(hand, e);
      if (e.random.chance(50)) break;
    }
  }
  write_extra_episode(e);
  if (e.follows_at_once) e.work(e.tenths(12, 20), 0.3);
  return std::move(e.plot);
}

PossibleRows possible_rows(const EpisodeSettings& store) {
  PossibleRows possible;
  for (const std::span<const Row> faults : fault_tables()) {
    const Traits traits = traits_of(store, faults);
    for (const Row* fault : rows_that_fit(faults, traits, store)) add_possible_rows(*fault, traits, store, possible);
  }
  if (possible.nemeses.contains("partition")) possible.nemeses.emplace("reset-connections");
  if (store.stalls_threads()) possible.nemeses.emplace(kStallThreads);
  return possible;
}

}  // namespace nemesis
