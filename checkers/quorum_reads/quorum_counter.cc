// Checks the quorum reads of counters. A read with a strict (not sloppy) quorum must include every increment that was
// acknowledged before the read began.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "checkers/counter/counter_history.h"
#include "checkers/counter/counter_interval.h"
#include "checkers/counter/traceable.h"
#include "checkers/quorum_reads/quorum_reads.h"

namespace checkers {
namespace {

// The acknowledged increments of one sign (all positive or all negative), ordered by when they returned.
class Acknowledged {
 public:
  void add(const Operation& operation) { adds_.push_back(&operation); }
  void finish() {
    std::sort(adds_.begin(), adds_.end(),
              [](const Operation* a, const Operation* b) { return a->returned < b->returned; });
    int64_t sum = 0;
    for (const Operation* add : adds_) sums_.push_back(sum += add->argument().integer());
  }
  size_t count_before(int64_t when) const {
    const auto next = std::lower_bound(adds_.begin(), adds_.end(), when,
                                       [](const Operation* add, int64_t w) { return add->returned < w; });
    return static_cast<size_t>(next - adds_.begin());
  }
  int64_t sum_before(int64_t when) const {
    const size_t count = count_before(when);
    return count == 0 ? 0 : sums_[count - 1];
  }
  // Returns the position of the first add that takes the running sum above `sum` (below `sum`, if `up` is false).
  // Searches only the first `count` adds, and returns `count` if it finds none.
  size_t first_beyond(int64_t sum, bool up, size_t count) const {
    for (size_t i = 0; i < count; ++i) {
      if (up ? sums_[i] > sum : sums_[i] < sum) return i;
    }
    return count;
  }
  const std::vector<const Operation*>& adds() const { return adds_; }

 private:
  std::vector<const Operation*> adds_;
  std::vector<int64_t> sums_;
};

class CounterReads {
 public:
  CounterReads(const CheckerInput& input, const CounterHistory& counter, QuorumTally& tally)
      : input_(input), counter_(counter), tally_(tally) {
    for (const Operation* add : counter.adds()) {
      if (!add->ok()) continue;
      overlapping_.add(*add);
      (add->argument().integer() > 0 ? ups_ : downs_).add(*add);
    }
    ups_.finish();
    downs_.finish();
  }

  void judge() {
    for (const Operation* read : counter_.reads()) judge(*read);
  }

 private:
  void judge(const Operation& read);
  void judge_traced(const Operation& read);
  bool must_see(const Operation& read, const Operation& add) const {
    return tally_.overlap(read, add) || (!read.final() && !tally_.lag.behind(add, read));
  }
  int64_t required(const Operation& read, const Acknowledged& adds);
  const Operation* note_staleness(const Operation& read, const Acknowledged& adds, int64_t seen);

  const CheckerInput& input_;
  const CounterHistory& counter_;
  Corrections corrections_{counter_};
  QuorumTally& tally_;
  OverlappingWrites overlapping_{tally_.overlap};
  Acknowledged ups_, downs_;
  const std::optional<TraceableCounter> traceable_ =
      input_.history.test.workload.empty() ? std::nullopt : TraceableCounter::of(counter_);
};

// The sum of the adds that this read must reflect.
int64_t CounterReads::required(const Operation& read, const Acknowledged& adds) {
  int64_t sum = 0;
  const size_t count = adds.count_before(read.invoked);
  for (size_t i = 0; i < count; ++i) {
    const Operation& add = *adds.adds()[i];
    if (!must_see(read, add)) continue;
    if (input_.lost_disks.excuse(add, read.end())) {
      ++tally_.excused;
    } else {
      sum += add.argument().integer();
    }
  }
  return sum;
}

// Records the read as stale if it missed any of `adds`. `seen` is the most that these adds can have contributed to the
// value read.
// Example: +1, +2 and +4 returned, in that order, before the read began. A `seen` of 2 covers +1 but not +1 and +2
// together, so +2 and +4 count as missed. Returns the first that was missed, or null.
const Operation* CounterReads::note_staleness(const Operation& read, const Acknowledged& adds, int64_t seen) {
  const size_t count = adds.count_before(read.invoked);
  const size_t first = adds.first_beyond(seen, &adds == &ups_, count);
  if (first == count) return nullptr;
  tally_.note_stale(read, static_cast<int64_t>(count - first), read.start() - adds.adds()[first]->end());
  return adds.adds()[first];
}

// The sum shows exactly which updates the read has missed.
void CounterReads::judge_traced(const Operation& read) {
  const std::optional<std::vector<Applied>> all = traceable_->decode(read.result().integer());
  if (!all) return;  // the checker `counter` reports that
  Missed missed;
  for (const auto& [add, times] : *all) {
    if (times > 0 || !add->ok() || add->returned > read.invoked) continue;
    const bool is_excused = must_see(read, *add) && input_.lost_disks.excuse(*add, read.end());
    tally_.excused += is_excused;
    missed.add(*add, must_see(read, *add) && !is_excused);
  }
  if (missed.versions == 0) return;
  tally_.note_stale(read, missed);
  if (missed.must_show == nullptr) {
    const std::optional<Cause> cause = read.final() ? std::nullopt : tally_.lag.behind(*missed.oldest, read);
    if (cause) tally_.exemptions.add(Anomaly::kStaleRead, *missed.oldest, read, *cause);
    return;
  }
  tally_.findings.add([&] {
    return prove(
        Anomaly::kStaleRead, {missed.must_show, &read},
        Text("{A} returned before {B} began.\n{B} had to include {A}, because {}.\nEach update of this counter "
             "is another power of 4, so the value shows which were applied.\nYet {} lacks {A}.",
             why_read_must_see(read, *missed.must_show, tally_), read.result().integer()));
  });
}

void CounterReads::judge(const Operation& read) {
  tally_.note_answered(read);
  tally_.judged += overlapping_.before(read);
  const int64_t value = read.result().integer();
  const Bounds attempted = counter_.attempted(read);
  if (value < attempted.low || value > attempted.high) return;  // not stale; the checker `counter` reports this case
  if (traceable_) return judge_traced(read);
  const bool misses_ups = value < ups_.sum_before(read.invoked) + attempted.low;
  const bool misses_downs = value > attempted.high + downs_.sum_before(read.invoked);
  if (!misses_ups && !misses_downs) return;
  const Acknowledged& adds = misses_ups ? ups_ : downs_;
  const int64_t other = misses_ups ? attempted.low : attempted.high;
  const Operation* missed = note_staleness(read, adds, value - other);

  const int64_t must = required(read, adds);
  if (misses_ups ? value >= must + other : value <= must + other) {
    const std::optional<Cause> cause =
        missed == nullptr || read.final() ? std::nullopt : tally_.lag.behind(*missed, read);
    if (cause) tally_.exemptions.add(Anomaly::kStaleRead, *missed, read, *cause);
    return;
  }
  tally_.unexplained += other != 0;
  tally_.findings.add([&] {
    const Operation* last = nullptr;
    int64_t how_many = 0;
    const size_t count_before = adds.count_before(read.invoked);
    for (size_t i = 0; i < count_before; ++i) {
      if (!must_see(read, *adds.adds()[i])) continue;
      last = adds.adds()[i];
      ++how_many;
    }
    assert(last != nullptr);
    // The sum alone cannot tell a missed update from one of the other sign that counted twice.
    const Text correction = other == 0 ? Text() : corrections_.of(read);
    return prove(other == 0 || !correction.empty() ? Anomaly::kStaleRead
                 : misses_ups                      ? Anomaly::kSumTooLow
                                                   : Anomaly::kSumTooHigh,
                 {last, &read},
                 Text("{A} returned before {B} began.\n{B} had to include {}, because {}.\n{}, so {B} had to return at "
                      "{} {}.\nYet it returned {}.{}",
                      how_many == 1 ? letter(0)
                                    : fmt::format("all {} acknowledged by then ({:+d} in total)",
                                                  count(how_many, misses_ups ? "increment" : "decrement"), must),
                      why_read_must_see(read, *last, tally_),
                      fmt::format(fmt::runtime(other == 0 ? "No update can have {0} the counter"
                                                          : "Other updates can have {0} the counter by at most {1}"),
                                  misses_ups ? "lowered" : "raised", std::abs(other)),
                      misses_ups ? "least" : "most", must + other, value, correction));
  });
}

}  // namespace

void judge_counter_reads(const CheckerInput& input, QuorumTally& tally) {
  ProgressMeter progress(input.options, "quorum-reads", input.operations.all().size());
  for (const KeyOperations& key : input.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const CounterHistory counter(key, input.promises.identified);
    CounterReads(input, counter, tally).judge();
  }
}

}  // namespace checkers
