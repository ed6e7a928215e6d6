// A schedule of faults under construction. Nemeses add their faults in turn: first the nemeses that lose disks, then
// those that kill, then all others. Each nemesis avoids conflicts with the faults that were added before.
#pragma once

#include <string_view>
#include <vector>

#include "nemesis/track.h"

namespace nemesis {

class Draft {
 public:
  explicit Draft(const Settings& of) : settings(of) {}

  const Settings& settings;

  // For each strike, adds the action `start` at the beginning of the strike and the action `end` at the end of the
  // strike, both on the strike's nodes. `victims` is the number of nodes for actions that name no nodes.
  void add(const std::vector<Strike>& strikes, FaultEvent::Action start, FaultEvent::Action end, int victims = 0);
  void add(FaultEvent fault) { faults_.push_back(std::move(fault)); }
  // Keeps other faults out of `span`. Nemeses that draw later avoid the span, as they avoid the repair of a disk.
  void reserve(Span span) { reserved_.push_back(span); }
  const std::vector<FaultEvent>& faults() const { return faults_; }

  // The periods in which nodes are down because they were killed or lost their disk, each with its nodes.
  const std::vector<Strike>& deaths() const { return deaths_; }
  // The periods in which nodes are down or paused, each with its nodes.
  const std::vector<Strike>& absences() const { return absences_; }

  // True if nodes store in memory, so that a kill also loses their data.
  bool kills_lose_disks() const { return settings.max_lost_disks > 0; }
  // The fault-free time in which a lost disk is refilled.
  Millis repair_time() const;
  // How many disks may be lost at once. The number is at most W-1, so that every acknowledged write survives on one
  // disk. If members come and go, the number is also less than half of the smallest membership, so that a majority
  // remembers the agreed routing table.
  size_t most_lost_disks() const;
  // The nodes whose disks may be lost. If members come and go, these are the same few nodes for the whole run: a
  // majority must keep the agreed routing table, and a wiped node may need any length of time to regain its vote.
  Nodes may_lose_disks() const;

  // ---- Times at which faults must not strike, sorted by their start
  std::vector<Span> repairs() const;  // the spans in which lost disks are being refilled
  // The spans in which no kill may strike: from the loss of a disk to the end of its repair. If kills lose data
  // themselves, each span also covers one repair time before the loss.
  std::vector<Span> no_kills() const;
  // Returns `spans`, plus the spans in which all nodes are dead and none is left to strike. Each added span is extended
  // at its start by `before`.
  std::vector<Span> and_nobody_left(std::vector<Span> spans, Millis before = Millis(0)) const;

 private:
  std::vector<Span> and_reserved(std::vector<Span> spans) const;

  std::vector<FaultEvent> faults_;
  std::vector<Strike> deaths_;
  std::vector<Strike> losses_;  // lost disks, sorted by time
  std::vector<Strike> absences_;
  std::vector<Span> reserved_;
};

}  // namespace nemesis
