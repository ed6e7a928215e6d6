#include "harness/search/fuzz/episodes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/settings/calm_start.h"
#include "nemesis/episodes/deck.h"

namespace harness {
namespace {

// `rows` begins with a fault.
void add_goals_of_rows(const std::vector<std::string>& rows, std::vector<std::string>& goals) {
  for (const std::string& row : rows) {
    goals.push_back("row: " + row);
    if (row != rows.front()) goals.push_back(fmt::format("pair: {} + {}", rows.front(), row));
  }
}

// The start, the final reads and the tour cost the same for any number of episodes, and most bugs need few operations.
void thin_out_every_other(nemesis::EpisodeSettings& store) {
  constexpr int kThinEpisodes = 4, kThinOperations = 50;
  const nemesis::Card card = nemesis::deal("thin episodes", {1, 1}, store.run.seed);
  store.first_turn = card.turn * (1 + kThinEpisodes) + card.choice;
  if (card.choice == 0) return;
  store.episodes = kThinEpisodes;
  store.operations = kThinOperations;
}

// Rows run a target file's maintenance, but none of its other faults.
bool rows_have_all_nemeses(const SwarmFrame& frame, const nemesis::EpisodeSettings& store,
                           const nemesis::PossibleRows& possible) {
  return std::ranges::all_of(frame.nemeses.empty() ? store.run.nemeses : frame.nemeses, [&](const std::string& name) {
    return possible.nemeses.contains(name) && (name != "custom" || frame.nemeses.empty());
  });
}

}  // namespace

nemesis::EpisodeSettings episode_settings(const RunSettings& settings, const SwarmFrame& frame, const System& system,
                                          std::vector<std::string> usual) {
  RunSettings s = settings;
  usual.insert(usual.end(), frame.beside_all.begin(), frame.beside_all.end());
  s.nemeses = frame.nemeses.empty() ? usual : frame.nemeses;
  s.cluster.spares = spares_needed(s);
  (void)read_flags(frame.flags, s);
  const checkers::Guarantees& declared = s.cluster.declared;
  const bool may_lose = declared.may_lose && (declared.may_lose_at_kill || conditions_of(s).power_cuts);
  nemesis::EpisodeSettings store{.run = nemesis_settings(s),
                                 .time_limit = frame.time_limit,
                                 .operations = frame.pace.operations,
                                 .start = frame.pace.start,
                                 .may_lose = may_lose ? std::chrono::ceil<Millis>(*declared.may_lose) : Millis(0),
                                 .settles = calm_start_of(s).settle_time,
                                 .max_outage = frame.nemeses.empty() ? system.traits().max_outage : Millis(0),
                                 .has_leader = system.traits().has_leader,
                                 .survives_kill = s.cluster.survives_kill(),
                                 .crash_sites = frame.pace.crash_sites,
                                 .takeover = frame.pace.takeover};
  store.run.message_types = frame.pace.message_types;
  if (store.run.custom_faults.empty()) std::erase(store.run.nemeses, "custom");
  return store;
}

std::string flag_against_episodes(const SwarmFrame& frame) {
  for (const auto& [name, value] : frame.flags) {
    if (name.starts_with("require-") || name == "nemesis-interval" || name == "fault-length" || name == "custom")
      return name;
  }
  return "";
}

bool add_episodes(RunSettings& s, const SwarmFrame& frame, const nemesis::EpisodeSettings& store, bool some_are_thin) {
  const nemesis::PossibleRows possible = nemesis::possible_rows(store);
  if (!flag_against_episodes(frame).empty() || possible.faults.empty()) return false;
  nemesis::EpisodeSettings of_seed = store;
  if (!rows_have_all_nemeses(frame, store, possible)) {
    const nemesis::Card card = nemesis::deal("episodes or not", {1, 1}, store.run.seed);
    if (card.choice == 0) return false;
    of_seed.run.seed = card.turn;  // so that no card of the other decks is skipped
  }
  if (some_are_thin && !store.time_limit) thin_out_every_other(of_seed);
  nemesis::Plot plot = nemesis::draw_episodes(of_seed);
  if (plot.nemeses.size() > 1) plot.nemeses.erase("none");
  s.nemeses.assign(plot.nemeses.begin(), plot.nemeses.end());
  s.time_limit = plot.length;
  s.given_faults = std::move(plot.faults);
  s.episodes = std::move(plot.episodes);
  s.bursts = std::move(plot.load);
  if (!plot.nemeses.contains("custom")) s.custom.clear();
  if (plot.patience > Millis(0)) {
    s.cluster.request_timeout =
        std::max<Millis>(s.cluster.request_timeout, std::min<Millis>(plot.patience, std::chrono::minutes(1)));
    s.concurrency = std::max(s.concurrency, 8 * serving_nodes(s));
  }
  RunSettings typed = s;
  (void)read_flags(frame.flags, typed);
  double operations = 0;
  for (nemesis::Burst& burst : s.bursts) {
    if (frame.flags.contains("rate")) burst.rate = typed.rate;
    operations += burst.rate * std::chrono::duration<double>(burst.to - burst.from).count();
  }
  spread_over_the_run(std::max(1, static_cast<int>(operations)), s);
  return true;
}

std::vector<std::string> goals_of_episodes(const SwarmFrame& frame, const nemesis::EpisodeSettings& store) {
  std::vector<std::string> goals;
  if (!flag_against_episodes(frame).empty()) return goals;
  for (const std::vector<std::string>& rows : nemesis::possible_rows(store).faults) add_goals_of_rows(rows, goals);
  return goals;
}

std::vector<std::string> goals_of_episodes(const RunSettings& settings) {
  std::vector<std::string> goals;
  for (const nemesis::Outline& episode : settings.episodes) add_goals_of_rows(episode.rows, goals);
  return goals;
}

}  // namespace harness
