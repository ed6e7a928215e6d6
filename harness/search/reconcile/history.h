// A history of one key on several replicas: the rules that hold in it, and its steps.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/reconcile/reconciler.h"

namespace harness::reconcile {

inline constexpr int kMostReplicas = 100;
inline constexpr size_t kMostUpdates = 512;  // the most updates in one history
using Updates = std::bitset<kMostUpdates>;   // a set of updates, by their numbers

// How the deltas that updates return are delivered.
enum class Deltas {
  kNone,
  kCausal,  // each delta arrives exactly once, and after the deltas of all updates that its update had seen
  kAny,     // deltas may also arrive late, twice, and out of order
};
inline constexpr const char* kDeltasNames[] = {"none", "causal", "any"};
std::optional<Deltas> deltas_named(const std::string& name);

struct Rules {
  std::string kind;
  int replicas = 3;
  // If true, an update sees what its replica holds. If false, an update sees what its client last read, perhaps at
  // another replica.
  bool local = false;
  Deltas deltas = Deltas::kNone;
  bool merges = true;                 // false: replicas exchange deltas only
  std::vector<int64_t> amounts = {};  // the amounts of increments; empty: a mix of small and large ones
  size_t state_limit = 0;             // the most bytes of a state after everything is removed or replaced; 0: no limit
};

struct Step {
  enum class Do {
    kUpdate,   // an update at `replica`; unless the rules are local, its client last read at `other`
    kRemove,   // like kUpdate, but the operation removes something
    kRead,     // a client reads at `replica`
    kMerge,    // `replica` merges the state of `other`, or an earlier state of `other` that arrives late
    kDeliver,  // `replica` applies a delta
    kPersist,  // what `replica` holds survives its next crash
    kCrash,    // `replica` restarts with what it persisted, as a new actor
    kRestart,  // `replica` becomes a new actor, and loses nothing
    kCatchUp,  // `replica` applies all deltas that it lacks; a replay records each delta as a step
  };
  Do what = Do::kUpdate;
  int replica = 0;
  int other = 0;
  // The generator cannot know which operations or deltas will be possible, so it draws a number, `choice`. A replay
  // turns that number into `operation` or `source`, so that the step keeps its meaning when other steps are removed.
  uint32_t choice = 0;
  Json operation = {};
  // The `number` of the step that produced the delta to deliver, or the earlier state to merge. 0: `choice` decides.
  int source = 0;
  int number = 0;  // the step's position, from 1, in the replay that recorded it
};

struct History {
  Rules rules;
  std::vector<Step> steps;
  std::string reconciler = {};  // the command under test, as a remark; empty: the node's own code
};

// The format is in docs/files.md. The error says what is wrong, and in which step.
Json to_json(const Step& step);
std::string to_file(const History& history);
tl::expected<History, std::string> parse_history(const std::string& text);

// Returns an error if an amount is too large, or "".
std::string check_amounts(const std::vector<int64_t>& amounts);

}  // namespace harness::reconcile
