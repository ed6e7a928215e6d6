// A bank: transfers between accounts keep their total.
#include <fmt/format.h>

#include "checkers/durability/tally.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct Transfer : Semantics {
  Words request(const Operation& transfer) const override {
    const Value& value = transfer.argument();
    if (!value["amount"].is_int()) return Semantics::request(transfer);
    return fmt::format("transfers {} from account {} to account {}", plain_text(value["amount"]),
                       plain_text(value["from"]), plain_text(value["to"]));
  }
};

void judge_balances(DurabilityTally& tally) {
  judge_bank_end(tally);
  tally.conclusion =
      fmt::format("the final balances {} {}", tally.findings.count() == 0 ? "follow from" : "do not follow from the",
                  count(tally.judged, "acknowledged transfer"));
}

std::optional<Recognition> recognise_bank(const Samples& samples) {
  if (!samples.has("transfer") || !samples.has_only({"transfer", "read"})) return std::nullopt;
  Recognition found{Recognition::kNames, "bank"};
  if (!samples.asked("transfer").is_map() && !samples.asked("transfer").is_list()) {
    found.misfit = "transfers name no accounts; pass --checker bank to check only the reads";
  } else if (asks_for_something(samples.asked("read")) && !(samples.asked("read") == samples.answered("read"))) {
    return with_unexpected_argument(found, ", which may select some of the accounts; pass --checker bank to ignore it");
  }
  return found;
}

}  // namespace

KindRules bank() {
  return {.name = "bank",
          .describe = describe_as<Transfer, Op::kTransfer>,
          .checkers = {"bank", "durability"},
          .durability =
              DurabilityRule{
                  "the final balances result from all acknowledged transfers, plus some of those of unknown outcome",
                  judge_balances},
          .recognise = recognise_bank,
          .imported = {{.name = "bank", .checkers = {"bank"}, .holds = Holds::kAlways}},
          .readers = {"bank"},
          .shapes = {{" transfer ", kAnything, kUnread}, {" read "}}};
}

}  // namespace checkers::kinds
