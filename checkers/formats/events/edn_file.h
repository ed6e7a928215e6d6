// Finds the operations in a file of EDN: maps in sequence, or in one enclosing vector or list. Each may have a tag, and
// its time in front of it. The readers of events (jepsen/edn_history.cc) and of rows (rows/edn_rows.cc) differ only in
// what they do with a map.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/formats/syntax/edn.h"
#include "checkers/formats/syntax/text_input.h"
#include "checkers/history_file.h"

namespace checkers {

class EdnFile {
 public:
  explicit EdnFile(const Reading& how) : how_(how) {}
  virtual ~EdnFile() = default;

  // Reads block by block, so that memory holds only one block of text, or one operation if that is longer.
  std::optional<ReadError> read(TextInput& in);

 protected:
  using Added = std::expected<void, std::string>;

  // Takes the operation that begins on `line`. `time` stood in front of its map, or is null.
  virtual Added add(const Value& map, const Value& time, int64_t line) = 0;
  // The last line has no newline and is incomplete, so it is ignored.
  virtual void note_broken_off(int64_t line) = 0;

  // Two optional fast paths. add_plain() parses and adds the next map. If it returns nothing, add() gets that map.
  virtual std::optional<Added> add_plain(EdnReader& /*reader*/, const Value& /*time*/, int64_t /*line*/) {
    return std::nullopt;
  }
  // Adds as many whole operations from `offset` on as it can, and advances `offset` and `line` past them.
  virtual std::optional<ReadError> add_many(std::string_view /*text*/, size_t& /*offset*/, int64_t& /*line*/) {
    return std::nullopt;
  }

  // The offset of the start of the line that contains `offset`.
  static size_t line_start(std::string_view text, size_t offset) {
    return offset == 0 ? 0 : text.rfind('\n', offset - 1) + 1;  // if there is no newline, npos + 1 wraps to 0
  }

  const Reading& how_;

 private:
  // The reader's position in the file:
  // - kBegin, kEnd: before the first operation, or after the last.
  // - kVector, kList: among operations that are enclosed in a vector or a list.
  // - kOperations: among operations that nothing encloses.
  enum class Around { kBegin, kOperations, kVector, kList, kEnd };

  // Reads all complete operations, and leaves `reader` at the first incomplete operation. `last` says that no more text
  // follows. `ends_line` says that the text ends in a newline.
  std::expected<void, ReadError> read_text(EdnReader& reader, bool last, bool ends_line);
  // Consumes the opening bracket of the history, if there is one. Returns true if operations may follow.
  bool enter(EdnReader& reader);
  // Reads the next operation, or the bracket that opens or closes the history. Returns true at the end of the text.
  std::expected<bool, ReadError> read_next(EdnReader& reader);
  std::expected<void, ReadError> read_operation(EdnReader& reader);

  Around around_ = Around::kBegin;
  bool malformed_ = false;  // the last form was not valid EDN
  Repeats repeats_;         // the cache of repeated values
};

}  // namespace checkers
