// Reads Jepsen's EDN histories as events. Porcupine's key-value tests use the same form, with `:key` in every
// operation.
//
// Nearly all operations are "plain": a map on one line whose keys are distinct keywords. If the caller supplies
// threads, chunks of plain lines are parsed in parallel. At the first operation that is not plain, a sequential parser
// takes over for the rest of the file. That parser handles all of EDN, and reports errors.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/formats/events/edn_file.h"
#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/jepsen/edn_operation.h"
#include "checkers/formats/syntax/edn.h"

namespace checkers {
namespace {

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

class EdnHistory final : public EdnFile {
 public:
  EdnHistory(HistoryBuilder& builder, const Reading& how)
      : EdnFile(how), builder_(builder), plain_(how.for_each && how.format != "kv") {}

 private:
  Added add(const Value& map, const Value& time, int64_t line) override;
  void note_broken_off(int64_t line) override { builder_.note_broken_off(line); }
  std::optional<Added> add_plain(EdnReader& reader, const Value& time, int64_t line) override;
  // Reads plain operations in parallel, until the first that is not plain.
  std::optional<ReadError> add_many(std::string_view text, size_t& offset, int64_t& line) override;

  Added set(std::string_view name, Value value);
  Added add_event(const Value& time, int64_t line);

  HistoryBuilder& builder_;
  bool without_processes_ = false;  // the first operation had no `:process`
  Event event_;                     // the event that is being read
  unsigned has_ = 0;                // the EdnField bits of the fields of `event_` read so far
  PlainOperation operation_;
  // Whether parsing can still be parallel: threads are available, and no operation needed the general parser.
  bool plain_;
  std::vector<EdnPiece> pieces_;
};

EdnFile::Added EdnHistory::set(std::string_view name, Value value) {
  const EdnField::Name field = EdnField::of(name);
  has_ |= field;
  if (field != EdnField::kKey) return set_field(event_, field, name, std::move(value));
  event_.key = builder_.key_of(value);
  builder_.expect_keys_apart();
  return {};
}

EdnFile::Added EdnHistory::add(const Value& map, const Value& time, int64_t line) {
  if (map.map().size() > kMaxFieldsOfOperation) return std::unexpected(too_many_fields());
  begin(event_);
  has_ = 0;
  for (const auto& [name, value] : map.map()) {
    if (Added done = set(name, value); !done) return done;
  }
  return add_event(time, line);
}

std::optional<EdnFile::Added> EdnHistory::add_plain(EdnReader& reader, const Value& time, int64_t line) {
  begin(event_);
  if (!operation_.read(reader, event_)) return std::nullopt;
  has_ = operation_.has;
  if (Added done = (has_ & EdnField::kKey) != 0 ? set("key", operation_.key) : Added(); !done) return done;
  return add_event(time, line);
}

EdnFile::Added EdnHistory::add_event(const Value& time, int64_t line) {
  if (Added done = time.is_null() ? Added() : set("time", time); !done) return done;
  // The examples in Elle's paper name no process. The transactions in those examples run one after another, so all are
  // assigned to one process.
  if ((has_ & EdnField::kProcess) == 0 && is_list_of_steps(event_.value)) {
    without_processes_ = without_processes_ || (builder_.events() == 0 && event_.type == EventType::kInvoke);
    if (without_processes_) has_ |= EdnField::kProcess;
  }
  for (const auto& [field, name] : {std::pair(EdnField::kType, ":type"), std::pair(EdnField::kProcess, ":process")}) {
    if ((has_ & field) == 0) return std::unexpected(fmt::format("the operation has no {}", name));
  }
  if (how_.format == "kv" && (has_ & EdnField::kKey) == 0 && event_.process != kNemesisProcess)
    return std::unexpected(std::string("the operation has no :key"));
  if (auto reason = builder_.add(std::move(event_), line)) return std::unexpected(std::move(*reason));
  return {};
}

std::optional<ReadError> EdnHistory::add_many(std::string_view text, size_t& offset, int64_t& line) {
  if (!plain_) return std::nullopt;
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
  for (size_t i = 0; i < count && plain_; ++i) {
    EdnPiece& piece = pieces_[i];
    for (size_t e = 0; e < piece.events.size(); ++e) {
      const EdnPiece::Place at = piece.places[e];
      const int64_t on_line = line + at.line - 1;
      if (auto reason = builder_.add(std::move(piece.events[e]), on_line))
        return ReadError{on_line, at.column + (i == 0 && at.line == 1 ? before : 0), std::move(*reason)};
    }
    offset += piece.until;
    line += piece.line - 1;
    plain_ = piece.until == piece.text.size();
  }
  return std::nullopt;
}

}  // namespace

std::optional<ReadError> add_edn_events(HistoryBuilder& builder, TextInput& in, const Reading& how) {
  return EdnHistory(builder, how).read(in);
}

}  // namespace checkers
