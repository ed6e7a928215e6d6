// Hinted handoff (Dynamo §4.6): delivers the writes that this node keeps for unreachable homes, once they are back. A
// hint is a delta, so delivering it twice or late does no harm. It is dropped only after its home has it on disk, and
// only if no write was merged into it meanwhile. After a membership change, hints for former homes are readdressed.
//
// All other records that this node pushes in the background go the same way: misplaced records become hints
// (misplaced.h), and anti-entropy queues its repairs here. Each peer has one batch in flight (replica/window.h).
//
// A timeout cannot tell a lost batch from a slow one, so it sends only a probe: an empty write, which travels behind
// the batch. Hints that are still unacknowledged when the probe is answered were lost, and are sent again.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "node/replica/replica.h"
#include "node/replica/window.h"

namespace node {

class Handoff {
 public:
  explicit Handoff(Replica& replica) : replica_(replica) {}

  // Forgets the batches in flight, so that their hints are kept. Their receiver may be leaving in the new epoch, and
  // may have handed its data over before they arrive.
  void begin_epoch();
  void tick(Turn& turn);  // every handoff_interval, and when a home comes back
  // Handles an acknowledgement. Returns false if `id` does not belong to a batch.
  bool on_written(Turn& turn, const RequestId& id);
  size_t under_way() const { return flights_.size(); }

  // For anti-entropy. After flush(), the peer is busy until it has received the queued records and all earlier
  // messages.
  void queue(NodeIndex to, std::string_view storage_key) { peers_[to].queued.emplace_back(storage_key); }
  void flush(Turn& turn, NodeIndex to) { send_batch(turn, to, true); }
  bool is_busy(NodeIndex peer) { return peers_[peer].last > 0 || !peers_[peer].queued.empty(); }

 private:
  struct Peer {
    Window window = {};
    std::deque<std::string> queued = {};  // the storage keys of the records that anti-entropy wants to send
    uint64_t last = 0;                    // the number of the last write of the batch in flight; 0: there is none
    RequestId probe = {};                 // the same for all probes of a batch
    Instant probe_due{0};
    bool is_full = false;
  };
  struct Flight {
    NodeIndex home = Directory::kNobody;
    std::string hint_key = {};  // empty for a probe
    uint64_t digest = 0;
  };
  void send_batch(Turn& turn, NodeIndex to, bool even_if_empty = false);
  void send_hint(Turn& turn, NodeIndex to, const Tree::Item& hint);
  void send_probe(Turn& turn, NodeIndex to);
  void readdress(Turn& turn);

  Replica& replica_;
  std::map<NodeIndex, Peer> peers_;
  std::map<uint64_t, Flight> flights_;  // by the number of the request
  // The journal number of the last write under the previous routing table. readdress() acts once that is on disk.
  std::optional<uint64_t> last_of_before_;
};

}  // namespace node
