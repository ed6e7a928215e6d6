// Executes clients' requests. The coordinator sends a read or write to the key's replicas, waits for R answers or W
// acknowledgements, replies, and then deals with late replicas by hints and read repair. If the R answers of a read
// differ, those replicas are repaired before the reply, so that the next read sees at least as much.
//
// Any node coordinates reads. A write is coordinated by a home of its key, because the write builds on the key's
// version history. Other nodes forward it to a home that is up. In sloppy mode they coordinate it themselves if no home
// is up.
//
// MODE lin uses the same states to run the ABD algorithm (Attiya, Bar-Noy, Dolev 1995): a write first reads the tags of
// a majority, and a read never replies before its repair has succeeded. Only homes take part, without hints.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/coordinator/request.h"
#include "node/coordinator/requests.h"
#include "node/replica/operations.h"
#include "node/testing/hooks.h"

namespace node {

class Coordinator {
 public:
  explicit Coordinator(Replica& replica) : hooks(*this, replica.options()), replica_(replica) {}

  void begin(Turn& turn, const Asker& asker, Command&& command, const Words& words, const Quorum& quorum,
             Duration timeout);

  void on_read_reply(Turn& turn, NodeIndex from, const RequestId& id, std::string record);
  void on_written(Turn& turn, NodeIndex from, uint64_t n);  // `from` has stored its copy of the write
  void on_forward_reply(Turn& turn, const RequestId& id, std::string resp);
  void on_local_copy(Turn& turn, const LocalCopy& copy);
  void on_hint_timeout(Turn& turn, uint64_t request);  // hint_timeout has passed since the replicas were contacted
  void on_deadline(Turn& turn, uint64_t request);
  // Called when the link to `peer` breaks, which may lose the writes that were forwarded to `peer`. Each such write
  // goes to another home, or fails with -TIMEOUT.
  void on_link_broken(Turn& turn, NodeIndex peer);
  void on_disk_failure(Turn& turn, const std::string& reason);
  // Continues all open requests under a new routing table.
  void begin_epoch(Turn& turn);
  // Lets the open reads react to peers that have come up or gone down. Called at every heartbeat. Also asks the node
  // `again` once more, because it may have missed the question, or may only now answer it.
  void continue_reads(Turn& turn, NodeIndex again = Ring::kNobody);
  // Saves the highest dot and the counter totals that this node has written to `record` since it started. Called for
  // records that this node does not store. Otherwise its next write of the key could reuse a dot or lower a total.
  void remember(const std::string& key, const Record& record);

  // Whether this node coordinates writes to the slot itself instead of forwarding them. Does not apply to MODE lin.
  bool coordinates(Slot slot) const;
  size_t open_requests() const { return requests_.size(); }
  // Whether one more request fits within max_open_requests. `waiting` is the number of requests queued outside the
  // coordinator, which count towards the limit too. To make room, this function may end requests that have been
  // answered and only wait for slow replicas.
  bool has_room(Turn& turn, size_t waiting);
  static void answer(Turn& turn, Replica& replica, const Asker& asker, std::string resp, size_t moved = 0);

  CoordinatorHooks hooks;

 private:
  friend class CoordinatorHooks;
  using State = Request::State;

  // Milliseconds until the request's deadline, to send along to replicas.
  static uint64_t left(const Turn& turn, const Request& request);
  void begin_read(Turn& turn, Request& request);
  std::vector<NodeIndex> add_targets(Request& request, Instant now) const;
  void ask(Turn& turn, Request& request, std::vector<NodeIndex> nodes);
  void take_answer(Turn& turn, Request& request, NodeIndex node, std::string record);
  bool has_read_quorum(Request& request, Instant now) const;
  void use_answers(Turn& turn, Request& request);
  void prepare_reply(Turn& turn, Request& request);
  bool needs_repair(const Request& request) const;
  void repair(Turn& turn, Request& request);
  void advance_read(Turn& turn, Request& request);

  void begin_write(Turn& turn, Request& request, const Words& words);
  bool has_one_home(const Request& request) const;
  bool may_coordinate(const Request& request, NodeIndex node) const;
  // The home that should coordinate a write of this node's client: this node, another one, or kNobody.
  NodeIndex best_coordinator(const Request& request, Instant now) const;
  void forward(Turn& turn, Request& request, NodeIndex home, const Words& words);
  void forward_again(Turn& turn, uint64_t n);
  // Computes a write's delta and stores the local copy. If the write began with a quorum read, `seen` is the merged
  // result of that read.
  void apply(Turn& turn, Request& request, const Record* seen);
  Coordinating coordinating(Turn& turn, const std::string& key, const Record& local) const;
  bool coordinator_changed(const Request& request) const;
  void give_up(Turn& turn, Request& request);
  // Gives the request a new id, so that answers to the old id are ignored.
  Request& renumber(const Turn& turn, uint64_t n);
  void read_again(Turn& turn, uint64_t n);
  void replicate_again(Turn& turn, Request& request);
  void watch_deadline(const Turn& turn, const Request& request);
  void end_soon(const Turn& turn, Request& request);
  void stop_waiting(Turn& turn, uint64_t n);  // ends the request with what it has achieved so far
  void start_hint_timeout(Turn& turn, Request& request);
  // note_own_copy() records that this node is storing a copy of the write. That copy counts towards W once journal
  // write `number` is on disk.
  // hand_to() sends a copy to the node `holder`.
  // In both, `home` is the replica that the copy is meant for. Any other node stores the copy as a hint.
  void note_own_copy(Request& request, NodeIndex home, uint64_t number);
  void hand_to(Turn& turn, Request& request, NodeIndex holder, NodeIndex home);
  void replicate(Turn& turn, Request& request);
  void hint_for(Turn& turn, Request& request, NodeIndex home);
  // Returns false if the hint was refused, for example because the hint store is full.
  bool keep_own_hint(Turn& turn, Request& request, NodeIndex home);
  void maybe_acknowledge(Turn& turn, Request& request);

  size_t needed_writes(const Request& request) const;
  bool refuse_if_unavailable(Turn& turn, Request& request, size_t needed, const char* what);
  // Whether fallback nodes count towards the quorum. They do only in sloppy mode with hinted handoff enabled.
  bool fallbacks_count(const Request& request) const;
  bool keeps_hints(const Request& request) const;
  // The first fallback in the preference list that can serve the request and is not yet used by it, or kNobody.
  NodeIndex free_fallback(const Request& request, Instant now) const;
  void fail(Turn& turn, Request& request, const Error& error);
  void abort(Turn& turn, Request& request, const Error& error);  // fails, and ends the request at once
  void succeed(Turn& turn, Request& request);
  // Sends the reply, and updates the statistics.
  void finish(Turn& turn, Request& request, std::string resp);
  std::string meta_of(const Request& request) const;
  Request* find(uint64_t n) { return requests_.find(n); }
  const Placement& placement_of(const Request& request) const { return replica_.layout().at(request.key.slot()); }
  bool is_home(const Request& request, NodeIndex node) const { return placement_of(request).is_home(node); }
  void done(Request& request) { requests_.take(request.id.n); }

  Replica& replica_;
  Requests requests_;
  std::vector<NodeIndex> reached_;  // scratch space for replicate()
  std::deque<uint64_t> answered_;   // ids of requests that have their reply, oldest first; some may have been removed

  // The highest dot and the counter totals that this process has written to a key for which this node is not a replica.
  // Hints for the key hold the same information, but are deleted on delivery. Without this struct, a later write could
  // reuse a dot or lower a total.
  struct OwnPast {
    uint64_t last_n = 0;
    Tally tally;
  };
  std::map<std::string, OwnPast> own_past_;
};

}  // namespace node
