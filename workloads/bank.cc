// The workload `bank`: clients transfer money between accounts, and read all accounts at once. The total must not
// change.
#include <fmt/format.h>

#include <algorithm>

#include "workloads/common.h"
#include "workloads/kind_usage.h"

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

namespace kinds {
namespace {

using checkers::Map;
using checkers::Value;

bool parse_transfer(Words words, Operation& transfer) {
  if (words.size() != 3) return false;
  const int64_t from = number_in(words[0]).value_or(0), to = number_in(words[1]).value_or(0),
                amount = number_in(words[2]).value_or(0);
  transfer.value = Map{{"from", from}, {"to", to}, {"amount", amount}};
  return std::min({from, to, amount}) >= 1 && std::max(from, to) <= kAccounts && from != to;
}

Words print_transfer(const Operation& transfer) {
  return {to_json(transfer.value["from"]), to_json(transfer.value["to"]), to_json(transfer.value["amount"])};
}

Answer read_balances(const Operation&, const Value& answer) {
  Map balances;
  for (int64_t account = 1; account <= kAccounts; ++account) {
    balances.emplace_back(std::to_string(account), with_integers(answer[std::to_string(account)]));
    if (!balances.back().second.is_int())
      return expected_value(fmt::format("a balance of account {}", account), answer);
  }
  if (answer.map().size() > balances.size()) return expected_value(fmt::format("{} accounts", balances.size()), answer);
  return Value(std::move(balances));
}

}  // namespace

KindUsage bank() {
  return {.operations = {{.f = "transfer",
                          .operands = "FROM TO AMOUNT, with two account numbers from 1 to 8",
                          .parse = parse_transfer,
                          .print = print_transfer,
                          .keyed = false},
                         {.f = "read", .answer = read_balances, .writes = only_reads, .keyed = false}},
          .has_accounts = true};
}

}  // namespace kinds
}  // namespace workloads
