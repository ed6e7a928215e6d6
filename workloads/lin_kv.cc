// The workload `lin-kv`, as in Maelstrom: linearizable registers with read, write and, if the store has it,
// compare-and-set.
#include <map>

#include "workloads/common.h"

namespace workloads {
namespace {

constexpr int kCasPercent = 60;    // share of the writes that are compare-and-sets
constexpr int kBlindPercent = 40;  // share of the compare-and-sets that expect an outdated value

// Wraps a register workload, and turns some of its writes into compare-and-sets (cas). The values of a key count up
// from 0. Most cas operations expect the last acknowledged value, so they succeed unless another write competes.
//
// Two kinds of cas are meant to fail, to expose a store that skips the comparison. A cas marked `blind` expects the
// last acknowledged value minus 1. A cas on a new key expects 0.
class CasRegisters : public Workload {
 public:
  explicit CasRegisters(std::unique_ptr<Workload> registers) : registers_(std::move(registers)) {}

  Operation next(int64_t process, Random& random) override {
    Operation operation = registers_->next(process, random);
    if (operation.f == "write") {
      const bool is_new = !latest_.contains(operation.key);
      if (random.chance(is_new ? kCasPercent / 4 : kCasPercent)) {
        operation.f = "cas";
        operation.blind = random.chance(kBlindPercent);
      }
    }
    return numbered(std::move(operation));
  }
  Operation bind(int64_t process, Operation drawn) override {
    return numbered(registers_->bind(process, std::move(drawn)));
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    registers_->completed(process, operation, outcome, value);
    if (outcome != checkers::EventType::kOk || operation.f == "read") return;
    latest_[operation.key] =
        std::stoll((operation.f == "cas" ? operation.value.list().back() : operation.value).string());
  }
  std::vector<std::string> written_keys() const override { return registers_->written_keys(); }
  Operation final_read(const std::string& key) const override { return registers_->final_read(key); }
  void leave_recent_keys_alone() override { registers_->leave_recent_keys_alone(); }

 private:
  Operation numbered(Operation operation) {
    if (operation.f == "read") return operation;
    operation.value = std::to_string(values_[operation.key]++);
    if (operation.f == "write") return operation;
    const auto latest = latest_.find(operation.key);
    const int64_t expected = latest == latest_.end() ? 0 : latest->second - (operation.blind ? 1 : 0);
    operation.value = checkers::List{std::to_string(expected), operation.value};
    return operation;
  }

  std::unique_ptr<Workload> registers_;
  std::map<std::string, int64_t> latest_;  // for each key: the last acknowledged value
  std::map<std::string, int64_t> values_;  // for each key: the number of values sent
};

}  // namespace

WorkloadInfo lin_kv() {
  return {.name = "lin-kv",
          .what = "linearizable registers: read, write, and compare-and-set if the store supports it",
          .data = Operation::Kind::kRegister,
          .make = [](const Load& load) -> std::unique_ptr<Workload> {
            auto registers = make_workload("register", load);
            if (!load.cas) return registers;
            return std::make_unique<CasRegisters>(std::move(registers));
          },
          .order = checkers::Guarantees::Order::kLinearizable,
          .ages = true};
}

}  // namespace workloads
