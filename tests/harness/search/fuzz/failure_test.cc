// The names of findings, and which of them a list of known findings covers.
#include "harness/search/fuzz/failure.h"

#include <gtest/gtest.h>

#include "harness/search/fuzz/known.h"
#include "harness/search/fuzz/run_effects.h"

namespace harness {
namespace {

FailureClass loss_that_needs(const Needs& needs) { return {"set", "lost element", "", Symptom::kLost, needs}; }

FailureClass loss_in(const std::string& file) {
  return loss_that_needs({need_of(FileEffect{.kind = FileEffect::Kind::kUndone, .file = file})});
}

bool hides(const FailureClass& known, const FailureClass& other) { return KnownFindings{{to_text(known)}}.has(other); }

TEST(NamesOfFindings, NumberedFilesShareANameThatCoversNoOtherFile) {
  EXPECT_EQ(to_text(loss_in("wal/segment12.0a3f.log")), "data is lost (needs unsynced write to wal/segment#.#.log)");
  EXPECT_TRUE(hides(loss_in("wal0"), loss_in("wal17")));
  for (const char* known : {"wal0", "000017", "", "*"}) {
    EXPECT_TRUE(hides(loss_in(known), loss_in(known))) << known;
    for (const char* other : {"meta", "meta0", "wal"}) EXPECT_FALSE(hides(loss_in(known), loss_in(other))) << known;
  }
}

TEST(NamesOfFindings, AFailureThatWasNotNamedIsNeverKnown) {
  const FailureClass unnamed{"set", "lost element", "", Symptom::kLost};
  for (const char* line : {"data is lost", "set: lost element", "*", "data is lost*"}) {
    EXPECT_FALSE(KnownFindings{{line}}.has(unnamed)) << line;
    EXPECT_TRUE(KnownFindings{{line}}.has(loss_in("log"))) << line;
  }
  EXPECT_FALSE(hides(unnamed, unnamed));
}

TEST(NamesOfFindings, AStoredFailureIsTheSameWhateverItsFaultsAreCalled) {
  for (const FailureClass& failure :
       {loss_in("a and b"), loss_that_needs({}),
        loss_that_needs({{Need::Kind::kCustom, "restart"}, {Need::Kind::kAway}}),
        FailureClass{"set", "lost element", "", Symptom::kLost}, FailureClass{"crashes", "crash", "fatal: *"},
        FailureClass{"election", "two leaders", "", Symptom::kOther, Needs()}})
    EXPECT_EQ(failure_in(to_value(failure)), failure) << to_text(failure);
}

TEST(NamesOfFindings, AFileWithoutTheListOfFaultsKeepsItsNames) {
  const checkers::Value stored = checkers::Map{
      {"checker", "set"}, {"anomaly", "lost element"}, {"symptom", "data is lost"}, {"needs", "restart and stall"}};
  EXPECT_EQ(to_text(failure_in(stored)), "data is lost (needs restart and stall)");
}

}  // namespace
}  // namespace harness
