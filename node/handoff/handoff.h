// Hinted handoff (Dynamo §4.6): what this node keeps for homes that could not be reached goes to them when they are
// back. A hint is a whole delta, so delivering it twice or late does no harm; it is dropped only after its home has it
// on disk, and only if nothing was added to it meanwhile.
//
// When members come and go, hints for homes of before are addressed to those of now.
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

  // What was sent under the table before does not count: a home that leaves under the new one may have taken the hint
  // in after the new owners had asked it for its data, and forgets it.
  void begin_epoch();
  // Offers hints to the homes that are up. Called every handoff_interval, and when a home comes back.
  void deliver(Turn& turn);
  // Once an epoch: a hint whose home is no longer one, or goes, becomes one for each home that stays. Called every
  // handoff_interval: what was on its way to the disk when the epoch began must be there first.
  void readdress(Turn& turn);
  // A home has it on disk. True if the acknowledgement was for a hint of ours.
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
  void give_to_heirs(Turn& turn, const std::string& hint_key);
  std::vector<NodeIndex> heirs(Slot slot) const;  // homes that stay
  NodeIndex receiver(NodeIndex home, Instant now) const;

  Replica& replica_;
  std::map<uint64_t, Flight> flights_;       // by request number
  std::map<std::string, uint64_t> by_hint_;  // hint key → request number
  // The newest state that was on its way to the disk when the epoch began. Nothing: hints have been readdressed.
  std::optional<uint64_t> last_of_before_;
};

}  // namespace node
