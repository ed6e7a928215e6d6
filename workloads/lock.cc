// The workload `lock`: processes acquire and release locks, each under its own name. If an acquire gets no answer, the
// lock may stay held for ever, as if its holder had died. To keep the run going, each lock is replaced by a new one
// after a few seconds.
//
// At the end of the run, the workload tries to acquire the locks once more. The store must refuse a held lock and grant
// a free one. A lock is skipped if it may be held but was not used recently, because its lease may have expired.
#include <algorithm>
#include <map>
#include <set>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"

namespace workloads {
namespace {

// The chance that a lock holder's next operation is a release. The chance is low, so that most locks are held when a
// fault begins.
constexpr int kGivesBackPercent = 25;
constexpr KeyPool::Range kLockOperations{100, 300};
constexpr int64_t kRecentOperations = 100;  // a lock that was unused for this many operations counts as abandoned
// Only the final check uses these locks, so they are sure to be free. One would not show a store that refuses some.
constexpr int kUnusedLocks = 8, kBetweenUnusedLocks = 1'000'003;

class Lock : public Workload {
 public:
  explicit Lock(const Load& load)
      : pool_(KeyPool::shaped({.prefix = "lock", .operations = kLockOperations, .cold_operations = kLockOperations},
                              load)) {
    for (int i = 0; i < kUnusedLocks; ++i) keys_.note("lock:" + std::to_string(i * kBetweenUnusedLocks));
  }

  Operation next(int64_t process, Random& random) override {
    const std::vector<std::string>& held = held_[process];
    Operation operation;
    operation.kind = Operation::Kind::kLock;
    operation.key = !held.empty() && random.chance(kGivesBackPercent) ? held.back() : pool_.pick(random).key;
    return bind(process, std::move(operation));
  }

  // A process never acquires a lock that it already holds, and never releases a lock that it does not hold, because
  // stores handle those two cases differently.
  Operation bind(int64_t process, Operation drawn) override {
    const std::vector<std::string>& held = held_[process];
    keys_.note(drawn.key);
    last_use_[drawn.key] = ++bound_;
    drawn.f = std::find(held.begin(), held.end(), drawn.key) == held.end() ? "acquire" : "release";
    drawn.value = session_of(process);
    return drawn;
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& /*value*/) override {
    if (operation.final) return;
    if (outcome == checkers::EventType::kInfo) {
      held_.erase(process);
      in_doubt_.insert(operation.key);
    } else if (outcome == checkers::EventType::kOk) {
      std::vector<std::string>& held = held_[process];
      holders_[operation.key] += operation.f == "acquire" ? 1 : -1;
      if (operation.f == "acquire") {
        held.push_back(operation.key);
      } else {
        std::erase(held, operation.key);
      }
    }
  }

  std::vector<std::string> written_keys() const override {
    std::vector<std::string> keys = keys_.keys();
    std::erase_if(keys, [this](const std::string& key) {
      return may_be_refused(key) && last_use_.at(key) + kRecentOperations < bound_;
    });
    return keys;
  }
  // Each final acquire uses a new holder name, because a store may grant a lock again to its holder.
  Operation final_read(const std::string& key) const override {
    Operation operation;
    operation.kind = Operation::Kind::kLock;
    operation.f = "acquire";
    operation.key = key;
    operation.value = "final" + std::to_string(++final_holders_);
    operation.final = true;
    return operation;
  }
  bool may_be_refused(const std::string& key) const override {
    const auto holders = holders_.find(key);
    return in_doubt_.contains(key) || (holders != holders_.end() && holders->second != 0);
  }

 private:
  KeyPool pool_;
  KeyLog keys_;
  std::map<std::string, int> holders_;       // per lock: acknowledged acquires minus releases
  std::set<std::string> in_doubt_;           // locks with an operation of unknown outcome
  std::map<std::string, int64_t> last_use_;  // for each lock: the index of the last operation on that lock
  int64_t bound_ = 0;                        // the number of operations so far
  mutable int64_t final_holders_ = 0;
  std::map<int64_t, std::vector<std::string>> held_;  // the locks that each process holds, oldest first
};

}  // namespace

WorkloadInfo lock() {
  return {.name = "lock",
          .what = "locks: acquire and release; each lock must have one holder at a time",
          .data = Operation::Kind::kLock,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Lock>(load); },
          .order = checkers::Guarantees::Order::kLinearizable,
          .keys_per_client = 0.5,
          // Use at least five locks, so that some lock is nearly always held. A store can lose a lock in a fault only
          // if the lock is held at that time.
          .least_keys = 5};
}

namespace kinds {

KindUsage lock() {
  return {.operations = {{"acquire"}, {"release"}},
          .ping = checkers::Map{{"f", "release"}, {"key", "lock:ping"}, {"value", "ping"}},
          .probe = std::nullopt};
}

}  // namespace kinds
}  // namespace workloads
