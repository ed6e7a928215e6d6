// The live checker for counters. It checks that each read lies in the range allowed by the acknowledged and the
// attempted adds. It keeps a few sums per key, and a copy of those sums for each open read.
//
// An increment without an id may count once per attempt, and the number of attempts is known only when the increment
// ends. So a read that returns while such an increment is open is checked only at the end of the run.
#include <unordered_map>

#include "checkers/counter/counter_blame.h"
#include "checkers/counter/counter_sums.h"
#include "checkers/explain.h"
#include "checkers/live/live.h"

namespace checkers {
namespace {

class LiveCounter : public LiveChecker {
 public:
  explicit LiveCounter(const TestInfo& test)
      : LiveChecker("counter"), replicas_(Promises(test).replicas), identified_(Promises(test).identified) {}

  void begin(const Operation& operation) override {
    Key& key = keys_[operation.key()];
    if (operation.is(Op::kAdd)) {
      key.attempted.add(operation.argument().integer());
      ++key.open_adds;
    }
    if (!operation.is(Op::kRead)) return;
    CounterSums must;
    for (const auto& [w, sums] : key.acknowledged) {
      if (!operation.strict || operation.r + w <= replicas_) continue;
      must.up += sums.up;
      must.down += sums.down;
    }
    open_[operation.invocation->process] = must;
  }

  void end(const Operation& operation) override {
    Key& key = keys_[operation.key()];
    const int64_t delta = operation.argument().integer();
    if (operation.is(Op::kAdd)) {
      --key.open_adds;
      if (!identified_ && !operation.failed()) key.attempted.add(delta * (operation.attempts() - 1));
    }
    if (operation.is(Op::kAdd) && operation.failed()) {
      key.attempted.take_back(delta);
      key.failed.add(delta);
    } else if (operation.is(Op::kAdd) && operation.ok() && operation.strict && !lost_) {
      key.acknowledged[operation.w].add(delta);
    } else if (operation.is(Op::kRead)) {
      if (operation.ok()) judge(operation, key, open_[operation.invocation->process]);
      open_.erase(operation.invocation->process);
    }
  }

  void disk_lost() override {
    lost_ = true;
    for (auto& [name, key] : keys_) key.acknowledged.clear();
    for (auto& [process, must] : open_) must = {};
  }

  size_t remembered() const override { return keys_.size() + open_.size(); }

 private:
  struct Key {
    CounterSums attempted;  // the sums of the adds that did not fail
    CounterSums failed;
    std::map<int, CounterSums> acknowledged;  // the sums of the acknowledged strict adds, per write quorum W
    int64_t open_adds = 0;
  };

  void judge(const Operation& read, const Key& key, const CounterSums& must);

  const int replicas_;
  const bool identified_;
  bool lost_ = false;
  std::unordered_map<std::string, Key> keys_;
  std::unordered_map<int64_t, CounterSums> open_;  // per process, the sums that its open read must show
};

// Returns the name of the anomaly for a value above or below the possible range. It is a specific name such as "lost
// increment" if only one cause fits, and otherwise "sum too high" or "sum too low".
Anomaly anomaly_of(bool above, const CounterSums& must, const CounterSums& attempted, const CounterSums& failed) {
  const UpdateAnomalies &more = above ? kOfIncrements : kOfDecrements, &less = above ? kOfDecrements : kOfIncrements;
  const bool may_be_repeated = (above ? attempted.up : attempted.down) != 0;
  const bool may_be_failed = (above ? failed.up : failed.down) != 0;
  const bool may_be_lost = (above ? must.down : must.up) != 0;
  if (may_be_failed || (may_be_repeated && may_be_lost)) return more.surplus;
  return may_be_repeated ? more.repeated : may_be_lost ? less.lost : Anomaly::kValueFromNowhere;
}

void LiveCounter::judge(const Operation& read, const Key& key, const CounterSums& must) {
  if (!identified_ && key.open_adds > 0) return;
  count_judged();
  const int64_t value = read.result().integer();
  const CounterInterval allowed = interval_of(must, key.attempted);
  if (allowed.contains(value)) return;
  violated([&] {
    return prove(
        anomaly_of(value > allowed.high, must, key.attempted, key.failed), {&read},
        Text("When {A} returned ({}), the adds so far allowed only values between {} and {}, yet {A} returned {}.",
             moment(read.returned), allowed.low, allowed.high, value));
  });
}

}  // namespace

std::unique_ptr<LiveChecker> live_counter(const TestInfo& test) { return std::make_unique<LiveCounter>(test); }

}  // namespace checkers
