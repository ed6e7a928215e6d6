// The transaction workloads: a few steps on a few keys, which are lists (append, read) or registers (write, read). Keys
// and values are integers. Each value is written to a key only once, so that a read shows which write it saw.
#include <algorithm>
#include <map>
#include <utility>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_picker.h"
#include "workloads/recent_writes.h"
#include "workloads/writes.h"
#include "workloads/written_once.h"

namespace workloads {
namespace {

using checkers::List;
using checkers::Value;

constexpr uint64_t kDrawnSteps = 4;
constexpr int kTxnReadPercent = 50;
// The share of register writes that read the key first. The read reveals which version the write replaced; a blind
// write reveals no such order.
constexpr int kReadsFirstPercent = 75;
// A key is retired after it has been used in kLeastLife to kMostLife transaction steps. The bounds are low to keep the
// lists short, because every read returns a whole list.
constexpr int kLeastLife = 30, kMostLife = 90;
// Only the final reads see the write that retires a key. So a key with at most kFewWrites stays for kLastReads.
constexpr int kFewWrites = 3, kLastReads = 2;

class Transactions : public Workload {
 public:
  Transactions(const Load& load, Operation::Kind kind)
      : kind_(kind),
        least_life_(load.shape.key_life > 0 ? 1 : kLeastLife),
        most_life_(load.shape.key_life > 0 ? load.shape.key_life : kMostLife),
        longest_(static_cast<size_t>(load.shape.txn_length)),
        writes_per_key_(load.shape.writes_per_key),
        in_use_(static_cast<size_t>(load.keys_at_once)),
        picker_(load.keys_at_once, load.run_length),
        recent_(in_use_.size()),
        written_once_(are_short() ? 4 : 1),
        last_key_(load.zeros ? -1 : 0) {}

  Operation next(int64_t process, Random& random) override {
    List steps;
    for (uint64_t left = 1 + random.below(longest_ > 0 ? longest_ : kDrawnSteps); left > 0; --left) {
      InUse& place = pick(random);
      const int64_t key = place.key;
      const bool reads = random.chance(kTxnReadPercent) || is_full(place);
      const bool on_lists = kind_ == Operation::Kind::kAppend;
      const bool has_room = !are_short() || steps.size() + left < longest_;
      if (reads || (!on_lists && has_room && random.chance(kReadsFirstPercent)))
        steps.push_back(List{"r", key, Value()});
      if (!reads) steps.push_back(List{on_lists ? "append" : "w", key, Value()});
      if (!reads && ++place.writes == writes_per_key_)
        place.left = std::min(place.left, writes_per_key_ <= kFewWrites ? kLastReads : 0);
    }
    if (kind_ == Operation::Kind::kTxnRegister && std::any_of(steps.begin(), steps.end(), is_write_step) &&
        written_once_.is_next(random))
      steps.insert(steps.begin(), Value(List{"w", ++last_key_, Value()}));
    if (longest_ > 0 && steps.size() > longest_) steps.resize(longest_);
    return bind(process, transaction_of(std::move(steps)));
  }

  Operation bind(int64_t /*process*/, Operation drawn) override {
    List steps;
    for (const Value& step : drawn.value.list()) {
      const Value &f = step.list()[0], &key = step.list()[1];
      keys_.note(std::to_string(key.integer()));
      steps.push_back(List{f, key, f.string() == "r" ? Value() : Value(++written_[key.integer()])});
    }
    drawn.value = std::move(steps);
    return drawn;
  }

  void completed(int64_t /*process*/, const Operation& operation, checkers::EventType outcome,
                 const Value& /*value*/) override {
    if (outcome != checkers::EventType::kOk) return;
    for (const Value& step : operation.value.list()) {
      if (is_write_step(step)) recent_.acknowledged(step.list()[1].integer());
    }
  }

  void leave_recent_keys_alone() override {
    const std::vector<int64_t> retired = recent_.take();
    for (InUse& place : in_use_) {
      if (std::find(retired.begin(), retired.end(), place.key) != retired.end()) place.left = 0;
    }
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override {
    Operation read = transaction_of(List{Value(List{"r", int64_t{std::stoll(key)}, Value()})});
    read.final = true;
    return read;
  }

 private:
  struct InUse {
    int64_t key = 0;
    int left = 0;  // how often the key can still be picked; at 0 it is replaced by a new key
    int writes = 0;
  };

  // In short transactions, extra steps would push out the writes to the keys in use.
  bool are_short() const { return longest_ > 0 && longest_ < kDrawnSteps; }
  bool is_full(const InUse& place) const { return writes_per_key_ > 0 && place.writes == writes_per_key_; }

  InUse& pick(Random& random) {
    InUse& place = in_use_[picker_.pick(random)];
    if (place.left == 0) {
      place.key = ++last_key_;
      place.writes = 0;
      place.left =
          least_life_ +
          static_cast<int>(random.below(static_cast<uint64_t>(most_life_) - static_cast<uint64_t>(least_life_) + 1));
    }
    --place.left;
    return place;
  }

  Operation transaction_of(List steps) const {
    Operation operation;
    operation.kind = kind_;
    operation.f = "txn";
    operation.value = std::move(steps);
    return operation;
  }

  const Operation::Kind kind_;
  const int least_life_, most_life_;
  const size_t longest_;      // the most steps per transaction; 0 means no extra limit
  const int writes_per_key_;  // a key is replaced after this many writes; 0 means no limit
  std::vector<InUse> in_use_;
  KeyPicker picker_;
  RecentWrites<int64_t> recent_;
  // Decides which transactions get an extra step: a write to a key that is never written again.
  WrittenOnce written_once_;
  int64_t last_key_;
  KeyLog keys_;
  std::map<int64_t, int64_t> written_;  // the last value written to each key
};

template <Operation::Kind kind>
std::unique_ptr<Workload> make_transactions(const Load& load) {
  return std::make_unique<Transactions>(load, kind);
}

}  // namespace

WorkloadInfo append() {
  return {.name = "append",
          .what = "transactions that append to lists and read them, checked for isolation anomalies",
          .data = Operation::Kind::kAppend,
          .make = make_transactions<Operation::Kind::kAppend>,
          .keys_per_client = 1};
}

WorkloadInfo txn_register() {
  return {.name = "txn-register",
          .what = "transactions that read and write registers, checked for isolation anomalies",
          .data = Operation::Kind::kTxnRegister,
          .make = make_transactions<Operation::Kind::kTxnRegister>,
          .keys_per_client = 1};
}

// The workloads `append` and `txn-register` under Maelstrom's names.
WorkloadInfo txn_list_append() {
  WorkloadInfo info = append();
  info.name = "txn-list-append";
  info.what = "Maelstrom's name for the workload append";
  return info;
}

WorkloadInfo txn_rw_register() {
  WorkloadInfo info = txn_register();
  info.name = "txn-rw-register";
  info.what = "Maelstrom's name for the workload txn-register";
  return info;
}

}  // namespace workloads
