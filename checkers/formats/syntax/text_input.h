// The text of a stream, as UTF-8. Used by the readers of histories.
#pragma once

#include <expected>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>

namespace checkers {

// Reads a stream as UTF-8 text. Only a byte-order mark makes it UTF-16; the encoding is never guessed. The readers
// refuse bytes that are not UTF-8, because they know the line, and because one format is binary.
class TextInput {
 public:
  explicit TextInput(std::istream& in) : in_(in) {}

  // Returns the start of the text without consuming it. It has at least so many bytes, if the stream has.
  std::string_view head(size_t least = 0);
  // Reads the next block of whole lines. The last line of the stream may lack its newline. Returns false at the end.
  // A character that is cut off by the end of the stream is dropped, so that a killed writer leaves only half a line.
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
  void fill(size_t bytes);
  // Takes the byte-order mark and the line ends from the first bytes.
  void begin();
  std::string from_utf16(std::string_view units);
  void give_up(std::string reason);

  std::istream& in_;
  std::string held_;  // text that was read but not yet returned
  std::string cut_;   // UTF-16: the beginning of a character whose rest was not read yet
  std::string failure_;
  std::shared_ptr<void> utf16_;           // the iconv_t, or null for UTF-8
  bool ends_lines_with_returns_ = false;  // lines end in '\r' alone, as some spreadsheets write them
  bool begun_ = false;
};

// Converts a text in memory to UTF-8, as TextInput converts a stream. The error says why the bytes are not text.
std::expected<std::string, std::string> as_utf8(std::string_view bytes);

// The reason to refuse bytes that contain a zero.
inline constexpr const char* kHasZeroBytes =
    "the file has zero bytes, so it is neither UTF-8 nor UTF-16 with a byte-order mark: save it as UTF-8";

}  // namespace checkers
