#include "harness/report/terminal.h"

#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <random>
#include <string>

namespace harness {

namespace {

bool wants_colours(bool interactive) {
  const char* no_color = getenv("NO_COLOR");
  if (!interactive || (no_color != nullptr && *no_color != '\0')) return false;
  const char* term = getenv("TERM");
  return term != nullptr && std::string_view(term) != "dumb";
}

std::string_view code_of(Colour colour) {
  switch (colour) {
    case Colour::kNone:
      return "";
    case Colour::kBold:
      return "[1m";
    case Colour::kDim:
      return "[2m";
    case Colour::kGreen:
      return "[32m";
    case Colour::kRed:
      return "[1;31m";
    case Colour::kYellow:
      return "[33m";
    case Colour::kCyan:
      return "[36m";
  }
  return "";
}

constexpr const char* kEraseLine = "\r\x1b[K";

bool starts_character(char byte) { return (static_cast<unsigned char>(byte) & 0xc0) != 0x80; }

// Returns the placeholder that paint() writes instead of the ESC character. Printing turns the placeholder back into
// ESC. The placeholder is random, so that text from a node cannot imitate it.
const std::string& own_escape() {
  static const std::string escape = [] {
    std::random_device random;
    return "\x1b" + std::to_string(random()) + std::to_string(random());
  }();
  return escape;
}

std::string bytes_to_print(std::string_view text) {
  std::string bytes;
  for (size_t at = text.find(own_escape()); at != std::string_view::npos; at = text.find(own_escape())) {
    bytes += defused(text.substr(0, at)) + '\x1b';
    text.remove_prefix(at + own_escape().size());
  }
  return bytes + defused(text);
}

// The length in bytes of the colour code at the start of `text`, or 0 if there is none.
size_t escape_length(std::string_view text) {
  if (!text.starts_with(own_escape())) return 0;
  size_t end = text.find('m');
  return end == std::string_view::npos ? 0 : end + 1;
}

// Longer words are clipped. A key or a name may be megabytes long.
constexpr int kLongestWord = 500;

void wrap_line(std::string& out, std::string_view line, int indent, int width, int& column) {
  // If the line is indented, its continuation lines are too.
  size_t own = line.find_first_not_of(' ');
  if (own == std::string_view::npos) own = line.size();
  out.append(own, ' ');
  column += static_cast<int>(own);
  line.remove_prefix(own);
  bool first_word = true;
  while (!line.empty()) {
    size_t end = line.find(' ');
    std::string_view word = line.substr(0, end);
    std::string clipped;
    if (word.size() > static_cast<size_t>(kLongestWord)) word = clipped = clip(word, kLongestWord);
    int length = width_of(word);
    if (!first_word && column + 1 + length > width) {
      out += '\n';
      out.append(static_cast<size_t>(indent) + own, ' ');
      column = indent + static_cast<int>(own);
    } else if (!first_word) {
      out += ' ';
      ++column;
    }
    out += word;
    column += length;
    first_word = false;
    line = end == std::string_view::npos ? std::string_view() : line.substr(end + 1);
  }
}

}  // namespace

Terminal::Terminal(std::FILE* stream)
    : stream_(stream), interactive_(isatty(fileno(stream)) == 1), colours_(wants_colours(interactive_)) {}

int Terminal::columns() const {
  winsize size{};
  if (ioctl(fileno(stream_), TIOCGWINSZ, &size) == 0 && size.ws_col > 0) return size.ws_col;
  return kTextColumns;
}

int Terminal::width() const { return std::clamp(columns(), kLeastColumns, kTextColumns); }

void Terminal::print_line(std::string_view text) { write(bytes_to_print(text) + '\n'); }

void Terminal::show_status(std::string_view text) {
  if (!interactive_) return print_line(text);
  write(kEraseLine + bytes_to_print(paint(Colour::kCyan, clip(text, columns() - 1))));
  has_status_ = true;
}

void Terminal::clear_status() {
  if (has_status_) write(kEraseLine);
  has_status_ = false;
}

void Terminal::write(const std::string& bytes) {
  std::fwrite(bytes.data(), 1, bytes.size(), stream_);
  std::fflush(stream_);
}

std::string Terminal::paint(Colour colour, std::string_view text) const {
  if (!colours_ || colour == Colour::kNone) return std::string(text);
  return own_escape() + std::string(code_of(colour)) + std::string(text) + own_escape() + "[0m";
}

int width_of(std::string_view text) {
  int width = 0;
  while (!text.empty()) {
    if (size_t escape = escape_length(text); escape > 0) {
      text.remove_prefix(escape);
      continue;
    }
    if (starts_character(text[0])) ++width;
    text.remove_prefix(1);
  }
  return width;
}

std::string pad(std::string_view text, int width) {
  std::string out(text);
  int missing = width - width_of(text);
  if (missing > 0) out.append(static_cast<size_t>(missing), ' ');
  return out;
}

std::string pad_left(std::string_view text, int width) {
  int missing = width - width_of(text);
  return std::string(missing > 0 ? static_cast<size_t>(missing) : 0, ' ') + std::string(text);
}

std::string clip(std::string_view text, int width) {
  if (width_of(text) <= width) return std::string(text);
  std::string out;
  int kept = 0;
  for (char byte : text) {
    if (starts_character(byte) && kept++ >= width - 1) break;
    out += byte;
  }
  return out + "…";
}

std::string wrap(std::string_view text, int indent, int width) {
  std::string out;
  int column = indent;
  while (true) {
    size_t end = text.find('\n');
    wrap_line(out, text.substr(0, end), indent, width, column);
    if (end == std::string_view::npos) return out;
    text.remove_prefix(end + 1);
    out += '\n';
    if (!text.empty()) out.append(static_cast<size_t>(indent), ' ');
    column = indent;
  }
}

}  // namespace harness
