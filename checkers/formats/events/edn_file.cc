#include "checkers/formats/events/edn_file.h"

#include <fmt/format.h>

#include "checkers/base/utf8.h"
#include "checkers/formats/events/history_builder.h"

namespace checkers {

std::expected<void, ReadError> EdnFile::read_operation(EdnReader& reader) {
  const ReadError start = reader.error("");
  const EdnReader at_start = reader;
  Value time = reader.time_before_map();
  if (around_ != Around::kOperations && !time.is_null() && reader.peek() != '{' && reader.peek() != '#') {
    reader = at_start;  // the number is an element of its own
    time = Value();
  }
  const EdnReader at_map = reader;
  std::optional<Added> added = add_plain(reader, time, start.line);
  if (!added) {
    reader = at_map;
    const auto form = reader.read();
    malformed_ = !form;
    if (!form) return std::unexpected(form.error());
    const bool tagged = form->notation() != nullptr && form->notation()->kind == Notation::Kind::kTag;
    const Value& map = tagged ? form->notation()->plain : *form;  // as in #jepsen.history.Op{…}
    added = map.is_map() ? add(map, time, start.line)
                         : std::unexpected(fmt::format("expected the map of an operation, found {}", to_json(map)));
  }
  if (!*added) return std::unexpected(ReadError{start.line, start.column, added->error()});
  return {};
}

bool EdnFile::enter(EdnReader& reader) {
  const char next = reader.peek();
  if (around_ == Around::kBegin && !(next == '\0' && reader.at_end())) {
    around_ = next == '[' ? Around::kVector : next == '(' ? Around::kList : Around::kOperations;
    if (around_ != Around::kOperations) reader.skip(next);
  }
  return around_ != Around::kBegin && around_ != Around::kEnd;
}

std::expected<bool, ReadError> EdnFile::read_next(EdnReader& reader) {
  const char next = reader.peek();
  if (next == '\0' && reader.at_end()) return true;
  if (around_ == Around::kEnd) return std::unexpected(reader.error("expected the end of the file after the history"));
  if (around_ == Around::kBegin) {
    enter(reader);
  } else if ((around_ == Around::kVector && reader.skip(']')) || (around_ == Around::kList && reader.skip(')'))) {
    around_ = Around::kEnd;
  } else if (auto done = read_operation(reader); !done) {
    return std::unexpected(done.error());
  }
  return false;
}

std::expected<void, ReadError> EdnFile::read_text(EdnReader& reader, bool last, bool ends_line) {
  for (;;) {
    const EdnReader before = reader;
    malformed_ = false;
    const auto all = read_next(reader);
    if (!all && last && around_ == Around::kOperations && malformed_ && reader.at_end() && !ends_line) {
      note_broken_off(all.error().line);
      return {};
    }
    if (!all && (last || !reader.at_end())) return std::unexpected(all.error());
    if (!all) reader = before;  // the operation continues in the next block
    if (!all || *all) return {};
  }
}

std::optional<ReadError> EdnFile::read(TextInput& in) {
  std::string text, block;
  ProgressMeter progress(how_, "bytes read", in.size());
  size_t wanted = 1;
  EdnReader reader(text);
  for (bool last = false; !last;) {
    const int64_t line = reader.line();
    const size_t offset = reader.offset() - reader.line_start();
    text.erase(0, reader.line_start());
    const size_t held = text.size();
    while (text.size() - held < wanted && !last) {
      last = !in.next(block);
      if (!last) text += block;
    }
    if (const size_t bad = find_no_utf8(std::string_view(text).substr(held)); bad != std::string::npos) {
      const auto byte = static_cast<unsigned char>(text[held + bad]);
      return error_in(text, held + bad, fmt::format("byte 0x{:02x} is not UTF-8", byte), line);
    }
    reader = EdnReader(text, line, offset, &repeats_);
    if (!progress.advance(text.size() - held)) return reader.error("interrupted while it was read");
    const auto place = [&reader] { return std::pair(reader.line(), reader.offset() - reader.line_start()); };
    const auto began = place();
    if (enter(reader)) {
      size_t at = reader.offset();
      int64_t line_there = reader.line();
      if (auto error = add_many(text, at, line_there)) return error;
      const size_t start = line_start(text, at);
      text.erase(0, start);
      reader = EdnReader(text, line_there, at - start, &repeats_);
    }
    if (auto done = read_text(reader, last, text.ends_with('\n')); !done) return done.error();
    // If nothing was read, the next operation is longer than the text so far. In that case, double the amount of text.
    wanted = place() == began ? text.size() : 1;
  }
  if (around_ == Around::kVector || around_ == Around::kList) {
    return reader.error(
        fmt::format("expected '{}', found the end of the file", around_ == Around::kVector ? ']' : ')'));
  }
  return std::nullopt;
}

}  // namespace checkers
