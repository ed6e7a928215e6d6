#include "harness/simulation/maelstrom/answer_book.h"

#include <gtest/gtest.h>

namespace harness::maelstrom {
namespace {

TEST(AnswerBook, CutsALongAnswerBetweenCharacters) {
  std::string text = "x";
  while (text.size() < 300) text += "é";
  AnswerBook book;
  book.answered("c1", "read", checkers::Map{{"a", text}, {"in_reply_to", 1}}, "it has no value");
  EXPECT_TRUE(book.malformed().ends_with("é…, but it has no value.")) << book.malformed();
}

}  // namespace
}  // namespace harness::maelstrom
