// The workload `election`: clients ask the nodes for their term, and who leads in it.
#include "workloads/common.h"
#include "workloads/kind_usage.h"

namespace workloads {
namespace {

class Election : public Workload {
 public:
  Operation next(int64_t /*process*/, Random& /*random*/) override {
    return read_of(Operation::Kind::kElection, kKey, false);
  }
  Operation bind(int64_t /*process*/, Operation drawn) override { return drawn; }

  std::vector<std::string> written_keys() const override { return {kKey}; }
  Operation final_read(const std::string& key) const override { return read_of(Operation::Kind::kElection, key, true); }

 private:
  static constexpr const char* kKey = "leader";
};

}  // namespace

WorkloadInfo election() {
  return {.name = "election",
          .what = "asks each node for its term and leader; a term has at most one, and a majority elects one",
          .data = Operation::Kind::kElection,
          .make = [](const Load& /*load*/) -> std::unique_ptr<Workload> { return std::make_unique<Election>(); },
          .only_for_maelstrom = true};
}

namespace kinds {

KindUsage election() { return {.operations = {read_form(any_answer)}, .probe = std::nullopt}; }

}  // namespace kinds
}  // namespace workloads
