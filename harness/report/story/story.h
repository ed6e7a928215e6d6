// Builds a story: the events that led to one violation, or all that happened to one key. It shows who wrote the data,
// how the data spread between nodes, and what was lost in faults. Its sources are the history and the nodes' logs.
// draft.h lists the steps.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/operations.h"
#include "checkers/promises.h"
#include "checkers/verdict.h"
#include "harness/dynamo/story/replica_life.h"
#include "harness/report/fault_bands.h"
#include "harness/report/story/log_lines.h"
#include "harness/report/story/node_states.h"
#include "harness/report/story/trace.h"
#include "harness/report/story/turns.h"

namespace harness {

// What a story is about.
struct Subject {
  std::string key;
  std::string item = {};  // an item of a cart or set; empty: all items
  // The indices of the history events that the story is about. If empty, it is about all writes and the final reads.
  std::vector<int64_t> events = {};
  std::optional<checkers::Witness> found = {};  // by a checker
  std::string checker = {};
  size_t witness = 0;             // the index of `found` among the checker's witnesses
  bool allowed = false;           // `found` is a loss that the run's settings allow, and not among those witnesses
  std::string node_failure = {};  // a sentence on the first crash or failed assertion of the run
  bool unfolded = false;          // allows kMaxUnfoldedRows for a violation too

  bool is(Anomaly anomaly) const { return found && found->kind() == anomaly; }
  bool is(Family family) const { return found && found->family() == family; }
  bool misses_a_write() const { return is(Family::kLoss) || is(Family::kStaleness) || is(Anomaly::kStaleReplica); }
  bool of_replicas() const { return found && !found->replicas.empty(); }  // no single read shows it
  // No answer to a client shows it, as with a crash, a failed assertion or a broken rule.
  bool is_of_a_period() const { return found && (events.empty() || is(Anomaly::kBrokenRule)); }
  std::vector<checkers::Dependency> cycle() const { return found ? found->cycle : std::vector<checkers::Dependency>(); }
};

struct Moment {
  enum class Kind {
    kAsked,        // a client sends a request to `node`
    kAnswered,     // the request succeeded
    kFailed,       // the request failed
    kOpen,         // the client never learns the outcome
    kTaken,        // `node` stores the write
    kKept,         // `node` stores the write as a hint for another node
    kDropped,      // `node` removes the write as part of normal operation
    kLost,         // `node` loses the write
    kFault,        // a fault begins or ends
    kFound,        // what the checker found, or the read that shows it
    kBefore,       // a dependency: the transaction in column `peer` precedes the one in column `node`
    kDelivered,    // `node` receives a message from `peer`
    kRepeated,     // `node` receives the same message again
    kUndelivered,  // a message from `peer` to `node` is lost
    kRemark,       // a note about the story itself, the count of what was left out
    kState,        // the state that `node` reports has changed, or it logs a line
  };
  // How much a row adds to the story. The last of these are folded first.
  enum class Weight {
    kEssential,  // the sentence speaks of it
    kCause,      // the rest of the proof, the rival write, a loss
    kAftermath,  // what a node logged when it started after a fault
    kCarrier,    // how the value travelled
    kContext,    // it happened at the same time
  };
  checkers::Nanos time{0};
  Kind kind = Kind::kAsked;
  std::string node = {};  // the node at which this entry happens; empty: no particular node
  std::string peer = {};  // the node that the write or message came from
  std::string text;
  int64_t event = -1;  // the index of this entry's event in the history; -1 if it has none
  int about = -1;      // for a change at a node: the index of the write that it concerns, among the timeline's writes
  std::string hint_for = {};                    // if the change concerns a hint: the node that it is meant for
  bool is_wrong = false;                        // the first wrong read, if that is not the one that the proof cites
  std::optional<std::string> replaced_by = {};  // if a copy is overwritten: the item that this added, or ""
  std::map<std::string, bool> holders = {};     // the nodes that now have the first write; false: only as a hint
  int64_t operation = -1;                       // for a request or an answer: the index of the operation's invocation
  Weight weight = Weight::kCarrier;
  const Turn* turn = nullptr;    // for a change of state; valid as long as the Background
  bool is_never_folded = false;  // it does not count towards the limit of rows
};
std::string_view to_string(Moment::Kind kind);

// A transaction in a cycle, and the edge from it to the next one.
struct CycleStep {
  std::string name;    // the transaction's name in the story: "A"
  std::string text;    // the transaction's steps: "[append x 1, r y [2]]"
  std::string edge;    // the kind of the edge: "wr"
  std::string reason;  // the edge in words: "B read what A wrote"
};

struct Story {
  std::string title;     // "2 x apples in cart:2"
  std::string anomaly;   // its title
  std::string sentence;  // what was acknowledged, what was read instead, and why; empty if there is no violation
  std::vector<int64_t> faults, needed_faults;  // the events of those that the circumstances name
  bool has_reason = false;  // the sentence says why, which it does only on the evidence of logs or messages
  std::vector<std::string> circumstances;  // sentences that follow it: the faults, a failed assertion
  // The columns of the picture: nodes and services. If `among_clients` is set, the columns are client processes, named
  // by their numbers.
  std::vector<std::string> nodes;
  bool among_clients = false;
  bool timed = true;  // false: the history has only an order, no times
  std::vector<FaultBand> bands;
  std::vector<Homes> homes;
  std::string quorums;          // "strict quorums, R = 2, W = 2"
  std::vector<Moment> moments;  // in order
  std::vector<CycleStep> cycle;
  std::vector<NodeState> states;         // the last ones; about kMaxStates at most
  checkers::Value stepper;               // what a page steps through; null without states and messages
  std::vector<std::string> conclusions;  // where the write was in the end, and what became of it
};

// The limits of Story::moments: for a violation, and for any other story.
inline constexpr size_t kMaxRows = 25, kMaxUnfoldedRows = 200;
inline constexpr size_t kMaxStates = 500;

// What is known about a run besides its history and its verdict.
struct StoredRun {
  std::filesystem::path folder;             // it may hold a log of messages and the nodes' logs
  checkers::Nanos zero{0};                  // the start of the history, on the nodes' clock
  std::string checker = {};                 // only if the run is the finding of a search: the checker that reports it
  std::vector<int64_t> needed_faults = {};  // the events of those without which the run was seen to pass
};

// A history plus precomputed data about it, shared by all timelines (stories) that are built from that history.
struct Background {
  // The checkers of `judgement` may decide the kind of data of an imported history.
  Background(const checkers::History& history, const checkers::Judgement& judgement, StoredRun run);
  const checkers::History& history;
  const StoredRun run;
  const checkers::Operations operations, quiet_round;
  const std::vector<std::string> nodes;
  const std::vector<FaultBand> bands;
  const std::vector<NodeState> states;
  const Turns turns;
  const Messages& messages = turns.messages;
  const checkers::Promises promises;
  const std::vector<LogLine> log_lines;  // only of a store with a target file
};

// Returns the storage keys that hold the data of `key`. There are several if each cart item is stored under its own
// key.
std::set<std::string> stored_keys(const Background& background, const std::string& key);

// Builds the story (timeline) for `subject`. `lives` holds the nodes' logged changes to the keys that stored_keys()
// returns. It is null if the nodes left no change logs.
Story tell(const Background& background, const Subject& subject, const Lives* lives);

class Terminal;
// Leaves out the lightest rows until the text has at most `max_lines` lines, but always keeps a few.
void print_story(Terminal& terminal, const Story& story, size_t max_lines = SIZE_MAX);
// The story with its heaviest rows, `room` at most, and a last row that counts the others.
Story with_fewer_rows(Story story, size_t room);
checkers::Value to_value(const Story& story);  // without `stepper`, which only pages get
checkers::Value to_value(const FaultBand& band);
// Returns the time of a timeline entry as text: "1.304 s", or "event 12" in a history without times.
std::string when(const Story& story, const Moment& moment);

}  // namespace harness
