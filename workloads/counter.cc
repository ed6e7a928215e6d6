// The workload `counter`. Every increment carries its session's sequence number and running totals for the key. For
// each session, the store keeps the totals with the highest sequence number. So an increment counts once, however often
// it arrives.
#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/memory.h"

namespace workloads {
namespace {

constexpr int kCounterReadPercent = 25;
constexpr int kDecrementPercent = 30;
constexpr uint64_t kLargestAmount = 5;

class Counter : public Workload {
 public:
  explicit Counter(const Load& load)
      : unidentified_percent_(load.shape.unidentified_percent), pool_(KeyPool::shaped({.prefix = "counter"}, load)) {}

  Operation next(int64_t process, Random& random) override {
    const KeyPool::Pick pick = pool_.pick(random);
    const bool reads = pick.only_read || (random.chance(kCounterReadPercent) && !pick.cold && !pick.first);
    Operation operation =
        bind(process, reads ? read_of(Operation::Kind::kCounter, pick.key, false) : add(pick.key, random));
    if (pick.last) sessions_.forget_key(pick.key);
    return operation;
  }

  Operation bind(int64_t process, Operation operation) override {
    keys_.note(operation.key);
    if (operation.f == "read" || operation.unidentified) return operation;
    const int64_t amount = operation.value.integer();
    Session& session = sessions_.of(process, operation.key);
    (amount < 0 ? session.minus : session.plus) += amount < 0 ? -amount : amount;
    operation.session = session_of(process);
    operation.seq = ++session.seq;
    operation.plus = session.plus;
    operation.minus = session.minus;
    return operation;
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& /*value*/) override {
    pool_.completed(operation, outcome);
    if (outcome == checkers::EventType::kInfo) {
      sessions_.forget_process(process);
    } else if (outcome == checkers::EventType::kFail && !operation.session.empty()) {
      // A failed increment never happened, so take it out of the session's totals.
      Session* session = sessions_.find(process, operation.key);
      if (session == nullptr) return;
      const int64_t amount = operation.value.integer();
      (amount > 0 ? session->plus : session->minus) -= amount > 0 ? amount : -amount;
    }
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override { return read_of(Operation::Kind::kCounter, key, true); }
  void leave_recent_keys_alone() override {
    for (const std::string& key : pool_.retire_recent()) sessions_.forget_key(key);
  }

 private:
  struct Session {
    int64_t seq = 0;
    int64_t plus = 0;
    int64_t minus = 0;
  };

  Operation add(const std::string& key, Random& random) const {
    const bool negative = random.chance(kDecrementPercent);
    const auto amount = static_cast<int64_t>(1 + random.below(kLargestAmount));
    Operation operation;
    operation.kind = Operation::Kind::kCounter;
    operation.f = "add";
    operation.key = key;
    operation.value = negative ? -amount : amount;
    operation.unidentified = unidentified_percent_ > 0 && random.chance(unidentified_percent_);
    return operation;
  }

  const int unidentified_percent_;
  KeyLog keys_;
  KeyPool pool_;
  Memory<Session> sessions_;
};

}  // namespace

WorkloadInfo counter() {
  return {.name = "counter",
          .what = "counters: add positive and negative amounts, read the sum; a retried increment must count once",
          .data = Operation::Kind::kCounter,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Counter>(load); }};
}

}  // namespace workloads
