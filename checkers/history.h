// The history of a run, which is all that the checkers see. These structs mirror the file format in
// docs/reference/files.md.
//
// During a run, the harness appends to a History and writes that History to a file. `harness check` reads such a file
// back.
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/guarantees.h"
#include "checkers/value.h"

namespace checkers {

using Nanos = std::chrono::nanoseconds;

enum class EventType { kInvoke, kOk, kFail, kInfo };

// The name of the event type in all file formats, for example "invoke".
std::string_view to_string(EventType type);

inline constexpr int64_t kNemesisProcess = -1;

// The invocation or the completion of an operation. Faults are events too, with type kInfo and process kNemesisProcess.
struct Event {
  int64_t index = 0;
  Nanos time{0};
  EventType type = EventType::kInvoke;
  int64_t process = 0;
  std::string f;
  std::string key;
  Value value;
  // All other fields of the event, under the names that they have in the file ("session", "seq", "r", "w", "mode",
  // "final", "node", "coordinator", "acks", "hints", "attempts", "error", "parents", "observed", "done"). A map, or
  // null.
  Value fields;
};

// One row of the promise table, which lists what a run guarantees. The table is derived from the settings before the
// run starts. A row says one of three things about a property:
// - It is promised: a violation makes the run `invalid`.
// - Violations are expected: they are only counted and described.
// - It is not judged.
struct Promise {
  std::string checker;
  enum class Status { kPromised, kExpected, kNotJudged } status = Status::kPromised;
  std::string text;
};

// An entry in TestInfo::capabilities which says that the run has no final reads.
inline constexpr std::string_view kNoFinalReads = "no-final-reads";

// An entry in TestInfo::capabilities which says that the run ends with a quiet round (docs/reference/checkers.md), and
// the name of the phase in which it does.
inline constexpr std::string_view kQuietRound = "quiet-round";

// The name of the phase in which one node after another is cut off (durability/tour.h), and of the field that marks its
// writes. The phases "heal" and "final-reads" follow it once more.
inline constexpr std::string_view kTour = "tour";

// A field of the writes that aged the store before the run. They come first, and all have the time 0.
inline constexpr std::string_view kAgeing = "ageing";
inline bool is_of_ageing(const Event& event) { return event.time == Nanos(0) && event.fields[kAgeing].boolean(); }

// True for the invocations that a schedule lists. The harness adds those of ageing, final reads, the tour and the quiet
// round itself.
inline bool is_of_main_phase(const Event& invocation) {
  const Value& fields = invocation.fields;
  return !fields["final"].boolean() && !fields["quiet"].boolean() && !fields[kTour].boolean() &&
         !is_of_ageing(invocation);
}

// The first record of a history: the settings under which the history was recorded.
struct TestInfo {
  int version = 1;
  std::string workload;  // the kind of data, which selects the checkers: cart, counter, lock …
  std::string drawn_by;  // the workload that the user chose; set only if it differs from `workload`
  std::vector<std::string> nemesis;
  // The effects that this run's faults can have (common/effects.h). If this list is empty, the effects are derived from
  // the names of the nemeses.
  std::vector<std::string> effects;
  std::string system = "dynamo";
  uint64_t seed = 0;
  std::vector<std::string> nodes;
  int replicas = 3;
  int read_quorum = 2;
  int write_quorum = 2;
  std::string mode = "sloppy";            // "sloppy", "strict" or "lin"
  std::string merge = "observed-remove";  // "observed-remove", "union" or "last-write-wins"
  bool segregated_carts = false;          // whether each item of a cart was stored under its own key
  bool client_driven = false;    // clients sent each operation to a replica of its key, instead of to a fixed node
  std::string storage = "lmdb";  // "lmdb", "memory", "redis" or "redis-everysec"
  std::string isolation;  // the promised isolation level, such as "snapshot-isolation"; empty without transactions
  bool hints = true;
  bool anti_entropy = true;
  std::string
      // Empty, or "non-expanding": each request goes to only R or W of the key's replicas, chosen at random.
      experiment;
  std::vector<std::string>
      capabilities;  // what the store supports, such as dump, siblings, contexts (docs/reference/files.md)
  std::string bug;   // the name of the bug that was deliberately enabled, or empty
  std::optional<double> require_availability;
  Nanos convergence_limit = std::chrono::seconds(30);
  std::vector<Promise> promises;
  // What the store declares. If this is set, checkers ignore N, R, W, mode, merge and storage. It is not set for the
  // built-in Dynamo and in older histories, whose guarantees follow from those settings.
  std::optional<Guarantees> guarantees = {};
  bool needs_faults = false;                       // the run is unknown unless one of its faults had an effect
  std::vector<std::string> nemeses_left_out = {};  // those that `all` could not use, each as "NAME (why)"
  std::vector<std::string> backends = {};          // further nodes, which serve no clients and are no replicas

  bool has(std::string_view capability) const;
};

struct Phase {
  Nanos time{0};
  std::string name;  // main, heal, final-reads, power-cycle, quiet-round or end
};

struct Poll {
  Nanos time{0};
  int64_t differing = 0;
  std::vector<std::string> keys;  // the keys whose replicas differed, at most 1,000 of them
};

// The versions of a key that are not superseded. Copies of this object share one list, which saves memory because dumps
// repeat the same versions. Two objects that share a list compare equal without comparing the elements.
class Versions {
 public:
  Versions() = default;
  Versions(List versions) : versions_(std::make_shared<const List>(std::move(versions))) {}
  Versions(std::initializer_list<Value> versions) : Versions(List(versions)) {}

  const List& list() const {
    static const List none;
    return versions_ == nullptr ? none : *versions_;
  }
  auto begin() const { return list().begin(); }
  auto end() const { return list().end(); }
  bool empty() const { return list().empty(); }
  size_t size() const { return list().size(); }
  const Value& operator[](size_t place) const { return list()[place]; }
  friend bool operator==(const Versions& a, const Versions& b) {
    return a.versions_ == b.versions_ || a.list() == b.list();
  }

 private:
  std::shared_ptr<const List> versions_;
};

// One replica's copy of one key. Checkers compare `versions` for exact equality, and do not interpret `context`.
struct Record {
  std::string key;
  Versions versions;
  std::string context;
  std::string home;  // for hinted handoff only: the node that this record is meant for
};

struct Dump {
  Nanos time{0};
  std::string node;
  std::string stage;  // when the dump was taken: before-reads, after-reads or after-power-cycle
  std::vector<Record> records;
  std::vector<Record> hints;
  std::string error;     // why the node could not be dumped, or empty
  int64_t unsynced = 0;  // the number of writes missing from this dump because they were not on disk yet
  int64_t strays = 0;    // the number of records in this dump that are being moved to the nodes that own them
  // The harness polls the replicas before it takes a dump. For each such poll, this is the count of keys on which this
  // node was out of date. A key is out of date if both of these hold:
  // - The replicas disagreed on the key at that poll.
  // - This node's copy at that poll differs from what most replicas hold at the time of the dump.
  std::vector<int64_t> behind = {};
};

struct NodeExit {
  Nanos time{0};
  std::string node;
  int code = 0;
  int signal = 0;
  bool expected = false;       // whether the harness itself killed the node
  std::string report;          // the sanitizer report or failed assertion in the node's log, if any
  std::string message = {};    // in one line: what it printed last, and the function in which it failed
  bool runtime_error = false;  // its language's runtime has reported a null pointer, or a similar bug
  std::string error = {};      // the function that failed or the error, if `message` is only a banner or a later line

  // A `report` with this prefix means that the node broke a rule of the simulator, not that the node exited.
  static constexpr const char* kBrokenRule = "A rule is broken: ";
  static NodeExit broken_rule(std::string node, const std::string& words) {
    return {Nanos(0), std::move(node), 0, 0, true, kBrokenRule + words};
  }
};

// One of the harness's own timers fired late, because the machine was busy.
struct Stall {
  static constexpr Nanos kMinLateness = std::chrono::milliseconds(100);  // shorter delays are not recorded

  Nanos due{0};
  Nanos lateness{0};
};

struct History {
  TestInfo test;
  std::vector<Event> events;  // in order of index
  std::vector<Phase> phases;
  std::vector<Poll> polls;
  std::vector<Dump> dumps;
  std::vector<NodeExit> exits;
  Nanos lateness{0};          // the longest time by which one of the harness's own timers fired late
  std::string withheld = {};  // what the simulated world denied a node under load: "n1 asked for IPv6"
  // The original form of keys that are not strings (5, :x), indexed by the text in Event::key.
  std::map<std::string, Value> keys;
  std::vector<std::string> notes;  // warnings of the file reader, as sentences; they do not prevent checking
  std::vector<Stall> stalls = {};  // when timers were noticeably late; older histories do not say

  std::optional<Nanos> phase_time(std::string_view name) const;  // when the latest phase of this name began
  std::vector<Nanos> final_read_rounds() const;                  // when each round of final reads began
  // The lateness of the worst stall that can have had an effect between these times.
  Nanos lateness_during(Nanos from, Nanos until) const;
  Nanos lateness_at_end() const;  // the same from the end of the load on, while the store recovers and settles
  // The last dump of this node in this stage, or null.
  const Dump* dump(std::string_view node, std::string_view stage) const;
};

}  // namespace checkers
