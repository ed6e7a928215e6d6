// Reads JSON (RFC 8259) into Values. RapidJSON parses each value. The cursor around it lets callers stream a large
// array, and look at a text that breaks off.
//
// Plain strings and short integers bypass the library. They are most of a history, and it needs three times as long
// for them.
//
// Where the standard leaves a choice, the reader behaves as follows:
// - A number with a fraction or an exponent becomes a double. Overflow is an error.
// - An integer beyond 64 bits is kept as its digits (Notation::kNumber).
// - A name that appears twice in an object is an error.
#pragma once

#include <bit>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/formats/syntax/repeats.h"
#include "checkers/value.h"

namespace checkers {

// Returns a name that occurs twice in `map`. If there is none, the result's data() is null.
std::string_view name_twice(const Map& map);

// The double nearest to a number in JSON or EDN notation. Underflow gives 0, and overflow gives infinity.
double nearest_double(std::string_view number);

class JsonReader {
 public:
  // `repeats` is an optional cache of values read earlier from the same file.
  explicit JsonReader(std::string_view text, Repeats* repeats = nullptr)
      : begin_(text.data()), next_(text.data()), end_(text.data() + text.size()), repeats_(repeats) {}

  // Each of the following functions reads one item, and returns false if something else comes next in the text. After a
  // failure, reason() says what was expected, and column() says where.
  bool read(Value& out);                 // reads any value
  bool read_data(Value& out);            // the same, but 1.0 becomes 1, and Python's NaN null
  bool string(std::string_view& out);    // for a string with escapes, `out` is valid only until the next call
  bool integer(int64_t& out);            // reads an integer of at most 64 bits
  bool expect(char c);                   // skips whitespace, then consumes `c`
  bool end();                            // succeeds if only whitespace is left
  bool expected(std::string_view what);  // records the error "expected `what`", and returns false

  // Returns the next character after any whitespace, or '\0' at the end of the text.
  char peek() {
    if (next_ < end_ && ' ' < *next_) return *next_;
    while (next_ < end_ && (*next_ == ' ' || *next_ == '\t' || *next_ == '\r' || *next_ == '\n')) ++next_;
    return next_ < end_ ? *next_ : '\0';
  }
  // Consumes `c` if it is next.
  bool skip(char c) {
    if (next_ < end_ && *next_ == c) {
      ++next_;
      return true;
    }
    if (peek() != c || next_ == end_) return false;
    ++next_;
    return true;
  }
  size_t offset() const { return static_cast<size_t>(next_ - begin_); }
  void back_to(size_t offset) { next_ = begin_ + offset; }

  const std::string& reason() const { return reason_; }
  int64_t column() const { return static_cast<int64_t>(offset()) + 1; }
  // After an error: true if the error occurred because the text ended.
  bool at_end() const { return next_ == end_; }

 private:
  bool read(Value& out, bool is_data);
  bool plain_string(std::string_view& out);
  bool any_string(std::string_view& out);
  bool parse(Value& out, bool is_data);
  bool explain(int code, size_t offset);  // records an error of the library, and returns false
  bool expected(char c);
  bool fail(std::string reason);
  std::string found() const;

  const char* const begin_;
  const char* next_;
  const char* const end_;
  Repeats* const repeats_;
  std::string decoded_;  // holds the decoded form of a string that had escapes
  std::string reason_;
};

// Returns the value that `text` holds. Returns nothing if the text is not JSON, or has more after the value.
std::optional<Value> parse_json(std::string_view text);

inline bool JsonReader::read(Value& out) { return read(out, false); }
inline bool JsonReader::read_data(Value& out) { return read(out, true); }
inline bool JsonReader::string(std::string_view& out) { return plain_string(out) || any_string(out); }
inline bool JsonReader::expect(char c) { return skip(c) || expected(c); }

// Reads a string of printable ASCII without escapes, if one is next. Eight bytes are tested at a time, with arithmetic
// that sets the high bit of the first quote, backslash, control character or non-ASCII byte.
inline bool JsonReader::plain_string(std::string_view& out) {
  constexpr uint64_t kEach = 0x0101010101010101;
  if (peek() != '"') return false;
  const char* end = next_ + 1;
  for (uint64_t word = 0; std::endian::native == std::endian::little && end_ - end >= 8; end += 8) {
    std::memcpy(&word, end, 8);
    const uint64_t others =
        word | (word - kEach * ' ') | ((word ^ kEach * '"') - kEach) | ((word ^ kEach * '\\') - kEach);
    if (const uint64_t high = others & kEach * 0x80; high != 0) {
      end += std::countr_zero(high) / 8;
      break;
    }
  }
  while (end < end_ && *end != '"' && static_cast<signed char>(*end) >= ' ' && *end != '\\') ++end;
  if (end == end_ || *end != '"') return false;
  out = std::string_view(next_ + 1, end);
  next_ = end + 1;
  return true;
}

}  // namespace checkers
