// The text of a stream, as UTF-8. Used by the readers of histories.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

namespace checkers {

// Windows marks its text with a byte-order mark, and PowerShell writes UTF-16: that is read as well. A character that
// is cut off by the end of the stream is left out.
class TextInput {
 public:
  explicit TextInput(std::istream& in) : in_(in) {}

  // The beginning, without reading more than is needed to tell a format.
  std::string_view head();
  // The next block: whole lines, the last one perhaps without its end. False at the end of the stream.
  bool next(std::string& block);
  // Does the work of `next` beforehand, on any thread. Not for a pipe, where it might have to wait.
  void fetch_ahead();
  // About how many bytes there are from the beginning to the end, where the stream knows; else 0.
  size_t size();

  static constexpr size_t kBlock = size_t{8} << 20;

 private:
  enum class Encoding { kUtf8, kUtf16Little, kUtf16Big };

  void fill(size_t bytes);
  // Tells from the first bytes how the text is written, and takes a byte-order mark away.
  void begin();
  std::string from_utf16(std::string_view units);

  std::istream& in_;
  std::string held_;  // read, not given out
  std::string cut_;   // UTF-16: the beginning of a character whose rest was not read yet
  Encoding encoding_ = Encoding::kUtf8;
  bool ends_lines_with_returns_ = false;  // as some spreadsheets do
  bool begun_ = false;
};

// The same for a short text that is there already.
std::string as_utf8(const std::string& bytes);

}  // namespace checkers
