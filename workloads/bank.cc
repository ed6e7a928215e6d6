// The workload `bank`: clients transfer money between accounts, and read all accounts at once. The total must not
// change.
#include "workloads/common.h"

namespace workloads {
namespace {

using checkers::Map;

constexpr int kBankReadPercent = 50;
constexpr uint64_t kMostMoved = 5;

class Bank : public Workload {
 public:
  Operation next(int64_t process, Random& random) override {
    if (random.chance(kBankReadPercent)) return bind(process, read_of(Operation::Kind::kBank, "", false));
    const uint64_t from = random.below(kAccounts), further = 1 + random.below(kAccounts - 1);
    Operation transfer;
    transfer.kind = Operation::Kind::kBank;
    transfer.f = "transfer";
    transfer.value = Map{{"from", static_cast<int64_t>(1 + from)},
                         {"to", static_cast<int64_t>(1 + (from + further) % kAccounts)},
                         {"amount", static_cast<int64_t>(1 + random.below(kMostMoved))}};
    return bind(process, std::move(transfer));
  }
  Operation bind(int64_t /*process*/, Operation drawn) override { return drawn; }

  // The whole bank is one key, whose name is empty.
  std::vector<std::string> written_keys() const override { return {""}; }
  Operation final_read(const std::string& key) const override { return read_of(Operation::Kind::kBank, key, true); }
};

}  // namespace

WorkloadInfo bank() {
  return {.name = "bank",
          .what = "transfers money between bank accounts; the total must not change",
          .data = Operation::Kind::kBank,
          .make = [](const Load& /*load*/) -> std::unique_ptr<Workload> { return std::make_unique<Bank>(); }};
}

}  // namespace workloads
