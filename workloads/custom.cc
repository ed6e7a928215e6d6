// The workload `custom`: a program of the user's draws the operations. Only `read` has a meaning here.
#include <map>

#include "checkers/explain.h"
#include "workloads/key_log.h"
#include "workloads/workload.h"

namespace workloads {
namespace {

class Custom : public Workload {
 public:
  explicit Custom(const Load& load) : draw_(load.draw) {}

  // After a failure it reads, until the run has ended.
  Operation next(int64_t process, Random& random) override {
    Operation operation = read_of("");
    if (!draw_ || !failure_.empty()) return bind(process, std::move(operation));
    const auto drawn = draw_({process, static_cast<int64_t>(random.next() >> 32), last_[process]});
    if (!drawn) {
      failure_ = drawn.error();
    } else if (!is_operation(*drawn)) {
      failure_ = "draw returned " + checkers::excerpt(to_json(*drawn)) +
                 R"(: it must be like {"f":"put","key":"k","input":1})";
    } else {
      operation.f = (*drawn)["f"].string();
      operation.key = (*drawn)["key"].string();
      operation.value = (*drawn)["input"];
    }
    return bind(process, std::move(operation));
  }

  Operation bind(int64_t /*process*/, Operation drawn) override {
    keys_.note(drawn.key);
    return drawn;
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    last_.erase(process);
    if (outcome == checkers::EventType::kOk)
      last_[process] =
          checkers::Map{{"f", operation.f}, {"key", operation.key}, {"input", operation.value}, {"output", value}};
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override {
    Operation operation = read_of(key);
    operation.final = true;
    return operation;
  }
  std::string failure() const override { return failure_.empty() ? "" : "[workload] command: " + failure_; }

 private:
  static Operation read_of(const std::string& key) {
    Operation operation;
    operation.kind = Operation::Kind::kCustom;
    operation.f = "read";
    operation.key = key;
    return operation;
  }
  static bool is_operation(const checkers::Value& drawn) {
    for (const auto& [name, value] : drawn.map()) {
      if (name != "f" && name != "input" && (name != "key" || !(value.is_string() || value.is_null()))) return false;
    }
    return !drawn["f"].string().empty();
  }

  const Draw draw_;
  KeyLog keys_;
  std::map<int64_t, checkers::Value> last_;  // of each process, if it was answered
  std::string failure_;
};

}  // namespace

WorkloadInfo custom() {
  return {.name = "custom",
          .what = "operations that a program of the target file draws, judged by its model",
          .data = Operation::Kind::kCustom,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Custom>(load); },
          .order = checkers::Guarantees::Order::kLinearizable};
}

}  // namespace workloads
