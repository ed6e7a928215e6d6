// Linearizable registers, as Maelstrom has them: read, write and, where the store knows it, compare-and-set.
#include <map>

#include "workloads/common.h"

namespace workloads {
namespace {

constexpr int kCasPercent = 50;  // of the writes

// Values count up from 1. A cas expects the value that was acknowledged last, so that most succeed, and those that
// overlap compete.
class CasRegisters : public Workload {
 public:
  explicit CasRegisters(std::unique_ptr<Workload> registers) : registers_(std::move(registers)) {}

  Operation next(int64_t process, Random& random) override {
    Operation operation = registers_->next(process, random);
    if (operation.f == "write" && latest_.contains(operation.key) && random.chance(kCasPercent)) operation.f = "cas";
    return numbered(std::move(operation));
  }
  Operation bind(int64_t process, Operation drawn) override {
    return numbered(registers_->bind(process, std::move(drawn)));
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    registers_->completed(process, operation, outcome, value);
    if (outcome != checkers::EventType::kOk || operation.f == "read") return;
    latest_[operation.key] = (operation.f == "cas" ? operation.value.list().back() : operation.value).string();
  }
  std::vector<std::string> written_keys() const override { return registers_->written_keys(); }
  Operation final_read(const std::string& key) const override { return registers_->final_read(key); }
  void leave_recent_keys_alone() override { registers_->leave_recent_keys_alone(); }

 private:
  Operation numbered(Operation operation) {
    if (operation.f == "read") return operation;
    operation.value = std::to_string(++values_);
    if (operation.f == "write") return operation;
    const auto latest = latest_.find(operation.key);
    operation.value = checkers::List{latest == latest_.end() ? "0" : latest->second, operation.value};
    return operation;
  }

  std::unique_ptr<Workload> registers_;
  std::map<std::string, std::string> latest_;  // by key
  int64_t values_ = 0;
};

}  // namespace

WorkloadInfo lin_kv() {
  return {
      .name = "lin-kv",
      .what = "linearizable registers: the workload register with --lin; for Maelstrom's nodes also compare-and-set",
      .data = Operation::Kind::kRegister,
      .make = [](const Load& load) -> std::unique_ptr<Workload> {
        auto registers = make_workload("register", load);
        if (!load.cas) return registers;
        return std::make_unique<CasRegisters>(std::move(registers));
      },
      .mode = "lin"};
}

}  // namespace workloads
