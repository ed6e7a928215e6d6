// The checker `quorum-reads`, with one part per data type. A read is stale if it misses a write that was acknowledged
// before the read began. A stale read is a violation only if its quorum had to overlap that write's.
#pragma once

#include <map>
#include <vector>

#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {

// What one read missed.
struct Missed {
  int64_t versions = 0;                  // the number of acknowledged writes that the read missed
  const Operation* oldest = nullptr;     // the missed write that was acknowledged first
  const Operation* must_show = nullptr;  // the first missed write whose quorum had to overlap the read's

  void add(const Operation& write, bool judged);
};

struct QuorumTally {
  int64_t reads = 0;      // answered reads, not counting final reads
  int64_t judged = 0;     // reads that had to overlap the quorum of an earlier acknowledged write
  int64_t stale = 0;      // all stale reads, whether or not they are violations
  int64_t excused = 0;    // missed writes that are excused because disks were lost
  int64_t looked_at = 0;  // pairs of a read and a write that were examined one by one
  std::vector<int64_t> versions_behind, nanos_behind;  // one entry per stale read
  struct Share {
    int64_t reads = 0;
    int64_t stale = 0;
  };
  std::vector<Share> seconds;  // the reads, counted by the second in which each began, for the first 24 hours
  Findings findings;

  void note_answered(const Operation& read);
  // `behind` is the time from the acknowledgement of the oldest missed write to the start of the read.
  void note_stale(const Operation& read, int64_t versions, Nanos behind);
  void note_stale(const Operation& read, const Missed& missed);

 private:
  Share& second_of(const Operation& read);
  Share later_;  // reads after the first 24 hours; imported histories may use any unit of time
};

// The acknowledged strict writes of one key. before() is true if one of these writes was acknowledged before a given
// read began, and their quorums must overlap. Only such a read counts as evidence.
class OverlappingWrites {
 public:
  void add(const Operation& write);  // `write` must be acknowledged
  bool before(const Operation& read, int replicas) const;

 private:
  std::map<int, int64_t> first_return_by_w_;
};

// Why the read had to see the write, for example `both were strict and R+W = 2+2 exceeds N = 3`.
std::string why_read_must_see(const Operation& read, const Operation& write, const Terms& terms);

void judge_register_reads(const CheckerInput& input, QuorumTally& tally);
void judge_counter_reads(const CheckerInput& input, QuorumTally& tally);
void judge_cart_reads(const CheckerInput& input, QuorumTally& tally);

}  // namespace checkers
