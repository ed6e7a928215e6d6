// Code that the checker `quorum-reads` uses for all data types. A read is stale if it misses a write that was
// acknowledged before the read began. A stale read is a violation if its quorum had to overlap the quorum of the
// missed write, or if no replica can have been behind.
#pragma once

#include <vector>

#include "checkers/common/lag.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/quorum_reads/overlap.h"

namespace checkers {

// What one read missed.
struct Missed {
  int64_t versions = 0;                  // the number of acknowledged writes that the read missed
  const Operation* oldest = nullptr;     // the missed write that was acknowledged first
  const Operation* must_show = nullptr;  // the first missed write whose quorum had to overlap the read's

  void add(const Operation& write, bool judged);
};

struct QuorumTally {
  explicit QuorumTally(const CheckerInput& input) : lag(input), overlap(input) {}

  const Lag lag;
  const Overlap overlap;
  int64_t reads = 0;        // answered reads, not counting final reads
  int64_t judged = 0;       // reads that had to see an earlier write, because their quorums overlap
  int64_t stale = 0;        // all stale reads, whether or not they are violations
  int64_t excused = 0;      // missed writes that may legally be gone, because nodes lost their disks
  int64_t unexplained = 0;  // wrong sums that an update which counted twice explains as well as a missed one
  int64_t looked_at = 0;    // pairs of a read and a write that were examined one by one
  std::vector<int64_t> versions_behind, nanos_behind;  // one entry per stale read
  struct Share {
    int64_t reads = 0;
    int64_t stale = 0;
  };
  // Counts of reads and of stale reads for each second of the first 24 hours. A read counts in the second in which it
  // began.
  std::vector<Share> seconds;
  Findings findings;
  Exemptions exemptions;

  void note_answered(const Operation& read);
  // Records a stale read that missed `versions` writes. `behind` is how long before the read began the oldest of them
  // was acknowledged.
  void note_stale(const Operation& read, int64_t versions, Nanos behind);
  void note_stale(const Operation& read, const Missed& missed);

 private:
  Share& second_of(const Operation& read);
  // The counts for all reads after the first 24 hours, taken together. An imported history can appear to last that long
  // if its timestamps use another unit.
  Share later_;
};

// Returns why the read had to see the write, such as `both used strict quorums and R+W = 2+2 exceeds N = 3`.
std::string why_read_must_see(const Operation& read, const Operation& write, const QuorumTally& tally);

void judge_register_reads(const CheckerInput& input, QuorumTally& tally);
void judge_counter_reads(const CheckerInput& input, QuorumTally& tally);
void judge_cart_reads(const CheckerInput& input, QuorumTally& tally);

}  // namespace checkers
