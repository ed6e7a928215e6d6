// Tests that the evidence for a bad read (its witness) includes no operation that began after the read returned. The
// histories are random: a read may show any value, even one that is written later or whose write fails.
#include <gtest/gtest.h>

#include <set>

#include "checkers/operations.h"
#include "tests/checkers/cases.h"

namespace checkers {
namespace {

enum class Data { kRegister, kCasRegister, kText, kQueue, kGrowingSet, kCounter, kCart };

struct Blamer {
  std::string name;
  Data data;
  std::string checker;
  bool unique;  // no value is written twice
};

class RandomClients {
 public:
  RandomClients(const Blamer& blamer, Choices& choices)
      : data_(blamer.data), unique_(blamer.unique), choices_(choices), scenario_(data_ == Data::kCart ? "cart" : "") {}

  History run() {
    int64_t processes[] = {0, 1, 2}, fresh = 3;
    while (choices_.more()) {
      int64_t& process = processes[choices_.below(3)];
      if (!scenario_.is_open(process)) {
        invoke(process);
      } else if (!scenario_.ends_badly(process, choices_.below(6), fresh)) {
        scenario_.ok(process, scenario_.open(process).value.is_null() ? shown() : Value());
      }
    }
    return scenario_.history;
  }

 private:
  int any_number() { return 1 + static_cast<int>(choices_.below(static_cast<uint32_t>(unique_ ? written_ + 2 : 3))); }
  static std::string piece(int number) { return "<" + std::to_string(number) + ">"; }

  void invoke(int64_t process) {
    if (choices_.one_in(2)) {
      scenario_.invoke(process, data_ == Data::kQueue ? "dequeue" : data_ == Data::kText ? "get" : "read", "k");
      return;
    }
    const int number = unique_ ? ++written_ : any_number();
    if (data_ == Data::kText) {
      scenario_.invoke(process, choices_.one_in(4) ? "put" : "append", "k", piece(number));
    } else if (data_ == Data::kCart) {
      scenario_.invoke(process, "add", "k", addition("milk", 1, piece(number)));
    } else if (data_ == Data::kCasRegister && choices_.one_in(2)) {
      scenario_.invoke(process, "cas", "k", List{any_number(), number});
    } else {
      const bool writes = data_ == Data::kRegister || data_ == Data::kCasRegister;
      scenario_.invoke(process, writes ? "write" : data_ == Data::kQueue ? "enqueue" : "add", "k", number);
    }
  }

  Value shown() {
    const int one = any_number(), other = any_number();
    if (data_ == Data::kText) return piece(one) + (choices_.one_in(2) ? piece(other) : "");
    if (data_ == Data::kCart) return cart({{"milk", {{piece(one), 1}}}});
    if (data_ == Data::kGrowingSet) return one == other ? List{one} : List{one, other};
    return one;
  }

  const Data data_;
  const bool unique_;
  Choices& choices_;
  Scenario scenario_;
  int written_ = 0;
};

// Looks among the operations that a witness cites for one that began after all the cited reads had returned. Returns
// null if there is none.
const Operation* blamed_too_late(const Operations& operations, const Witness& witness) {
  const std::set<int64_t> named(witness.events.begin(), witness.events.end());
  int64_t last_seen = -1;
  const Operation* last_begun = nullptr;
  for (const Operation& operation : operations.all()) {
    if (!named.contains(operation.invoked)) continue;
    last_begun = &operation;
    const bool sees = operation.argument().is_null() || operation.f() == "cas";
    if (sees && operation.ok()) last_seen = std::max(last_seen, operation.returned);
  }
  return last_seen >= 0 && last_begun->invoked > last_seen ? last_begun : nullptr;
}

class Blame : public testing::TestWithParam<Blamer> {};

TEST_P(Blame, NeverFallsOnWhatBeganAfterTheRead) {
  const Blamer& blamer = GetParam();
  CheckOptions how;
  how.only = {blamer.checker};
  how.quorums = Quorums{3, 2, 2};
  int proofs = 0;
  for_each_case(2500, 90, [&](Choices& choices) {
    const History history = RandomClients(blamer, choices).run();
    const Operations operations(history);
    const Judgement judgement = judge(history, how);
    for (const Witness& witness : result_of(judgement, blamer.checker).witnesses) {
      // Skip causal violations other than ThinAir. Causal order ignores real time, so such a violation may legitimately
      // involve a write that began after the read.
      if (blamer.checker == "causal" && witness.anomaly != "ThinAir") continue;
      ++proofs;
      EXPECT_EQ(blamed_too_late(operations, witness), nullptr) << witness.anomaly << ": " << witness.explanation;
    }
  });
  EXPECT_GT(proofs, 20) << "too few histories were invalid to show anything";
}

INSTANTIATE_TEST_SUITE_P(Proofs, Blame,
                         testing::Values(Blamer{"LinearizableByZones", Data::kRegister, "linearizable", true},
                                         Blamer{"LinearizableCasByZones", Data::kCasRegister, "linearizable", true},
                                         Blamer{"LinearizableBySearch", Data::kCasRegister, "linearizable", false},
                                         Blamer{"LinearizableTexts", Data::kText, "linearizable", true},
                                         Blamer{"LinearizableTextsBySearch", Data::kText, "linearizable", false},
                                         Blamer{"Regular", Data::kRegister, "regular", false},
                                         Blamer{"Safe", Data::kRegister, "safe", false},
                                         Blamer{"QuorumReadsOfRegisters", Data::kRegister, "quorum-reads", true},
                                         Blamer{"QuorumReadsOfCounters", Data::kCounter, "quorum-reads", false},
                                         Blamer{"Sessions", Data::kRegister, "sessions", true},
                                         Blamer{"Causal", Data::kRegister, "causal", true},
                                         Blamer{"Queue", Data::kQueue, "queue", false},
                                         Blamer{"TotalQueue", Data::kQueue, "total-queue", true},
                                         Blamer{"SetFull", Data::kGrowingSet, "set-full", false},
                                         Blamer{"StrongSet", Data::kGrowingSet, "strong-set", true},
                                         Blamer{"Counter", Data::kCounter, "counter", false},
                                         Blamer{"Cart", Data::kCart, "cart", true}),
                         [](const auto& parameter) { return parameter.param.name; });

TEST(FailedWrites, AreBlamedOnlyIfTheyBeganBeforeTheReadWasOver) {
  for (const char* checker : {"linearizable", "regular"}) {
    Scenario early = elsewhere(), late = elsewhere();
    early.invoke(0, "read", "k").invoke(1, "write", "k", 1).fail(1).ok(0, 1);
    late.invoke(0, "read", "k").ok(0, 1).invoke(1, "write", "k", 1).fail(1);
    EXPECT_EQ(check(early.history, checker).witnesses.at(0).anomaly, "failed write seen") << checker;
    EXPECT_EQ(check(late.history, checker).witnesses.at(0).anomaly, "value from nowhere") << checker;
  }
}

}  // namespace
}  // namespace checkers
