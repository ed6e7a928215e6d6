// Converts between Value and EDN, Clojure's data notation, as far as Jepsen's histories use it.
//
// The conversion is lossless. A form that JSON cannot express, such as a keyword, becomes a Value with an attached
// Notation (value.h). The reader also accepts comments, `#_ discarded`, ^{:meta "data"} (which it drops), ##Inf, and
// #:ns{:namespaced "maps"}.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/formats/syntax/repeats.h"
#include "checkers/history_file.h"
#include "checkers/value.h"

namespace checkers {

class EdnReader {
 public:
  // `text` must be UTF-8. If `text` is a part of a file, `first_line` is the file's line number at which `text` begins.
  // Reading begins at `offset` in that line. `repeats` is an optional cache of values read earlier from the file.
  explicit EdnReader(std::string_view text, int64_t first_line = 1, size_t offset = 0, Repeats* repeats = nullptr)
      : text_(text), next_(offset), line_(first_line), repeats_(repeats) {}

  // Returns the next character after whitespace, commas, comments and discarded forms (`#_ form`), or '\0' at the end.
  // Malformed text after `#_` is left in place; read() then reports it.
  char peek() {
    const char c = at();
    return c > ' ' && c != ',' && c != ';' && c != '#' ? c : peek_beyond();
  }
  // Consumes `c` if it is next.
  bool skip(char c);
  std::expected<Value, ReadError> read();
  // The fast path for integers, nil, true, false, and vectors of these. If the next value is anything else, returns
  // false and consumes nothing.
  bool read_plain(Value& out);
  bool at_end() const { return next_ >= text_.size(); }
  // If a well-formed keyword is next, consumes it and returns its name, which points into the text. Otherwise nullopt.
  std::optional<std::string_view> keyword();
  // Consumes a tag (`#jepsen.history.Op`) if it is next.
  void skip_tag();
  // Consumes a number, and a colon after it, as some recorders write in front of each map. Null if none is next.
  Value time_before_map();
  // The line number of the next character, counted from 1.
  int64_t line() const { return line_; }
  // Offsets in the text: line_start() is where the current line starts, and offset() is where the next character is.
  size_t line_start() const { return line_start_; }
  size_t offset() const { return next_; }
  ReadError error(std::string reason) const;

 private:
  using Read = std::expected<Value, ReadError>;

  char at(size_t offset = 0) const { return next_ + offset < text_.size() ? text_[next_ + offset] : '\0'; }
  void advance();
  char peek_beyond();
  std::string_view token();
  bool read_plain_atom(Value& out);
  bool read_plain_vector(Value& out, int levels);
  Read read_form();
  Read read_form_here();
  Read read_sequence(char close);
  Read read_set();
  Read read_map(std::string_view keywords_in = {});
  Read read_string();
  Read read_character();
  Read read_dispatch();
  Read read_atom();
  std::expected<uint32_t, ReadError> read_hex4();

  std::string_view text_;
  size_t next_ = 0;
  int64_t line_ = 1;
  size_t line_start_ = 0;
  Repeats* repeats_;
  int depth_ = 0;  // the nesting depth, counting discarded forms too
  // The offset of the last `#_` whose form is malformed, and the error in that form. Both are cached so that peek()
  // does not parse the form again at every call.
  size_t broken_discard_ = std::string_view::npos;
  ReadError why_broken_;
};

// Parses an EDN number ("-1", "2.5e3", "1/3", "7N"). Returns null if `text` is not one. Ratios are reduced.
Value edn_number(std::string_view text);

// Writes a value on one line. Map keys become keywords (`:item`) where possible, and strings otherwise.
void append_edn(std::string& out, const Value& value);
void append_edn_keyword(std::string& out, std::string_view name);

// Returns a text for `value` such that two values have the same text if and only if they are equal.
std::string canonical_text(const Value& value);

// True if `name` can be written as a keyword and read back unchanged.
bool is_edn_name(std::string_view name);

}  // namespace checkers
