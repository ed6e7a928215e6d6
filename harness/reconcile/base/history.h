// Describes a test case for a CRDT: a sequence of steps on the replicas of one key, and the rules for those steps.
#pragma once

#include <bitset>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/reconcile/base/features.h"
#include "harness/reconcile/base/names.h"
#include "harness/reconcile/base/settings.h"

namespace harness::reconcile {

inline constexpr int kMostReplicas = 100;
inline constexpr size_t kMostUpdates = 1024;  // the most updates in one history
using Updates = std::bitset<kMostUpdates>;    // a set of updates, by their numbers

// The delivery guarantee for deltas. A delta is the state change that an update returns for other replicas.
enum class Deltas {
  kNone,
  kCausal,  // exactly once, and in causal order
  kAny,     // deltas may also arrive late, twice, and out of order
};
inline constexpr const char* kDeltasNames[] = {"none", "causal", "any"};
std::optional<Deltas> deltas_named(const std::string& name);

inline bool is_laws(const std::string& kind) { return kind == "laws" || kind.starts_with("laws:"); }
inline bool is_sequence(const std::string& kind) { return kind == "list" || kind == "text"; }
inline bool has_indexes(const std::string& kind) { return is_sequence(kind) || kind == "document"; }
inline bool has_edits(const std::string& kind) { return has_indexes(kind) || kind == "tree"; }  // see edit_model.h
inline bool has_times(const std::string& kind) {
  return kind == "lww-map" || (!is_laws(kind) && kind.ends_with("lww-register"));
}

struct Rules {
  std::string kind;
  int replicas = 3;
  // If true, an update is based on its replica's current state. If false, it is based on its client's last read, which
  // may have been at another replica.
  bool local = false;
  Deltas deltas = Deltas::kNone;
  bool merges = true;                 // false: replicas exchange deltas only
  std::vector<int64_t> amounts = {};  // the amounts of increments; empty: a mix of small and large ones
  // The most bytes that a state may take after all its data was removed or replaced. 0: no limit.
  size_t state_limit = 0;
  // If true, the time of a write is later than all that its author saw. Not saved, since saved steps name their times.
  bool rising_times = false;
  Limits limits = {};
  Features features = {};
  std::vector<Setting> settings = {};  // among which a search chooses; they are not saved
  Json setting = {};                   // of this history, or null

  void take(const Setting& chosen) {
    setting = chosen.value;
    features.undo_depth = chosen.undo_depth;
  }
};

struct Step {
  enum class Do {
    kUpdate,    // an update at `replica`; unless Rules::local is set, it is based on the last read at `other`
    kRemove,    // like kUpdate, but the operation removes something
    kRead,      // a client reads at `replica`
    kMerge,     // `replica` merges the state of `other`, or an earlier state of `other` that arrives late
    kDeliver,   // `replica` applies a delta
    kPersist,   // `replica` saves its state, which then survives its next crash
    kCrash,     // `replica` restarts with a new actor id and the state that it last saved
    kRestart,   // `replica` restarts with a new actor id, and keeps its state
    kReload,    // the live `replica` is saved and loaded again, and keeps its actor id
    kSync,      // the live `replica` fetches what it lacks from the live `other`
    kCollect,   // `replica` is told which updates are stable, and may discard what it kept for them
    kCatchUp,   // `replica` applies all deltas that it lacks; a replay records each delta as a step
    kOvertake,  // the same, but only for the deltas that `other` lacks too, as when they overtake a state from there
  };
  Do what = Do::kUpdate;
  int replica = 0;
  int other = 0;
  // A random number that selects this step's operation or delta when the step is first replayed. (The options are not
  // known earlier.) That replay stores the selection in `operation` or `source`, so the step keeps its meaning when
  // shrinking removes other steps.
  uint32_t choice = 0;
  Json operation = {};
  // The `number` of the earlier step that produced the delta to deliver or the state to merge. If 0, `choice` selects
  // that step.
  int source = 0;
  int number = 0;  // the step's position, from 1, in the replay that recorded it
  // The number of updates that this step makes; with more than one it is a series (series.h).
  int count = 1;
  // Which name changes from one update of a series to the next: its position, from 1, among the keys and the item of
  // the operation. A position beyond the last means the last. 0: the series repeats one operation.
  int vary = 0;
  std::shared_ptr<const Names> names = {};  // the names among which `choice` selects; null: the plain names
  bool joined = false;                      // this edit is in one transaction with that of the step before
  int64_t clock = 0;  // a timed update counts its ticks from here, unless its author saw a later time
  int actor = 0;      // with 11, a restart names the new actor r11; with 0, it is named after its replica

  // Where in a document `choice` selects an edit: anywhere, in its first list or text, or in its first nested map.
  enum class Aim { kAnywhere, kSequence, kMap } aim = Aim::kAnywhere;
  bool around = false;  // the edit removes or overwrites what it aims at, or something that contains it
  bool unread = false;  // the live replica is not read after this step; if its value is needed, a copy is read

  bool updates() const { return what == Do::kUpdate || what == Do::kRemove; }
  bool receives_state() const { return what == Do::kMerge || what == Do::kSync; }
  bool receives_part() const { return what == Do::kDeliver || what == Do::kSync; }  // and not a whole state
};

struct History {
  Rules rules;
  std::vector<Step> steps;
  std::string reconciler = {};  // the command under test, for information only; empty: the node's own code
  // Histories that the same process must replay first. A program with hidden state may fail only then.
  std::vector<std::vector<Step>> earlier = {};
};

// The format is in docs/reference/files.md. The error says what is wrong, and in which step.
Json to_json(const Step& step);
std::string to_file(const History& history);
std::expected<History, std::string> parse_history(const std::string& text);

// Returns an error message if an increment in `amounts` is too large, and otherwise "".
std::string check_amounts(const std::vector<int64_t>& amounts);

}  // namespace harness::reconcile
