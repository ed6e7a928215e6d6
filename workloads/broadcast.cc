// The workloads `broadcast` and `g-set`: clients add elements to a set, and every node must have all elements in the
// end. They need neither removals nor keys, so a store with a single set can run them.
//
// With a single set, every read returns all elements, so the history's size grows quadratically. To avoid that, `g-set`
// uses many small sets if the store has keys.
#include <algorithm>
#include <charconv>

#include "checkers/value.h"
#include "workloads/common.h"
#include "workloads/key_pool.h"

namespace workloads {
namespace {

constexpr int kShareOfReads = 30;

Operation addition_of(int64_t member, const std::string& key) {
  Operation add;
  add.kind = Operation::Kind::kSet;
  add.f = "add";
  add.key = key;
  add.value = checkers::Map{{"member", std::to_string(member)}};
  return add;
}

class Broadcast : public Workload {
 public:
  Broadcast(const Load& load, const char* key)
      : sets_(find_workload("set")->make(load)),
        key_(key),
        read_percent_(load.half_reads ? 50 : kShareOfReads),
        first_(load.zeros ? 0 : 1) {}

  Operation next(int64_t process, Random& random) override {
    if (drawn_ > 0 && random.chance(read_percent_)) return bind(process, read_of(Operation::Kind::kSet, key_, false));
    return bind(process, addition_of(first_ + drawn_++, key_));
  }

  // Also records the highest element added so far. Later generated elements are higher than that, so they never repeat
  // an element that a replayed schedule has added.
  Operation bind(int64_t process, Operation drawn) override {
    if (drawn.f == "add") {
      const std::string& member = drawn.value["member"].string();
      int32_t number = 0;  // stays 0 if the element is no number
      std::from_chars(member.data(), member.data() + member.size(), number);
      drawn_ = std::max(drawn_, number - first_ + 1);
    }
    return sets_->bind(process, std::move(drawn));
  }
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

class GrowingSets : public Broadcast {
 public:
  explicit GrowingSets(const Load& load)
      : Broadcast(load, ""), pool_(KeyPool::shaped({.prefix = "set", .operations = {40, 160}}, load)) {}

  Operation next(int64_t process, Random& random) override {
    const KeyPool::Pick pick = pool_.pick(random);
    const bool reads = pick.only_read || (random.chance(kShareOfReads) && !pick.cold && !pick.first);
    return bind(process, reads ? read_of(Operation::Kind::kSet, pick.key, false) : addition_of(++members_, pick.key));
  }
  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    pool_.completed(operation, outcome);
    Broadcast::completed(process, operation, outcome, value);
  }

 private:
  KeyPool pool_;
  int64_t members_ = 0;
};

}  // namespace

WorkloadInfo broadcast() {
  return {.name = "broadcast",
          .what = "broadcasts messages that every node must eventually see (one grow-only set)",
          .data = Operation::Kind::kSet,
          .make = [](const Load& load) -> std::unique_ptr<Workload> {
            return std::make_unique<Broadcast>(load, "broadcast");
          },
          .gossips = true,
          .only_for_maelstrom = true};
}

// The workload `broadcast` under the name that Maelstrom uses for a grow-only set.
WorkloadInfo g_set() {
  return {.name = "g-set",
          .what = "grow-only sets: add a new member, read all members",
          .data = Operation::Kind::kSet,
          .make = [](const Load& load) -> std::unique_ptr<Workload> {
            if (load.many_sets) return std::make_unique<GrowingSets>(load);
            return std::make_unique<Broadcast>(load, "g-set");
          },
          .gossips = true,
          .ages = true};
}

}  // namespace workloads
