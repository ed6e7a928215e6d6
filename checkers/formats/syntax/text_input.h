// The text of a stream, as UTF-8. Used by the readers of histories.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

namespace checkers {

// Reads a stream as UTF-8 text. It also accepts a byte-order mark, and UTF-16 as PowerShell writes it. A character that
// is cut off by the end of the stream is dropped.
class TextInput {
 public:
  explicit TextInput(std::istream& in) : in_(in) {}

  // Returns the start of the text without consuming it. It has at least so many bytes, if the stream has.
  std::string_view head(size_t least = 0);
  // Reads the next block of whole lines. The last line of the stream may lack its newline. Returns false at the end.
  bool next(std::string& block);
  std::string all();  // reads the rest
  // Prefetches the next block, and may run on any thread. Does nothing for a pipe, because reading a pipe could block.
  void fetch_ahead();
  // The approximate number of bytes still to be read, or 0 if the stream does not know.
  size_t size();
  // Why the stream broke off before its end, or an empty string.
  const std::string& failure() const { return failure_; }

  static constexpr size_t kBlock = size_t{8} << 20;

 private:
  enum class Encoding { kUtf8, kUtf16Little, kUtf16Big };

  void fill(size_t bytes);
  // Detects the encoding and the line ends from the first bytes, and removes a byte-order mark.
  void begin();
  std::string from_utf16(std::string_view units);

  std::istream& in_;
  std::string held_;  // text that was read but not yet returned
  std::string cut_;   // UTF-16: the beginning of a character whose rest was not read yet
  std::string failure_;
  Encoding encoding_ = Encoding::kUtf8;
  bool ends_lines_with_returns_ = false;  // lines end in '\r' alone, as some spreadsheets write them
  bool begun_ = false;
};

// Converts a short text in memory to UTF-8, in the same way as TextInput converts a stream.
std::string as_utf8(const std::string& bytes);

}  // namespace checkers
