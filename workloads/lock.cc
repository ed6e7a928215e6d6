// Locks. A process takes one under its name, and gives it back under it. What it asked for without an answer it may
// hold for ever, as a client that died would: so a lock is retired after seconds, and another takes its place.
//
// At the end locks are asked for once more. A lock that is held must be refused, and a free one granted. Retired locks
// that may be held are left out: their holders have abandoned them, and a lease may have ended long since.
#include <algorithm>
#include <map>
#include <set>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"

namespace workloads {
namespace {

constexpr int kGivesBackPercent = 25;  // at each turn: most locks are held when a fault comes
constexpr KeyPool::Range kLockOperations{100, 300};
constexpr int64_t kRecentOperations = 100;     // a lock that none of the last so many has used counts as retired
constexpr const char* kUnusedLock = "lock:0";  // free at the end, even if all others are held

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

  // Nobody takes a lock that he holds, or gives back one that he does not: stores differ in what they make of it.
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
  // Each has a holder of its own: a store may grant a lock again to its holder.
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
  std::map<std::string, int> holders_;       // by lock
  std::set<std::string> in_doubt_;           // locks with an operation of unknown outcome
  std::map<std::string, int64_t> last_use_;  // by lock: the number of its last operation
  int64_t bound_ = 0;                        // operations
  mutable int64_t final_holders_ = 0;
  std::map<int64_t, std::vector<std::string>> held_;  // by process, the latest last
};

}  // namespace

WorkloadInfo lock() {
  return {.name = "lock",
          .what = "locks that have one holder at a time",
          .data = Operation::Kind::kLock,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Lock>(load); },
          .mode = "lin",
          .keys_per_client = 0.5,
          // A store can only forget a lock that is held when the fault comes. Of several, some nearly always are.
          .least_keys = 5};
}

}  // namespace workloads
