// The workload `counter`. Every increment carries its session's sequence number and running totals for the key. For
// each session, the store keeps the totals with the highest sequence number. So an increment counts once, however often
// it arrives.
//
// Some counters are traceable: their k-th update has the amount 4^k or its negative. Any sum then shows how often each
// update was applied (checkers/counter/traceable.h).
#include <algorithm>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"
#include "workloads/memory.h"

namespace workloads {
namespace {

constexpr int kCounterReadPercent = 25;
constexpr int kDecrementPercent = 30;
constexpr uint64_t kLargestAmount = 5;
constexpr int kTraceablePercent = 20;  // of the operations
constexpr int kTraceableUpdates = 15;  // the sum fits 32 bits, even if each of them counts three times

class Counter : public Workload {
 public:
  explicit Counter(const Load& load)
      : unidentified_percent_(load.shape.unidentified_percent),
        traced_updates_(load.shape.key_life > 0 ? std::min(load.shape.key_life, kTraceableUpdates) : kTraceableUpdates),
        pool_(KeyPool::shaped({.prefix = "counter"}, load)) {}

  Operation next(int64_t process, Random& random) override {
    const bool is_traceable = random.chance(kTraceablePercent);
    if (is_traceable && traceable_.last) {
      traceable_ = pool_.pick_new(random);
      traced_ = 0;
    }
    KeyPool::Pick pick = is_traceable ? traceable_ : pool_.pick(random);
    if (pick.only_read || (random.chance(kCounterReadPercent) && !pick.cold && !pick.first)) {
      if (pick.last) sessions_.forget_key(pick.key);
      return bind(process, read_of(Operation::Kind::kCounter, pick.key, false));
    }
    const auto amount =
        is_traceable ? int64_t{1} << (2 * traced_++) : static_cast<int64_t>(1 + random.below(kLargestAmount));
    if (is_traceable) {
      traceable_.first = false;
      pick.last = traceable_.last = traced_ == traced_updates_;
    }
    Operation operation = bind(process, add(pick.key, amount, random));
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
    for (const std::string& key : pool_.retire_recent()) {
      sessions_.forget_key(key);
      if (key == traceable_.key) traceable_.last = true;
    }
  }

 private:
  struct Session {
    int64_t seq = 0;
    int64_t plus = 0;
    int64_t minus = 0;
  };

  Operation add(const std::string& key, int64_t amount, Random& random) const {
    const bool negative = random.chance(kDecrementPercent);
    Operation operation;
    operation.kind = Operation::Kind::kCounter;
    operation.f = "add";
    operation.key = key;
    operation.value = negative ? -amount : amount;
    operation.unidentified = unidentified_percent_ > 0 && random.chance(unidentified_percent_);
    return operation;
  }

  const int unidentified_percent_;
  const int traced_updates_;                  // how many updates a traceable counter gets
  KeyPool::Pick traceable_ = {.last = true};  // the one that is in use
  int traced_ = 0;                            // its updates so far
  KeyLog keys_;
  KeyPool pool_;
  Memory<Session> sessions_;
};

}  // namespace

WorkloadInfo counter() {
  return {.name = "counter",
          .what = "counters: add positive and negative amounts, read the sum; a retried increment must count once",
          .data = Operation::Kind::kCounter,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Counter>(load); },
          .ages = true};
}

namespace kinds {
namespace {

using checkers::Value;

bool parse_increment(Words operands, Operation& increment) {
  increment.unidentified = take_flag(operands, "unidentified");
  const std::optional<int64_t> amount = operands.size() == 1 ? number_in(operands[0]) : std::nullopt;
  if (amount) increment.value = *amount;
  return amount.has_value();
}

Words print_increment(const Operation& increment) {
  Words words = {std::to_string(increment.value.integer())};
  if (increment.unidentified) words.emplace_back("unidentified");
  return words;
}

Answer read_sum(const Value& answer) {
  const Value sum = answer.is_null() ? Value(0) : with_integers(answer);
  return sum.is_int() ? Answer(sum) : expected_value("a whole number", answer);
}

}  // namespace

KindUsage counter() {
  return {.operations = {{"add", "AMOUNT [unidentified]", parse_increment, print_increment},
                         read_form([](const Operation&, const Value& answer) { return read_sum(answer); })},
          .held = read_sum,
          .write_quietly =
              [](const QuietWrite& write, Operation& increment) {
                increment.f = "add";
                increment.value = write.takes_away ? -4 : static_cast<int64_t>(write.step) + 1;
              },
          .has_increments = true};
}

}  // namespace kinds
}  // namespace workloads
