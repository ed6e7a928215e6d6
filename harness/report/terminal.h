// Writes output for people. Colours are used only on a terminal, and not if NO_COLOR is set (no-color.org) or TERM is
// dumb.
//
// Control characters in the output are made harmless (harness/base/printable.h), so callers may print any text from a
// history or a node. Only the colour codes of paint() get through.
#pragma once

#include <cstdio>
#include <string>
#include <string_view>

#include "harness/base/printable.h"

namespace harness {

enum class Colour { kNone, kBold, kDim, kGreen, kRed, kYellow, kCyan };

// How much is printed: kBrief for a run, kFigures for an imported history, and kFull with -v.
enum class Detail { kBrief, kFigures, kFull };

class Terminal {
 public:
  explicit Terminal(std::FILE* stream);
  // This constructor is for tests.
  Terminal(std::FILE* stream, bool interactive, bool colours)
      : stream_(stream), interactive_(interactive), colours_(colours) {}

  bool interactive() const { return interactive_; }
  int columns() const;  // the width of the window; kTextColumns for a file or a pipe
  int width() const;    // the width for wrapping: columns(), limited to kLeastColumns … kTextColumns

  void print_line(std::string_view text);

  // Shows plain text in a line that the next call replaces. A file or a pipe gets an ordinary line instead.
  void show_status(std::string_view text);
  void clear_status();

  // Marks `text` to be printed in a colour. The result is for print_line() only.
  std::string paint(Colour colour, std::string_view text) const;

  static constexpr int kTextColumns = 100;
  static constexpr int kLeastColumns = 40;

 private:
  void write(const std::string& bytes);

  std::FILE* stream_;
  bool interactive_;
  bool colours_;
  bool has_status_ = false;
};

// The columns that a text takes: its UTF-8 characters, without colours.
int width_of(std::string_view text);
// Fills a text with spaces up to `width` columns: pad() on the right, and pad_left() on the left.
std::string pad(std::string_view text, int width);
std::string pad_left(std::string_view text, int width);
// Cuts plain text to `width` columns, and ends it with "…" if something was cut.
std::string clip(std::string_view text, int width);
// Wraps `text`, which starts at column `indent`, into lines of at most `width` columns. Lines after the first are
// indented by `indent`. Existing line breaks are kept. A word is never split across lines, but is clipped after 500
// characters.
std::string wrap(std::string_view text, int indent, int width = Terminal(stdout).width());

}  // namespace harness
