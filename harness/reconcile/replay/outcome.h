// The result of replaying a history.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

// Says where a state comes from. A list of these is a formula in postfix notation.
struct Origin {
  static constexpr int kMerged = -1;

  int replica = kMerged;  // whose state it is; kMerged: the merge of the two states before it in the list
  int step = 0;           // after which the replica held it; 0 is the start
};

struct Failure {
  enum class Cause {
    kWrongValue,  // a read differs from the model
    kLaw,         // two states that must be equal give different reads
    kInvariant,   // a state breaks one of the type's own rules
    kBadAnswer,   // the program exited, or its answer has the wrong form
    kTimeout,
    kTooLarge,    // a state is larger than Rules::state_limit
    kImpossible,  // a saved step cannot be replayed; this is not a bug in the code under test
  };
  // What led to the state that breaks an invariant. Deltas and syncs count as merges.
  enum class BrokenBy { kStart, kUpdate, kMerge, kLoading, kCollection };

  Cause cause;
  std::string text;
  // Names the failure by what stays the same when one bug shows again: "missing element after a merge".
  std::string symptom = {};
  std::string law = {};    // for kLaw: the broken law, one of those in laws.h
  std::string state = {};  // JSON text of the state that was read, if one was
  Json expected = {};
  Json shown = {};
  std::vector<Origin> origins = {};   // of the one or two states that were read
  std::vector<Origin> compared = {};  // of an earlier state with the same updates, if that showed something else
  Remains remains = {};
  bool names_flaw = false;  // the symptom is the same on every occasion on which the flaw shows
  // For kLaw: the model could not check the value, because a replica made an update while it lacked an earlier one.
  bool follows_gaps = false;
  std::string invariant = {};  // for kInvariant: its name
  BrokenBy broken_by = BrokenBy::kStart;
  bool knows_concurrent = false;  // the state that breaks it knows concurrent updates
};

inline bool is_about_a_value(const Failure& failure) {
  return failure.cause == Failure::Cause::kWrongValue || failure.cause == Failure::Cause::kLaw;
}

struct TakenStep {
  Step step;  // the step, with its number and with the operation or delta that was chosen
  std::string text;
  std::string state = {};  // JSON text of the replica's state afterwards; empty: unchanged, or there was no answer
  std::string delta = {};  // of the step's last update
  std::vector<Json> operations = {};  // of all its updates, as the model or the program listed them
  std::string shows = {};  // the value that the replica showed afterwards, for people; empty: it was not read
  int refusals = 0;        // how many of its updates were refused
  Json result = {};        // that its last update returned
  bool has_unusual_name = false;
};

// Counts of what happened in the histories that were tried. It is kept in shared memory, so it must not use the heap.
struct Coverage {
  // How the comparisons of a state with the orders of its updates ended (orders.h).
  struct Comparisons {
    int64_t matched = 0;    // an order gives the value of the state
    int64_t undecided = 0;  // two orders give different values
    int64_t too_many = 0;   // left out, because there are too many updates or orders
    int64_t unlisted = 0;   // left out, because the type does not list an operation in another order

    bool operator==(const Comparisons&) const = default;
  };

  std::array<int64_t, kMostReplicas> updates = {};  // how many updates each replica made
  int64_t changes = 0;                              // how many updates changed the value that their replica showed
  int64_t removals = 0;
  int64_t concurrent_pairs = 0;  // pairs of updates of which neither saw the other
  int64_t equal_writes = 0;      // writes of a value that was written before
  bool could_remove = false;
  int64_t equal_times = 0;    // writes with the same time as their author's previous one
  int64_t earlier_times = 0;  // writes with an earlier time than that
  int64_t latest_time = 0;
  int64_t merges = 0;
  int64_t deltas = 0;
  int64_t deltas_out_of_order = 0;
  int64_t deltas_repeated = 0;
  int64_t crashes = 0;
  int64_t reloads = 0;
  int64_t syncs = 0;
  int64_t transactions = 0;
  int64_t collections = 0;
  int64_t undos = 0;  // and redos
  int64_t unread_steps = 0;
  int64_t most_actors = 0;   // the most actors that made updates in one history
  int64_t most_updates = 0;  // the most updates by one actor
  int64_t most_items = 0;    // the most different items in one history
  int64_t most_keys = 0;
  bool has_names = false;                              // whether any update had an item, a key or a value
  int64_t awkward_names = 0;                           // updates with a name that is not plain
  std::optional<std::pair<int64_t, int64_t>> amounts;  // the smallest and the largest increment
  int64_t refusals = 0;
  int64_t invariants = 0;  // the most that one read stated
  Comparisons comparisons;
  int64_t concurrent_comparisons = 0;  // of states that know concurrent updates, and were not left out
  int64_t two_sided_merges = 0;        // three-way merges of which neither side is the ancestor
  int64_t criss_cross_merges = 0;
  std::bitset<kMaxSettings> settings;  // those that a history took
};

struct Outcome {
  std::vector<TakenStep> steps;  // the steps up to the failure, without those that were not possible
  std::optional<Failure> failure;
  bool failed_at_end = false;  // every step passed, and the failure is in the checks that follow them
  // An estimate of the time that the replay took, in small requests. Unlike the time, it is the same in every run.
  size_t work = 0;
};

}  // namespace harness::reconcile
