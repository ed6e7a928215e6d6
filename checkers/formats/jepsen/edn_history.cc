// Reads Jepsen's EDN histories: operation maps in sequence or in one enclosing vector, with or without a tag.
// Porcupine's key-value tests use the same form, with `:key` in every operation.
//
// Nearly all operations are "plain": a map on one line whose keys are distinct keywords. If the caller supplies
// threads, chunks of plain lines are parsed in parallel. At the first operation that is not plain, a sequential parser
// takes over for the rest of the file. That parser handles all of EDN, and reports errors.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/base/utf8.h"
#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/jepsen/edn_operation.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/edn.h"

namespace checkers {
namespace {

using Reason = std::string;

// The offset of the start of the line that contains `offset`.
size_t line_start(std::string_view text, size_t offset) {
  return offset == 0 ? 0 : text.rfind('\n', offset - 1) + 1;  // if there is no newline, npos + 1 wraps to 0
}

// A range of whole lines of the file, and the operations parsed from it. Only one-line maps whose keys are distinct
// keywords are parsed here. Parsing stops at the first operation that has another form or has the field `:key`.
struct EdnPiece {
  struct Place {  // a line and a column, both counted from 1
    int64_t line = 1;
    int64_t column = 1;
  };

  std::string_view text;
  Repeats repeats;  // the cache of repeated values; kept when this struct is reused for more text
  std::vector<Event> events;
  std::vector<Place> places;  // the line and column of each event
  size_t until = 0;           // the offset at which reading stopped
  int64_t line = 1;           // the line number at `until`

  void read();
};

void EdnPiece::read() {
  // The typical size of a short operation in bytes, used to estimate how much memory to reserve.
  constexpr size_t kShortOperation = 80;
  events.clear();
  places.clear();
  until = 0;
  line = 1;
  events.reserve(text.size() / kShortOperation + 1);
  places.reserve(text.size() / kShortOperation + 1);
  PlainOperation operation;
  for (EdnReader reader(text, 1, 0, &repeats); reader.peek() != '\0' || !reader.at_end();) {
    const Place at{reader.line(), static_cast<int64_t>(reader.offset() - reader.line_start()) + 1};
    Event& event = events.emplace_back();
    begin(event);
    if (!operation.read(reader, event) || (operation.has & EdnField::kNeeded) != EdnField::kNeeded ||
        (operation.has & EdnField::kKey) != 0) {
      events.pop_back();
      return;
    }
    places.push_back(at);
    until = reader.offset();
    line = reader.line();
  }
  until = text.size();
  line = 1 + std::count(text.begin(), text.end(), '\n');
}

class EdnHistory {
 public:
  EdnHistory(HistoryBuilder& builder, const Reading& how)
      : how_(how), builder_(builder), plain_(how.for_each && how.format != "kv") {}

  std::optional<ReadError> read(TextInput& in);

 private:
  // The reader's position in the file:
  // - kBegin, kEnd: before the first operation, or after the last.
  // - kVector, kList: among operations that are enclosed in a vector or a list.
  // - kOperations: among operations that nothing encloses.
  enum class Around { kBegin, kOperations, kVector, kList, kEnd };

  // Reads all complete operations, and leaves `reader` at the first incomplete operation. `last` says that no more text
  // follows. `ends_line` says that the text ends in a newline.
  tl::expected<void, ReadError> read_text(EdnReader& reader, bool last, bool ends_line);
  // Consumes the opening bracket of the history, if there is one. Returns true if operations may follow.
  bool enter(EdnReader& reader);
  // Reads the next operation, or the bracket that opens or closes the history. Returns true at the end of the text.
  tl::expected<bool, ReadError> read_next(EdnReader& reader);
  // Reads one operation and adds it to the history.
  tl::expected<void, ReadError> read_operation(EdnReader& reader);
  tl::expected<void, Reason> read_form(const Value& form, Event& event);
  tl::expected<void, Reason> set(Event& event, std::string_view name, Value value);
  tl::expected<void, Reason> add(Event&& event, int64_t line);
  // Reads plain operations (one-line maps with distinct keywords as keys) in parallel from `offset` on. Advances
  // `offset` and `line` past them. Returns false if reading stopped at anything else.
  tl::expected<bool, ReadError> read_pieces(std::string_view text, size_t& offset, int64_t& line);

  const Reading& how_;
  HistoryBuilder& builder_;
  Around around_ = Around::kBegin;
  bool without_processes_ = false;  // the first operation had no `:process`
  Event event_;                     // the event that is being read
  unsigned has_ = 0;                // the EdnField bits of the fields of `event_` read so far
  bool malformed_ = false;          // the last form was not valid EDN
  PlainOperation operation_;
  // Whether parsing can still be parallel: threads are available, and no operation needed the general parser.
  bool plain_;
  std::vector<EdnPiece> pieces_;
  Repeats repeats_;  // the sequential reader's cache of repeated values
};

tl::expected<void, Reason> EdnHistory::set(Event& event, std::string_view name, Value value) {
  const EdnField::Name field = EdnField::of(name);
  has_ |= field;
  if (field != EdnField::kKey) return set_field(event, field, name, std::move(value));
  event.key = builder_.key_of(value);
  builder_.expect_keys_apart();
  return {};
}

tl::expected<void, Reason> EdnHistory::read_form(const Value& form, Event& event) {
  const bool tagged = form.notation() != nullptr && form.notation()->kind == Notation::Kind::kTag;
  const Value& map = tagged ? form.notation()->plain : form;  // the map may have a tag, as in #jepsen.history.Op{…}
  if (!map.is_map()) return tl::unexpected(fmt::format("expected the map of an operation, found {}", to_json(map)));
  if (map.map().size() > kMaxFieldsOfOperation) return tl::unexpected(too_many_fields());
  for (const auto& [name, value] : map.map()) {
    if (auto done = set(event, name, value); !done) return done;
  }
  return {};
}

tl::expected<void, Reason> EdnHistory::add(Event&& event, int64_t line) {
  // The examples in Elle's paper name no process. The transactions in those examples run one after another, so all are
  // assigned to one process.
  if ((has_ & EdnField::kProcess) == 0 && is_list_of_steps(event.value)) {
    without_processes_ = without_processes_ || (builder_.events() == 0 && event.type == EventType::kInvoke);
    if (without_processes_) has_ |= EdnField::kProcess;
  }
  for (const auto& [field, name] : {std::pair(EdnField::kType, ":type"), std::pair(EdnField::kProcess, ":process")}) {
    if ((has_ & field) == 0) return tl::unexpected(fmt::format("the operation has no {}", name));
  }
  if (how_.format == "kv" && (has_ & EdnField::kKey) == 0 && event.process != kNemesisProcess)
    return tl::unexpected(Reason("the operation has no :key"));
  if (auto reason = builder_.add(std::move(event), line)) return tl::unexpected(std::move(*reason));
  return {};
}

tl::expected<void, ReadError> EdnHistory::read_operation(EdnReader& reader) {
  const ReadError start = reader.error("");
  Value time = around_ == Around::kOperations ? reader.time_before_map() : Value();
  const EdnReader before = reader;
  begin(event_);
  tl::expected<void, Reason> done;
  if (operation_.read(reader, event_)) {
    has_ = operation_.has;
    if ((has_ & EdnField::kKey) != 0) done = set(event_, "key", operation_.key);
  } else {
    reader = before;
    begin(event_);
    has_ = 0;
    auto form = reader.read();
    malformed_ = !form;
    if (!form) return tl::unexpected(form.error());
    done = read_form(*form, event_);
  }
  if (done && !time.is_null()) done = set(event_, "time", std::move(time));
  if (done) done = add(std::move(event_), start.line);
  if (!done) return tl::unexpected(ReadError{start.line, start.column, done.error()});
  return {};
}

bool EdnHistory::enter(EdnReader& reader) {
  const char next = reader.peek();
  if (around_ == Around::kBegin && !(next == '\0' && reader.at_end())) {
    around_ = next == '[' ? Around::kVector : next == '(' ? Around::kList : Around::kOperations;
    if (around_ != Around::kOperations) reader.skip(next);
  }
  return around_ != Around::kBegin && around_ != Around::kEnd;
}

tl::expected<bool, ReadError> EdnHistory::read_next(EdnReader& reader) {
  const char next = reader.peek();
  if (next == '\0' && reader.at_end()) return true;
  if (around_ == Around::kEnd) return tl::unexpected(reader.error("expected the end of the file after the history"));
  if (around_ == Around::kBegin) {
    enter(reader);
  } else if ((around_ == Around::kVector && reader.skip(']')) || (around_ == Around::kList && reader.skip(')'))) {
    around_ = Around::kEnd;
  } else if (auto done = read_operation(reader); !done) {
    return tl::unexpected(done.error());
  }
  return false;
}

tl::expected<void, ReadError> EdnHistory::read_text(EdnReader& reader, bool last, bool ends_line) {
  for (;;) {
    const EdnReader before = reader;
    malformed_ = false;
    const auto all = read_next(reader);
    if (!all && last && around_ == Around::kOperations && malformed_ && reader.at_end() && !ends_line) {
      builder_.note_broken_off(all.error().line);
      return {};
    }
    if (!all && (last || !reader.at_end())) return tl::unexpected(all.error());
    if (!all) reader = before;  // the operation continues in the next block
    if (!all || *all) return {};
  }
}

tl::expected<bool, ReadError> EdnHistory::read_pieces(std::string_view text, size_t& offset, int64_t& line) {
  constexpr size_t kPiece = size_t{256} << 10;
  size_t count = 0;
  for (size_t start = offset; start < text.size(); ++count) {
    const size_t newline = text.size() - start > kPiece ? text.find('\n', start + kPiece) : std::string_view::npos;
    const size_t end = newline != std::string_view::npos ? newline + 1 : text.size();
    if (count == pieces_.size()) pieces_.emplace_back();
    pieces_[count].text = text.substr(start, end - start);
    start = end;
  }
  how_.for_each(count, [this](size_t i) { pieces_[i].read(); });
  // The first chunk of text may begin in the middle of a line.
  const auto before = static_cast<int64_t>(offset - line_start(text, offset));
  for (size_t i = 0; i < count; ++i) {
    EdnPiece& piece = pieces_[i];
    for (size_t e = 0; e < piece.events.size(); ++e) {
      const EdnPiece::Place at = piece.places[e];
      const int64_t on_line = line + at.line - 1;
      if (auto reason = builder_.add(std::move(piece.events[e]), on_line))
        return tl::unexpected(
            ReadError{on_line, at.column + (i == 0 && at.line == 1 ? before : 0), std::move(*reason)});
    }
    offset += piece.until;
    line += piece.line - 1;
    if (piece.until < piece.text.size()) return false;
  }
  return true;
}

// Reads block by block, so that memory holds only one block of text, or one operation if that is longer.
std::optional<ReadError> EdnHistory::read(TextInput& in) {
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
    if (plain_ && enter(reader)) {
      size_t at = reader.offset();
      int64_t line_there = reader.line();
      const auto all = read_pieces(text, at, line_there);
      if (!all) return all.error();
      plain_ = *all;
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

}  // namespace

std::optional<ReadError> add_edn_events(HistoryBuilder& builder, TextInput& in, const Reading& how) {
  return EdnHistory(builder, how).read(in);
}

}  // namespace checkers
