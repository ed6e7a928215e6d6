// The workloads `broadcast` and `g-set`: one set that only grows, whose elements every node must see in the end. These
// workloads need neither removals nor keys, so a store with a single set can run them.
#include "checkers/value.h"
#include "workloads/common.h"

namespace workloads {
namespace {

constexpr int kShareOfReads = 30;

class Broadcast : public Workload {
 public:
  Broadcast(const Load& load, const char* key)
      : sets_(find_workload("set")->make(load)),
        key_(key),
        read_percent_(load.half_reads ? 50 : kShareOfReads),
        first_(load.zeros ? 0 : 1) {}

  Operation next(int64_t process, Random& random) override {
    if (drawn_ > 0 && random.chance(read_percent_)) return bind(process, read_of(Operation::Kind::kSet, key_, false));
    Operation add;
    add.kind = Operation::Kind::kSet;
    add.f = "add";
    add.key = key_;
    add.value = checkers::Map{{"member", std::to_string(first_ + drawn_++)}};
    return bind(process, std::move(add));
  }

  Operation bind(int64_t process, Operation drawn) override { return sets_->bind(process, std::move(drawn)); }
  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    sets_->completed(process, operation, outcome, value);
  }
  std::vector<std::string> written_keys() const override { return sets_->written_keys(); }
  Operation final_read(const std::string& key) const override { return sets_->final_read(key); }

 private:
  std::unique_ptr<Workload> sets_;
  const std::string key_;
  const int read_percent_;
  const int64_t first_;  // the first element that is added to the set
  int64_t drawn_ = 0;
};

}  // namespace

WorkloadInfo broadcast() {
  return {.name = "broadcast",
          .what = "messages that every node sees in the end: one set that only grows",
          .data = Operation::Kind::kSet,
          .make = [](const Load& load) -> std::unique_ptr<Workload> {
            return std::make_unique<Broadcast>(load, "broadcast");
          }};
}

// The workload `broadcast` under the name that Maelstrom uses for a grow-only set.
WorkloadInfo g_set() {
  return {
      .name = "g-set",
      .what = "one set that only grows",
      .data = Operation::Kind::kSet,
      .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Broadcast>(load, "g-set"); }};
}

}  // namespace workloads
