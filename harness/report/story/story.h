// What happened to one key, or to one item of it: who wrote it, which nodes took it and from whom, who kept it for
// whom, what the faults took away. Told from the history, and from what the nodes wrote down of themselves.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/operations.h"
#include "checkers/verdict.h"
#include "harness/report/fault_bands.h"
#include "harness/report/story/replica_life.h"

namespace harness {

// What a story is about.
struct Subject {
  std::string key;
  std::string item = {};             // of a cart or set: only what concerns it
  std::vector<int64_t> events = {};  // only operations that these belong to; empty: all writes, and the final reads
  std::string found = {};            // what a checker found: "lost addition"
  bool of_replicas = false;          // … when it compared them, before anything read
  std::vector<checkers::Dependency> cycle = {};
};

struct Moment {
  enum class Kind {
    kAsked,     // a client sends something to `node` …
    kAnswered,  // … and hears how it went: well,
    kFailed,    //     not at all,
    kOpen,      //     or nothing certain
    kTaken,     // `node` has it now
    kKept,      // `node` keeps it for `home`
    kDropped,   // `node` no longer has it, as it should be
    kLost,      // `node` no longer has it
    kFault,     // something goes wrong, or is mended
    kFound,     // what the checker found
    kBefore,    // the transaction of `peer` must come before that of `node`
  };
  checkers::Nanos time{0};
  Kind kind = Kind::kAsked;
  std::string node = {};  // where it happens; empty: at no node in particular
  std::string peer = {};  // from where it came there
  std::string text;
  int64_t event = -1;    // index of the history's record, if it is one
  int about = -1;        // of what nodes did: which of the story's writes it is about, from 0
  bool of_hint = false;  // it is about what `node` keeps for another one
};
std::string_view to_string(Moment::Kind kind);

struct Story {
  std::string title;  // "2 x apples in cart:2"
  // Where it happens. Where the history names no nodes: the processes of the clients, by their numbers.
  std::vector<std::string> nodes;
  bool among_clients = false;
  bool timed = true;  // false: the history has no times, only an order
  std::vector<FaultBand> bands;
  std::vector<Homes> homes;
  std::vector<Moment> moments;           // in order
  std::vector<std::string> conclusions;  // where it was in the end, and what became of it
};

// More moments than that are too many to read: those in the middle are left out, and the story says so.
inline constexpr size_t kMostMoments = 200;

// A history, and what all stories of it have in common.
struct Background {
  explicit Background(const checkers::History& history);
  const checkers::History& history;
  const checkers::Operations operations;
  const std::vector<std::string> nodes;
  const std::vector<FaultBand> bands;
};

// Under which keys the store has it: a segregated cart has one for each item.
std::set<std::string> stored_keys(const Background& background, const std::string& key);

// `lives`: of stored_keys(); null where the nodes wrote nothing down; then there is only what clients saw.
Story tell(const Background& background, const Subject& subject, const Lives* lives);

checkers::Value to_value(const Story& story);
// When: "1.304 s", or where there are no times "event 12".
std::string when(const Story& story, const Moment& moment);

}  // namespace harness
