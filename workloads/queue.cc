// The workload `queue`. Every element must come out once, in any order. At the end the queues are emptied. Some queues
// ("cold" ones) get no dequeues before then.
#include <map>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"

namespace workloads {
namespace {

constexpr int kDequeuePercent = 48;  // below 50, so that queues are usually not empty

class Queue : public Workload {
 public:
  explicit Queue(const Load& load) : pool_(KeyPool::shaped({.prefix = "queue"}, load)) {}

  Operation next(int64_t process, Random& random) override {
    const KeyPool::Pick pick = pool_.pick(random);
    const bool takes = random.chance(kDequeuePercent) && !pick.cold && !pick.first;
    return bind(process, operation_of(takes ? "dequeue" : "enqueue", pick.key));
  }

  // Elements are unique per key.
  Operation bind(int64_t /*process*/, Operation drawn) override {
    keys_.note(drawn.key);
    if (drawn.f == "enqueue") drawn.value = "e" + std::to_string(++uses_[drawn.key].put);
    return drawn;
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override {
    Operation operation = operation_of("dequeue", key);
    operation.final = true;
    return operation;
  }
  // Stops emptying a queue when it is empty, or when more elements came out than were ever put in, which already shows
  // a violation.
  bool has_more(const std::string& key, const checkers::Value& value) override {
    Use& use = uses_[key];
    return !value.is_null() && use.emptied++ < use.put;
  }

 private:
  struct Use {
    int64_t put = 0;
    int64_t emptied = 0;  // elements that came out at the end
  };

  static Operation operation_of(const char* f, const std::string& key) {
    Operation operation;
    operation.kind = Operation::Kind::kQueue;
    operation.f = f;
    operation.key = key;
    return operation;
  }

  KeyPool pool_;
  KeyLog keys_;
  std::map<std::string, Use> uses_;
};

}  // namespace

WorkloadInfo queue() {
  return {
      .name = "queue",
      .what =
          "unordered queues: every element must be dequeued once, at the latest when the queue is drained at the end",
      .data = Operation::Kind::kQueue,
      .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Queue>(load); }};
}

namespace kinds {

KindUsage queue() {
  return {.operations = {{"enqueue"}, {.f = "dequeue", .answer = string_or_null}},
          .ping = checkers::Map{{"f", "dequeue"}, {"key", "queue:ping"}},
          .has_strings = true};
}

}  // namespace kinds
}  // namespace workloads
