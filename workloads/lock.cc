// The workload `lock`. A process acquires and releases locks under its own name. After an unanswered acquire, the
// process may hold the lock for ever, like a client that died. So each lock is retired after a few seconds, and a new
// lock takes its place.
//
// At the end, locks are acquired once more: a held lock must be refused, and a free one granted. Retired locks that may
// be held are skipped, because their holders have abandoned them and a lease may have expired.
#include <algorithm>
#include <map>
#include <set>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"

namespace workloads {
namespace {

// The chance that a process which holds a lock releases one in its next operation. The chance is low, so that most
// locks are held when a fault comes.
constexpr int kGivesBackPercent = 25;
constexpr KeyPool::Range kLockOperations{100, 300};
constexpr int64_t kRecentOperations = 100;     // a lock that was not used in this many operations counts as retired
constexpr const char* kUnusedLock = "lock:0";  // a lock that is free at the end, even if all other locks are held

class Lock : public Workload {
 public:
  explicit Lock(const Load& load)
      : pool_(KeyPool::shaped({.prefix = "lock",
                               .keys_at_once = load.keys_at_once,
                               .operations = kLockOperations,
                               .cold_operations = kLockOperations},
                              load.shape)) {
    keys_.note(kUnusedLock);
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
  std::map<std::string, int64_t> last_use_;  // for each lock: the number of the last operation on that lock
  int64_t bound_ = 0;                        // the number of operations so far
  mutable int64_t final_holders_ = 0;
  std::map<int64_t, std::vector<std::string>> held_;  // the locks that each process holds, oldest first
};

}  // namespace

WorkloadInfo lock() {
  return {.name = "lock",
          .what = "locks that have one holder at a time",
          .data = Operation::Kind::kLock,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Lock>(load); },
          .mode = "lin",
          .keys_per_client = 0.5,
          // A store can only forget a lock that is held when the fault comes. With five locks, some are nearly always
          // held.
          .least_keys = 5};
}

}  // namespace workloads
