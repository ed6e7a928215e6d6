// Copies whole slots from other nodes, page by page: for reconfiguration/transfer.h, and before a snapshot
// (commands/snapshot.h). Each source has one page in flight (replica/window.h).
//
//   A → B  FETCH     the next slots, each with the digest of A's own copy, and a limit in bytes
//   B → A  FETCHED   the records of the slots that differ, and where to resume
//
// Each record crosses the network once, although several nodes are asked for it. Only one source at a time may send
// records. The others get a limit of 0, so they skip the slots that are equal, and then wait for their turn. By then A
// has most of what they hold.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/replica/replica.h"
#include "node/replica/window.h"

namespace node {

// Answers a FETCH. The page says whether this node is itself recovering.
Fetched page_for(const Replica& replica, NodeIndex asker, const Fetch& fetch);

class Fetcher {
 public:
  struct Source {
    std::vector<Slot> slots;  // what to fetch, in ascending order
    size_t fetched = 0;       // how many of those are on this node's disk
    bool complete = true;     // no page came from a node that was recovering
    std::string next = {};    // the storage key at which the next slot resumes; empty: at its start
    uint64_t question = 0;    // the number of the request for the next page; 0: none was sent
    Instant asked{0};         // when that request was last sent
    bool storing = false;     // its answer is on the way to the disk
    size_t slots_at_once = SIZE_MAX;
    bool hints = false;  // fetch its hints in place of its records. They all count as one slot
    Window window = {};

    bool finished() const { return fetched == slots.size(); }
    bool has_more() const { return !finished() || !complete; }
  };

  // `cause` goes into the change log. Pages of recovering nodes count only while this node recovers too.
  Fetcher(Replica& replica, Cause::Kind cause) : replica_(replica), cause_(cause) {}

  // Sends the requests that are due, and repeats the unanswered ones. Must be called every few milliseconds.
  void pump(Turn& turn);
  void on_fetched(Turn& turn, NodeIndex from, const Fetched& page);
  void on_kept(Turn& turn, const PageKept& page);
  // Whether a source that is up has more to send. A stalled one does not count: it cannot store a new routing table,
  // and answers only in the asker's epoch.
  bool is_busy(Instant now) const;

  std::map<NodeIndex, Source> sources;

 private:
  void ask(Turn& turn, NodeIndex node, Source& source);

  Replica& replica_;
  const Cause::Kind cause_;
  NodeIndex sender_ = Directory::kNobody;  // the source whose turn it is
  Instant not_before_{0};                  // the earliest time for the next request, by the rate limit
};

}  // namespace node
