// The SNAPSHOT command: exports the records of this node's slots as RESTORE requests. `redis-cli --pipe < FILE` loads a
// file of them into this cluster or any other.
//
// This node alone may lack acknowledged writes and deletions. So before the first page it fetches what it lacks
// (antientropy/fetcher.h): first the hints of all members, because fallbacks alone may hold a sloppy write, and then
// the records of the other homes. In this order, a hint that is handed off meanwhile is found at its home. It asks all
// that are up, and fails unless enough answer to have every write. The snapshot's time is when that began, so RESTORE
// can rely on it to decide whether deleted keys could come back.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "node/antientropy/fetcher.h"
#include "node/reconfiguration/introductions.h"
#include "node/replica/replica.h"

namespace node {

class Snapshots {
 public:
  Snapshots(Replica& replica, const Introductions& introductions)
      : fetcher(replica, Cause::Kind::kSync), replica_(replica), introductions_(introductions) {}

  // Executes SNAPSHOT first-slot last-slot cursor, and passes the encoded reply to `answer`, now or later. With
  // `own_copy`, the snapshot is whatever this node holds, and has no time.
  using Answer = std::function<void(Turn& turn, std::string resp)>;
  void command(Turn& turn, const Words& words, bool own_copy, Answer answer);
  void settle(Turn& turn) {  // called after every step
    if (!waiting_.empty()) advance(turn);
  }

  Fetcher fetcher;

 private:
  struct Waiting {
    Slot first = 0;
    Slot last = 0;
    uint64_t asked_ms = 0;
    Answer answer;
  };
  void advance(Turn& turn);
  void begin_with_hints(Instant now);
  void go_on_with_records(Instant now, const Waiting& request);
  bool is_fetching(Turn& turn, const Waiting& request);
  void renew_patience(Instant now);
  std::set<NodeIndex> silent_members() const;
  bool has_fetched_enough(const Waiting& request) const;

  Replica& replica_;
  const Introductions& introductions_;
  std::deque<Waiting> waiting_;  // the requests for a first page. The fetcher works for the first of them
  uint64_t epoch_ = 0;           // in which it began; 0: it has not begun
  // The members that did not give their hints; nullopt while hints are being fetched.
  std::optional<std::set<NodeIndex>> hints_missing_;
  uint64_t newest_question_ = 0;
  Instant gives_up_at_{0};  // unless the fetcher advances
};

}  // namespace node
