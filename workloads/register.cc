// The workloads `register` and `quorum-kv`.
//
// If the store keeps siblings, a write normally reads the key first and supersedes the values that it read. The history
// thus records each value's parents. Some registers are "cold": nothing reads them before the final reads, not even a
// writer. A cold register gets a few writes without a context, which all remain as siblings.
//
// If the store keeps no siblings, a register has one value: a write is a SET, and a read is a GET.
#include <algorithm>
#include <utility>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"
#include "workloads/memory.h"
#include "workloads/written_once.h"

namespace workloads {
namespace {

constexpr int kRegisterReadPercent = 50;
// The share of keys that are cold, which means unread until the end. Cold keys get very few writes, so they account for
// only about 1 % of the operations.
constexpr int kColdPercent = 50;
// The percentage of writes in MODE lin (linearizable) that carry an operation id. A write without an id can go through
// any replica of its key, and is not retried.
constexpr int kIdentifiedPercent = 50;
constexpr KeyPool::Range kColdWrites{1, 3};
constexpr KeyPool::Range kOperations{60, 300};

class Register : public Workload {
 public:
  // `stale_reads` is true if the store may return old values. A read of an old value during the run is then no error,
  // and only the reads at the end of the run can show a lost write.
  Register(const Load& load, bool stale_reads)
      : kind_(load.registers),
        stale_reads_(stale_reads),
        pool_(KeyPool::shaped({.prefix = "register",
                               .cold_percent = kColdPercent,
                               .operations = kOperations,
                               .cold_operations = kColdWrites,
                               .from_zero = load.zeros && load.registers == Registers::kLinear},
                              load)) {}

  Operation next(int64_t process, Random& random) override {
    const bool once = stale_reads_ && written_once_.is_next(random);
    const KeyPool::Pick pick = once ? pool_.pick_once(random) : pool_.pick(random);
    const bool reads = random.chance(kRegisterReadPercent) && !pick.cold && !pick.first;
    Operation operation = bind(process, reads ? read(pick.key, false) : write(pick, random));
    if (pick.last) forget(pick.key);
    return operation;
  }

  Operation bind(int64_t process, Operation operation) override {
    keys_.note(operation.key);
    operation.plain = kind_ != Registers::kSiblings;
    if (operation.f == "read" || operation.f == "delete") return operation;
    // Values are unique per key, even after a failed write. Different keys get equal values on purpose, to catch a
    // store that mixes up keys.
    operation.value = "v" + std::to_string(process) + "." + std::to_string(++values_.of(process, operation.key));
    if (operation.identified && kind_ == Registers::kLinear) {
      operation.session = session_of(process);
      operation.seq = ++seqs_.of(process, operation.key);
    }
    return operation;
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& /*value*/) override {
    pool_.completed(operation, outcome);
    if (outcome != checkers::EventType::kInfo) return;
    values_.forget_process(process);
    seqs_.forget_process(process);
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override { return read(key, true); }
  void leave_recent_keys_alone() override {
    for (const std::string& key : pool_.retire_recent()) forget(key);
  }

 private:
  void forget(const std::string& key) {
    seqs_.forget_key(key);
    values_.forget_key(key);
  }

  Operation read(const std::string& key, bool final) const {
    Operation operation = read_of(Operation::Kind::kRegister, key, final);
    operation.plain = kind_ != Registers::kSiblings;
    return operation;
  }

  Operation write(const KeyPool::Pick& pick, Random& random) const {
    Operation operation;
    operation.kind = Operation::Kind::kRegister;
    operation.f = "write";
    operation.key = pick.key;
    operation.blind = pick.cold;
    operation.identified = kind_ == Registers::kLinear && random.chance(kIdentifiedPercent);
    return operation;
  }

  const Registers kind_;
  const bool stale_reads_;
  WrittenOnce written_once_{3};
  KeyPool pool_;
  KeyLog keys_;
  Memory<int64_t> values_;  // the number of values that each process has written
  Memory<int64_t> seqs_;    // the sequence numbers of the writes that have an id
};

}  // namespace

WorkloadInfo registers() {
  return {.name = "register",
          .what =
              "registers: read a key's siblings and overwrite them with a unique value; with --lin or --plain, one "
              "value per key",
          .data = Operation::Kind::kRegister,
          .make = [](const Load& load) -> std::unique_ptr<Workload> {
            return std::make_unique<Register>(load, load.registers == Registers::kPlain);
          },
          .ages = true};
}

// The workload `quorum-kv`, for a store that promises less than lin-kv: only that a read shows every write acknowledged
// before the read.
WorkloadInfo quorum_kv() {
  WorkloadInfo info = registers();
  info.name = "quorum-kv";
  info.only_for_maelstrom = true;
  info.what =
      "registers whose reads must reflect all earlier acknowledged writes: like the workload named register, with "
      "majority quorums";
  info.order = checkers::Guarantees::Order::kReadAfterWrite;
  info.make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Register>(load, false); };
  return info;
}

namespace kinds {
namespace {

using checkers::List;
using checkers::Value;

bool parse_register_write(Words operands, Operation& write) {
  write.identified = write.f == "write" && take_flag(operands, "identified");
  write.blind = take_flag(operands, "blind");
  return operands.empty();
}

Words print_register_write(const Operation& write) {
  Words words;
  if (write.blind) words.emplace_back("blind");
  if (write.identified && write.f == "write") words.emplace_back("identified");
  return words;
}

// A history has the list of siblings even if there can be only one.
Answer read_one_value(const Operation&, const Value& answer) {
  if (answer.is_null()) return Value(List{});
  return as_text(answer).is_string() ? Answer(Value(List{as_text(answer)}))
                                     : expected_value("a string or null", answer);
}

Answer read_siblings(const Value& value) {
  const Value all = value.is_list() || value.is_null() ? value : Value(List(1, value));
  List siblings;
  for (const Value& each : all.list()) {
    if (!as_text(each).is_string()) return expected_value("a list of strings", value);
    if (std::ranges::count(siblings, as_text(each)) == 0) siblings.push_back(as_text(each));
  }
  return Value(std::move(siblings));
}

}  // namespace

KindUsage registers() {
  return {.operations = {{"write", "[blind] [identified]", parse_register_write, print_register_write},
                         read_form(read_one_value),
                         {"cas", "[blind]", parse_register_write, print_register_write},
                         {.f = "delete", .remark = whether_found}},
          .held = read_siblings,
          .write_quietly =
              [](const QuietWrite& write, Operation& operation) {
                operation.f = write.takes_away && write.deletes ? "delete" : "write";
              },
          .has_strings = true};
}

}  // namespace kinds
}  // namespace workloads
