#include <gtest/gtest.h>

#include "harness/base/flag_row.h"
#include "harness/base/printable.h"
#include "harness/base/shell.h"

namespace harness {
namespace {

TEST(TypedText, NanIsNoNumber) {
  struct Load {
    double rate = 0;
  } load;
  const FlagRow<Load> row = rows::number({"rate"}, &Load::rate);
  EXPECT_TRUE(row.read(load, "0.5"));
  EXPECT_FALSE(row.read(load, "nan"));
}

TEST(TypedText, ABackslashInQuotesMeansWhatItDoesInAShell) {
  const std::vector<std::string> words = words_of(R"("a \"b\" \\ \n" 'c\')"), expected = {R"(a "b" \ \n)", R"(c\)"};
  EXPECT_EQ(words, expected);
}

TEST(TypedText, OverlongFormsAndSurrogatesAreNotPrinted) { EXPECT_EQ(defused("\xe0\x80\x9b \xed\xa0\x80"), "��� ���"); }

}  // namespace
}  // namespace harness
