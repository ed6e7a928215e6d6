// Histories with one row for each operation. peoples_files_test.py tries many more through `harness check`.
#include <gtest/gtest.h>

#include "checkers/verdict.h"
#include "tests/checkers/formats/reading.h"

namespace checkers {
namespace {

Verdict verdict_on_rows(const std::string& text) { return judge(read(text).value()).verdict; }

TEST(Rows, MustStartAndEndInOneUnit) {
  EXPECT_EQ(error_of("f,value,start_ms,end_us\nwrite,1,1,2000\n"),
            "h:2:1: the start and the end must have the same unit");
  EXPECT_EQ(read("f,value,Start (µs),end_us\nwrite,1,1,2\n").value().events.back().time, Nanos(2'000));
}

TEST(Rows, WithTheErrorCodeZeroOfADataFrameAreAcknowledged) {
  EXPECT_EQ(read(R"({"f":"write","value":1,"start":1,"end":2,"error":0.0})").value().events.back().type,
            EventType::kOk);
}

TEST(Rows, MayBeginWithAMissingKeyOfAVersionedStore) {
  const auto ending_with = [](const std::string& value) {
    return verdict_on_rows(R"({"f":"get","output":"ErrNoKey","start":1,"end":2}
{"f":"put","input":{"value":"a","version":0},"output":"OK","start":3,"end":4}
{"f":"get","start":5,"end":6,"output":)" +
                           value + "}");
  };
  EXPECT_EQ(ending_with(R"({"value":"a","version":1})"), Verdict::kValid);
  EXPECT_EQ(ending_with(R"("ErrNoKey")"), Verdict::kInvalid);
}

TEST(Rows, ThatTellOfAFailureInAnotherColumnProveNoLoss) {
  const auto counter = [](const std::string& column, const std::string& cell, const std::string& shown) {
    return verdict_on_rows("f,value,start,end," + column + "\nadd,1,1,2," + cell + "\nread," + shown +
                           ",3,4,\nadd,1,5,6,\n");
  };
  EXPECT_EQ(counter("status", "503", "0"), Verdict::kValid);
  EXPECT_EQ(counter("Success", "false", "0"), Verdict::kValid);
  EXPECT_EQ(counter("status", "200", "0"), Verdict::kInvalid);
  EXPECT_EQ(counter("latency", "503", "0"), Verdict::kInvalid);
  EXPECT_EQ(counter("status", "503", "2"), Verdict::kInvalid);
}

}  // namespace
}  // namespace checkers
