// How a run ended is in its history, so that the run and every later check give the same verdict.
#include "checkers/judge/conclusion.h"

#include <gtest/gtest.h>

#include "checkers/durability/recovery.h"
#include "tests/checkers/formats/reading.h"

namespace checkers {
namespace {

Judgement after_phase(std::string_view phase, const std::string& value_read) {
  History history =
      read("0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read " + value_read + "\n").value();
  history.phases.push_back({Nanos(0), std::string(phase)});
  return judge(history);
}

TEST(Conclusion, ARunThatEndedEarlyIsNotValidButMayBeInvalid) {
  EXPECT_EQ(after_phase("end", "1").verdict, Verdict::kValid);
  for (const std::string_view phase : {kCutShort, kStoppedEarly}) {
    const Judgement judgement = after_phase(phase, "1");
    EXPECT_EQ(judgement.verdict, Verdict::kUnknown);
    EXPECT_EQ(judgement.results.back().obstacle.kind, Unknown::kInterrupted);
    EXPECT_EQ(after_phase(phase, "nil").verdict, Verdict::kInvalid);
  }
}

TEST(Conclusion, ARunThatLostAHostIsNeitherValidNorInvalid) {
  for (const char* value : {"1", "nil"}) {
    const Judgement judgement = after_phase(kLostHost, value);
    EXPECT_EQ(judgement.verdict, Verdict::kUnknown);
    EXPECT_EQ(judgement.results.back().checker, kCompletionResult);
    EXPECT_EQ(std::ranges::count(judgement.results, Verdict::kInvalid, &Result::verdict), 0);
  }
}

}  // namespace
}  // namespace checkers
