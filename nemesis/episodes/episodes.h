// Generates the faults and the load of one seed of a search, as a few episodes in a row. An episode has a victim, a
// preparation, one or two faults, a sequel and a shape of load. Each is a row of a table in tables.cc.
//
// The result is ordinary lines of a schedule, so replays, shrinking and the checkers know nothing of episodes.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "nemesis/nemesis.h"

namespace nemesis {

// A type of messages that a node sends or receives while it becomes the leader.
struct TakeoverStep {
  std::string type;
  bool is_sent = false;
};

// All that the tables know about a store.
struct EpisodeSettings {
  Settings run;      // its `nemeses` are those that rows may use; "none" allows episodes without a fault
  int episodes = 1;  // not counting those that follow another at once
  std::optional<uint64_t> first_turn = {};  // how many episodes lower seeds have had; by default `episodes` for each
  std::optional<Millis> time_limit = {};    // if set, it decides how many episodes there are
  int operations = 100;                     // for one episode, unless its load asks for more or fewer
  Millis election{500};                     // the unit of most times, also for a store that elects nobody
  Millis start{0};                          // until the store first serves its clients
  Millis may_lose{0};                       // a crash may undo the writes of so much time
  Millis settles{0};                        // a removal may miss a write that is younger than this
  Millis max_outage{0};                     // 0: no long outages
  bool has_leader = false;
  bool survives_kill = true;
  // If it does not: one node may lose its data all the same. Others need a time without faults to get theirs back.
  bool may_kill_one = false;
  bool has_isolation = false;
  bool has_threads = false;  // several threads or processes of a node work side by side
  std::vector<CrashSite> crash_sites = {};
  std::vector<TakeoverStep> takeover = {};

  bool allows(std::string_view nemesis) const;
  // Threads take turns without any fault, so "none" allows brief stalls too.
  bool stalls_threads() const;
};

// Clients send operations at this rate, all together, from one time to the other.
struct Burst {
  Millis from{0}, to{0};
  double rate = 0;
};

struct Outline {
  Millis from{0};
  std::vector<std::string> rows;  // the fault first
};

struct Plot {
  std::vector<FaultEvent> faults;  // sorted by time
  std::vector<Burst> load;         // sorted, and without overlaps
  std::vector<Outline> episodes;
  Millis length{0};
  std::set<std::string> nemeses;  // those that the rows have used
  Millis patience{0};             // if not 0, many clients must each wait this long for an answer
};

// The settings must allow some fault: see possible_rows().
Plot draw_episodes(const EpisodeSettings& settings);

struct PossibleRows {
  std::set<std::vector<std::string>> faults;  // each fault, followed by all rows that can go with it
  std::set<std::string> nemeses;              // that these rows use
};
PossibleRows possible_rows(const EpisodeSettings& settings);

}  // namespace nemesis
