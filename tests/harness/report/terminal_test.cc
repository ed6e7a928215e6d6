#include "harness/report/terminal.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

std::string printed_in_green(const std::string& text, bool colours) {
  std::FILE* file = std::tmpfile();
  Terminal terminal(file, true, colours);
  terminal.print_line(terminal.paint(Colour::kGreen, text));
  std::string bytes(static_cast<size_t>(std::ftell(file)), '\0');
  std::rewind(file);
  bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file));
  std::fclose(file);
  return bytes;
}

TEST(Terminal, ColoursOnlyWhereTheyAreWanted) {
  EXPECT_EQ(printed_in_green("ok", true), "\x1b[32mok\x1b[0m\n");
  EXPECT_EQ(printed_in_green("ok", false), "ok\n");
}

TEST(Terminal, PrintsNoControlCharacterButItsOwnColours) {
  EXPECT_EQ(printed_in_green("a\x1b[32mb\x1b]0;title\a\r\b", true), "\x1b[32ma�[32mb�]0;title���\x1b[0m\n");
}

TEST(Text, WidthCountsCharactersAndNoColours) {
  EXPECT_EQ(width_of("3 µs │ ✓"), 8);
  EXPECT_EQ(width_of(Terminal(stdout, true, true).paint(Colour::kGreen, "ok")), 2);
  EXPECT_EQ(pad("µ", 3), "µ  ");
  EXPECT_EQ(pad_left("µ", 3), "  µ");
}

TEST(Text, ClippingKeepsWholeCharacters) {
  EXPECT_EQ(clip("µµµµ", 4), "µµµµ");
  EXPECT_EQ(clip("µµµµµ", 4), "µµµ…");
}

TEST(Text, OfOthersGivesNoOrdersToTheTerminal) {
  EXPECT_EQ(defused("a\x1b[2Jb\rc\u009Bd"), "a�[2Jb�c�d");
  EXPECT_EQ(defused("µ\tone\r\ntwo\n"), "µ\tone\ntwo\n");
  EXPECT_EQ(defused("\x9b\xff✓\xe2\x9c"), "��✓��") << "bytes that are not UTF-8";
  EXPECT_EQ(on_one_line("b\n  ✓ valid"), "b\\n  ✓ valid");
}

TEST(Text, WrapsWordsAndIndentsWhatFollows) {
  EXPECT_EQ(wrap("one two three", 2, 9), "one two\n  three");
  EXPECT_EQ(wrap("one\n  two three", 2, 10), "one\n    two\n    three");
  EXPECT_EQ(wrap("averylongwordthatfitsnowhere a", 2, 10), "averylongwordthatfitsnowhere\n  a");
  EXPECT_EQ(wrap("", 2, 10), "");
}

TEST(Text, AWordWithoutEndIsClipped) {
  const std::string text = wrap("key " + std::string(1'000'000, 'x') + " is read", 2);
  EXPECT_EQ(width_of(text.substr(text.find('x'), text.find("…") + 3 - text.find('x'))), 500);
  EXPECT_EQ(text.substr(text.size() - 7), "is read");
}

}  // namespace
}  // namespace harness
