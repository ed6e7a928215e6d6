// The workload `unique-ids`: clients ask for ids, and no id may be handed out twice.
#include "workloads/kind_usage.h"
#include "workloads/workload.h"

namespace workloads {
namespace {

class UniqueIds : public Workload {
 public:
  Operation next(int64_t /*process*/, Random& /*random*/) override { return generate(false); }
  Operation bind(int64_t /*process*/, Operation drawn) override { return drawn; }

  std::vector<std::string> written_keys() const override { return {kKey}; }
  Operation final_read(const std::string& /*key*/) const override { return generate(true); }

 private:
  static constexpr const char* kKey = "ids";

  static Operation generate(bool final) {
    Operation operation;
    operation.kind = Operation::Kind::kUniqueIds;
    operation.f = "generate";
    operation.key = kKey;
    operation.final = final;
    return operation;
  }
};

}  // namespace

WorkloadInfo unique_ids() {
  return {.name = "unique-ids",
          .what = "generates ids, which must all be different",
          .data = Operation::Kind::kUniqueIds,
          .make = [](const Load& /*load*/) -> std::unique_ptr<Workload> { return std::make_unique<UniqueIds>(); }};
}

namespace kinds {

KindUsage unique_ids() {
  const auto read_id = [](const Operation&, const checkers::Value& id) {
    return id.is_null() ? expected_value("an id", id) : Answer(id);
  };
  return {.operations = {{.f = "generate", .answer = read_id}},
          .ping = checkers::Map{{"f", "generate"}, {"key", "unique-ids:ping"}},
          .probe = std::nullopt};
}

}  // namespace kinds
}  // namespace workloads
