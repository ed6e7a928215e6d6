// Gives the seeds of a database, or of Maelstrom's nodes, their faults and their load as episodes (nemesis/episodes/).
#pragma once

#include <string>
#include <vector>

#include "harness/search/fuzz/swarm.h"

namespace harness {

// What the tables need to know, as far as `settings` and `frame` say it. `usual` are the nemeses that the store
// promises to survive, for a search that names none.
nemesis::EpisodeSettings episode_settings(const RunSettings& settings, const SwarmFrame& frame, const System& system,
                                          std::vector<std::string> usual);

// The flag that keeps all seeds from having episodes, because it says when faults come, asks for faults that no row
// has, or demands answers whatever they do. Empty if there is none.
std::string flag_against_episodes(const SwarmFrame& frame);

// Gives the run its episodes, and returns true. But if such a flag rules them out, it leaves the faults to the nemeses,
// as `harness run` does. So it does for half of the seeds if no row has one of the nemeses.
// With `some_are_thin`, every other seed has four episodes with few operations in place of one.
bool add_episodes(RunSettings& settings, const SwarmFrame& frame, const nemesis::EpisodeSettings& store,
                  bool some_are_thin = false);

// The goals (coverage.h) of all rows that seeds may have, and of their pairs; and those of one run.
std::vector<std::string> goals_of_episodes(const SwarmFrame& frame, const nemesis::EpisodeSettings& store);
std::vector<std::string> goals_of_episodes(const RunSettings& settings);

}  // namespace harness
