// A schedule of faults while it is drawn. Nemeses add to it one after the other: first those that lose disks, then
// those that kill, then all others. Each keeps out of the way of what is there already.
#pragma once

#include <string_view>
#include <vector>

#include "nemesis/track.h"

namespace nemesis {

class Draft {
 public:
  explicit Draft(const Settings& of) : settings(of) {}

  const Settings& settings;

  // `start` on the nodes of each strike when it begins, `end` when it ends. `victims`: how many nodes, where none
  // is named.
  void add(const std::vector<Strike>& strikes, FaultEvent::Action start, FaultEvent::Action end, int victims = 0);
  void add(FaultEvent fault) { faults_.push_back(std::move(fault)); }
  // Nemeses that draw later treat the span like the repair of a disk, and do not strike in it.
  void reserve(Span span) { reserved_.push_back(span); }
  const std::vector<FaultEvent>& faults() const { return faults_; }

  // Who is down when: killed, or without a disk.
  const std::vector<Strike>& deaths() const { return deaths_; }
  // Those, and who is paused.
  const std::vector<Strike>& absences() const { return absences_; }

  // A kill loses the disk too, as nodes keep everything in memory.
  bool kills_lose_disks() const { return settings.max_lost_disks > 0; }
  // Time that a lost disk's contents get to come back, free of any fault.
  Millis repair_time() const;
  // Disks that may be lost at once: W-1, so that every acknowledged write is on one more; and where members come and
  // go, less than half of those that may be left, so that a majority knows what was agreed on.
  size_t most_lost_disks() const;
  // The nodes whose disks may be lost. Where members come and go they are the same few all through the run: those of a
  // majority must keep what was agreed on, and how soon a wiped disk has its vote back depends on what else goes on.
  Nodes may_lose_disks() const;

  // ---- When not to strike: spans in order of time.
  std::vector<Span> repairs() const;  // disks that were lost are being repaired
  // No kill may strike from the loss of a disk to its repair; and if kills lose disks themselves, so long before.
  std::vector<Span> no_kills() const;
  // `spans`, and, with so much time before each, the deaths of all nodes at once: nobody is left to strike then.
  std::vector<Span> and_nobody_left(std::vector<Span> spans, Millis before = Millis(0)) const;

 private:
  std::vector<Span> and_reserved(std::vector<Span> spans) const;

  std::vector<FaultEvent> faults_;
  std::vector<Strike> deaths_;
  std::vector<Strike> losses_;  // of disks, in order of time
  std::vector<Strike> absences_;
  std::vector<Span> reserved_;
};

}  // namespace nemesis
