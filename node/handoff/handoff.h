// Hinted handoff (Dynamo §4.6): delivers the writes that this node keeps for unreachable homes, once they are back. A
// hint is a delta, so delivering it twice or late does no harm. It is dropped only after its home has it on disk, and
// only if no write was merged into it meanwhile.
//
// After a membership change, hints for former homes are readdressed to the current homes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/replica/replica.h"

namespace node {

class Handoff {
 public:
  explicit Handoff(Replica& replica) : replica_(replica) {}

  // Forgets all deliveries in flight. A home that leaves in the new epoch may have accepted a hint after the new owners
  // fetched that home's data, so an acknowledgement from that home must not count.
  void begin_epoch();
  // Offers hints to the homes that are up. Called every handoff_interval, and when a home comes back.
  void deliver(Turn& turn);
  // Once per epoch, turns each hint for a former or leaving home into hints for all remaining homes. The work must wait
  // until all writes of the previous epoch are on disk, so the function is called again every handoff_interval.
  void readdress(Turn& turn);
  // Handles a home's acknowledgement. Returns false if `id` does not belong to a hint delivery.
  bool delivered(Turn& turn, const RequestId& id);
  size_t under_way() const { return flights_.size(); }

 private:
  struct Flight {
    std::string hint_key;
    uint64_t digest = 0;
    Instant sent{0};
  };
  void deliver_to(Turn& turn, NodeIndex home);
  bool offer(Turn& turn, const Tree::Item& hint, NodeIndex to);
  void readdress_hint(Turn& turn, const std::string& hint_key);
  std::vector<NodeIndex> remaining_homes(Slot slot) const;  // the slot's homes that remain members
  NodeIndex receiver(NodeIndex home, Instant now) const;

  Replica& replica_;
  std::map<uint64_t, Flight> flights_;       // the hint deliveries in flight, keyed by request number
  std::map<std::string, uint64_t> by_hint_;  // the request number of each hint in flight, keyed by the hint's key
  // The journal's newest number when the epoch began; nullopt once the hints have been readdressed.
  std::optional<uint64_t> last_of_before_;
};

}  // namespace node
