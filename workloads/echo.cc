// The workload `echo`: each message must come back unchanged.
#include "workloads/kind_usage.h"
#include "workloads/workload.h"

namespace workloads {
namespace {

class Echo : public Workload {
 public:
  Operation next(int64_t process, Random& /*random*/) override { return bind(process, message()); }
  // Every message is unique, so that an answer to the wrong message is noticed.
  Operation bind(int64_t /*process*/, Operation drawn) override {
    drawn.value = "message " + std::to_string(++sent_);
    return drawn;
  }

  std::vector<std::string> written_keys() const override { return {kKey}; }
  Operation final_read(const std::string& /*key*/) const override {
    Operation operation = message();
    operation.value = "the last message";
    operation.final = true;
    return operation;
  }

 private:
  static constexpr const char* kKey = "echo";

  static Operation message() {
    Operation operation;
    operation.kind = Operation::Kind::kEcho;
    operation.f = "echo";
    operation.key = kKey;
    return operation;
  }

  int64_t sent_ = 0;
};

}  // namespace

WorkloadInfo echo() {
  return {.name = "echo",
          .what = "sends messages that must be echoed back unchanged",
          .data = Operation::Kind::kEcho,
          .make = [](const Load& /*load*/) -> std::unique_ptr<Workload> { return std::make_unique<Echo>(); }};
}

namespace kinds {

KindUsage echo() {
  return {.operations = {{.f = "echo", .answer = any_answer, .writes = only_reads}},
          .ping = checkers::Map{{"f", "echo"}, {"key", "echo:ping"}, {"value", "ping"}},
          .probe = std::nullopt};
}

}  // namespace kinds
}  // namespace workloads
