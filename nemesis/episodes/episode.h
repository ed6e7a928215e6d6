// What the rows of tables.cc write with. An Episode has a clock: a row adds lines at the current time, and waits.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "nemesis/episodes/episodes.h"
#include "nemesis/track.h"

namespace nemesis {

class Episode;

// A row says what it is and what it needs in these terms. It can be chosen if the store, and the rows that the episode
// has so far, are all that it needs.
using Traits = uint64_t;
enum Trait : Traits {
  // Of the store:
  kPeers = 1ULL << 0,       // it has two nodes or more
  kThree = 1ULL << 1,       // three or more
  kFour = 1ULL << 2,        // four or more
  kElects = 1ULL << 3,      // its leader can be found
  kSteps = 1ULL << 4,       // the steps of a takeover are known
  kCrashes = 1ULL << 5,     // kills or power cuts are allowed
  kDurable = 1ULL << 6,     // all its nodes may crash
  kSites = 1ULL << 7,       // its crash points are known
  kFirstSites = 1ULL << 8,  // so are those of its first start, and no episode has come before
  kAges = 1ULL << 9,        // it allows long outages, and no episode has come before
  kIsolates = 1ULL << 10,   // it promises isolation of transactions
  // Of the fault:
  kLasts = 1ULL << 11,    // it is in force for a while, so another can come on top
  kStalls = 1ULL << 12,   // the victim answers late
  kEnds = 1ULL << 13,     // it ends processes
  kLocal = 1ULL << 14,    // it can affect all nodes at once
  kCatches = 1ULL << 15,  // it can wait for a message
  kOpen = 1ULL << 16,     // any preparation and sequel suit it
  kHasVictim = 1ULL << 17,
  kActsAlone = 1ULL << 18,  // it has an effect even without clients
  // Of the victim:
  kKnown = 1ULL << 19,  // it is known before the fault begins
  kSome = 1ULL << 20,   // so it is, and other nodes are spared
  kNamed = 1ULL << 21,  // it is one node with a name
  kNew = 1ULL << 22,    // it is whichever node takes over
  // Of the episode:
  kFollows = 1ULL << 23,  // the one before has only just ended
  // Of the store again:
  kAlone = 1ULL << 24,  // it has one node, and the seed several episodes
  // Of --aim, which allows all of these if it is not given:
  kAtOne = 1ULL << 25,
  kAtLeader = 1ULL << 26,
  kAtMinority = 1ULL << 27,
  kAtAll = 1ULL << 28,
  kAtAny = 1ULL << 29,  // nodes other than the victim may have faults too, or there may be no victim
  // Of the store again:
  kThreads = 1ULL << 30,     // its threads may be stalled
  kRoles = 1ULL << 31,       // it is an application, whose nodes run different programs
  kAtMajority = 1ULL << 32,  // only if --aim says so
};

struct Row {
  std::string_view name;
  int weight;                // how many cards it has in its deck (deck.h)
  std::string_view nemesis;  // which --nemesis must allow; or empty
  Traits needs;
  void (*write)(Episode&);
  Traits is = 0;
};
extern const std::span<const Row> kFaults, kThreadFaults, kConnectionFaults, kVictims, kPreparations, kSecondFaults,
    kSequels, kLoads;

// One object writes all episodes of a seed.
class Episode {
 public:
  using Id = FaultEvent::Action;
  explicit Episode(const EpisodeSettings& of) : store(of) {}

  const EpisodeSettings& store;
  const Nodes& nodes = store.run.nodes;
  workloads::Random random = random_of("episodes", store.run.seed);
  Plot plot;
  uint64_t turn = 0;             // how many episodes of lower seeds have had this fault
  Millis fault_length{0};        // the row of the fault sets it
  bool follows_at_once = false;  // the next episode has no opening
  Nodes members = nodes, spares = store.run.spares, old_nodes = shuffled(nodes, random);

  Millis tenths(int least, int most) { return store.election * between(least, most, random) / 10; }  // of an election
  Millis moment() { return Millis(between(5, 100, random)); }  // a message arrives, and often some answers
  // Whether the nemesis is allowed, and wins this chance. If so, it counts as used.
  bool may(std::string_view nemesis, int percent = 100);

  // ---- The victim
  void aim_at(Nodes victims);  // names, kLeader, or none for the nodes that take over
  // Aims at a node of a role that `suits`, unless the victim has such a role, no role suits, or the store has none.
  void aim_at_role(const std::function<bool(const Role&)>& suits);
  const Nodes& victims() const { return victims_; }
  Nodes target();              // the victims, as the next line has to name them
  Nodes mortal(Nodes target);  // those that may be killed
  FaultEvent isolation(const Nodes& target) const;

  // ---- Lines
  FaultEvent& add(Id action, Nodes target = {});
  // Adds a fault that lasts until end(). For the nodes that take over, it adds lines that wait for a few of them.
  void begin(FaultEvent fault);
  void begin(Id action, Nodes target) { begin(event_of({}, action, std::move(target))); }
  void on_message(FaultEvent fault, Trigger trigger);
  void end(std::initializer_list<Id> endings);
  void heal();  // ends all faults

  // ---- Time, and what clients do meanwhile
  void wait(Millis time);                // what the row of the load says
  void work(Millis time, double share);  // they send this share of EpisodeSettings::operations
  void idle(Millis time) { plot.length += time; }
  // Spreads operations over the times of wait(). The three densities are relative to each other.
  struct Densities {
    double at_change, during_election, otherwise;
  };
  void spread(double operations, Densities densities);
  Millis waited() const;

  void finish();  // after a disk error, a store may refuse to work until it is restarted

 private:
  FaultEvent as_flags_say(FaultEvent fault);  // with the victims of --kill, or in a shape of --partition

  Nodes victims_;
  bool has_named_leader_ = false, has_disk_error_ = false;
  TakeoverStep step_;
  std::optional<Nodes> killed_;
  std::vector<FaultEvent> in_force_;
  std::vector<Span> waits_;  // each begins and ends with a change
};

}  // namespace nemesis
