// Reads JSON histories: history.jsonl with one object per line (docs/reference/files.md), and the same objects in an
// array, or spread over several lines as `jq .` prints them.
//
// Nearly all objects are operations, which are parsed straight into an Event. The few other records become a Value
// first. With one object per line and threads from the caller, pieces of the file are parsed in parallel. The results
// are combined in file order, so that the error reported is always the first one.
#include <algorithm>
#include <deque>

#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/json/json_operation.h"
#include "checkers/formats/json/json_records.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

constexpr size_t kPiece = size_t{256} << 10;
constexpr size_t kShortLine = 80;  // the typical size of a short line in bytes, used to estimate the number of lines

// True if the file seems to have one JSON object per line, judging by the first line of `text`. Also true if `text`
// ends before that line does.
bool has_an_object_a_line(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kWhitespace), text.size()));
  const size_t newline = text.find('\n');
  JsonReader line(text.substr(0, newline));
  Value object;
  if (text.starts_with('[')) return false;
  if (line.read(object)) return line.end();
  return newline == std::string_view::npos || !line.at_end();
}

// A chunk of the file's text, and the result of parsing it.
struct Piece {
  struct Other {
    size_t events_before = 0;
    size_t offset = 0;
    Value record;
  };

  std::string_view text;
  Repeats* repeats = nullptr;
  std::vector<Event> events;
  std::vector<size_t> places;  // per event, its offset in the text, for error messages
  std::vector<Other> others;
  std::optional<JsonFailure> failure;  // the error at which reading stopped
  bool has_keys = false;               // an operation had the field "key"
  int64_t lines = 0;                   // the number of lines that read_lines() has seen

  void read_lines();
  // Reads the next object. Returns false if it is malformed.
  bool read_object(JsonReader& json);

 private:
  JsonOperation operation_;
};

bool Piece::read_object(JsonReader& json) {
  json.peek();
  const size_t start = json.offset();
  const JsonOperation::Kind kind = operation_.read(json, events.emplace_back());
  if (kind == JsonOperation::Kind::kOperation) {
    places.push_back(operation_.index_offset);
    has_keys = has_keys || operation_.has_key;
    return true;
  }
  events.pop_back();
  if (kind == JsonOperation::Kind::kOther) {
    json.back_to(start);
    Value record;
    if (json.read(record)) {
      others.push_back({events.size(), start, std::move(record)});
      return true;
    }
    failure = {json.offset(), json.reason(), json.at_end()};
  } else {
    failure = operation_.failure;
  }
  return false;
}

void Piece::read_lines() {
  events.reserve(text.size() / kShortLine + 1);
  places.reserve(text.size() / kShortLine + 1);
  for (size_t start = 0; start < text.size() && !failure; ++lines) {
    const size_t end = std::min(text.find('\n', start), text.size());
    JsonReader line(text.substr(0, end), repeats);
    line.back_to(start);
    if (line.peek() != '\0' || !line.at_end()) {
      if (read_object(line) && !line.end()) failure = {line.offset(), line.reason(), false};
    }
    start = end + 1;
  }
}

class JsonHistory {
 public:
  JsonHistory(HistoryBuilder& builder, const Reading& how) : how_(how), builder_(builder) {}

  std::optional<ReadError> read(TextInput& in) {
    ProgressMeter progress(how_, "bytes read", in.size());
    return has_an_object_a_line(in.head()) ? read_lines(in, progress) : read_objects(in, progress);
  }

 private:
  std::optional<ReadError> read_lines(TextInput& in, ProgressMeter& progress);
  std::optional<ReadError> read_objects(TextInput& in, ProgressMeter& progress);
  // Reads objects up to the end of the piece, or up to the first malformed object. Returns the offset at which reading
  // stopped.
  size_t read_objects(Piece& piece);
  std::vector<Piece> cut(std::string_view block);
  Repeats* repeats_of(size_t piece) {
    while (piece >= repeats_.size()) repeats_.emplace_back();
    return &repeats_[piece];
  }
  std::optional<ReadError> add(Piece& piece);
  std::optional<ReadError> add_lines(std::vector<Piece>& pieces);
  // Returns an error with the line and column of byte `offset` in `text`. `text` begins at line_ and column_ of the
  // file.
  ReadError error_at(std::string_view text, size_t offset, std::string reason) const;
  void go_on_behind(std::string_view text);

  const Reading& how_;
  HistoryBuilder& builder_;
  std::deque<Repeats> repeats_;    // the caches of repeated values, one per chunk that is parsed in parallel
  int64_t line_ = 1, column_ = 1;  // the position in the file at which the current text begins
  bool first_ = true;
  enum class Around { kBegin, kObjects, kArray, kEnd } around_ = Around::kBegin;
};

ReadError JsonHistory::error_at(std::string_view text, size_t offset, std::string reason) const {
  const std::string_view before = text.substr(0, offset);
  const size_t newline = before.rfind('\n');
  const int64_t column = newline == std::string_view::npos ? column_ + static_cast<int64_t>(offset)
                                                           : static_cast<int64_t>(offset - newline);
  return {line_ + std::count(before.begin(), before.end(), '\n'), column, std::move(reason)};
}

void JsonHistory::go_on_behind(std::string_view text) {
  const ReadError end = error_at(text, text.size(), "");
  line_ = end.line;
  column_ = end.column;
}

// Parses the file in blocks, each split into pieces that are parsed in parallel. Meanwhile, one thread adds the
// previous block's events to the history and reads the next block.
std::optional<ReadError> JsonHistory::read_lines(TextInput& in, ProgressMeter& progress) {
  std::string blocks[2];
  std::vector<Piece> before;
  std::optional<ReadError> error;
  for (size_t turn = 0; !error; ++turn) {
    std::string& block = blocks[turn % 2];
    if (!in.next(block)) return add_lines(before);
    if (!progress.advance(block.size())) return ReadError{line_, 1, "interrupted while it was read"};
    std::vector<Piece> pieces = cut(block);
    const auto work = [&](size_t i) {
      if (i > 0) return pieces[i - 1].read_lines();
      error = add_lines(before);
      in.fetch_ahead();
    };
    if (how_.for_each) {
      how_.for_each(1 + pieces.size(), work);
    } else {
      for (size_t i = 0; i <= pieces.size(); ++i) work(i);
    }
    before = std::move(pieces);
  }
  return error;
}

std::optional<ReadError> JsonHistory::add_lines(std::vector<Piece>& pieces) {
  for (Piece& piece : pieces) {
    // If the harness was killed while writing, the last line may be incomplete. Skip that line with a warning, instead
    // of failing.
    const bool broke_off = piece.failure && piece.failure->at_end &&
                           piece.text.find('\n', piece.failure->offset) == std::string_view::npos;
    const std::optional<JsonFailure> failure = broke_off ? std::exchange(piece.failure, std::nullopt) : std::nullopt;
    if (auto error = add(piece)) return error;
    if (failure) builder_.note_broken_off(error_at(piece.text, failure->offset, "").line);
    line_ += piece.lines;
    piece = Piece();  // free the memory for the next chunks of the file
  }
  return std::nullopt;
}

std::vector<Piece> JsonHistory::cut(std::string_view block) {
  std::vector<Piece> pieces;
  while (!block.empty()) {
    const size_t newline = block.size() > kPiece ? block.find('\n', kPiece) : std::string_view::npos;
    const size_t length = newline != std::string_view::npos ? newline + 1 : block.size();
    Repeats* const repeats = repeats_of(pieces.size());
    pieces.emplace_back().text = block.substr(0, length);
    pieces.back().repeats = repeats;
    block.remove_prefix(length);
  }
  return pieces;
}

size_t JsonHistory::read_objects(Piece& piece) {
  JsonReader json(piece.text, piece.repeats);
  if (around_ == Around::kBegin) around_ = json.skip('[') ? Around::kArray : Around::kObjects;
  for (;;) {
    while (json.skip(',')) {
    }
    if (around_ == Around::kArray && json.skip(']')) around_ = Around::kEnd;
    const bool over = json.peek() == '\0' && json.at_end();
    const size_t start = json.offset();
    if (over) return start;
    if (around_ == Around::kEnd) {
      piece.failure = {start, "expected the end of the file after the history", false};
      return start;
    }
    if (!piece.read_object(json)) return start;
  }
}

// Reads block by block. An object that is incomplete at the end of a block is parsed again with the next block.
std::optional<ReadError> JsonHistory::read_objects(TextInput& in, ProgressMeter& progress) {
  std::string text, block;
  size_t wanted = 1;
  for (bool last = false; !last;) {
    const size_t held = text.size();
    while (text.size() - held < wanted && !last) {
      last = !in.next(block);
      if (!last) text += block;
    }
    if (!progress.advance(text.size() - held)) return ReadError{line_, column_, "interrupted while it was read"};
    Piece piece;
    piece.text = text;
    piece.repeats = repeats_of(0);
    const size_t until = read_objects(piece);
    const bool cut_off = piece.failure && piece.failure->at_end;
    const bool broke_off = cut_off && last && around_ == Around::kObjects && !text.ends_with('\n');
    if (cut_off && (!last || broke_off)) piece.failure.reset();
    if (auto error = add(piece)) return error;
    go_on_behind(std::string_view(text).substr(0, until));
    if (broke_off) builder_.note_broken_off(line_);
    text.erase(0, until);
    // If nothing was read, the next object is longer than the text so far. In that case, double the amount of text.
    wanted = until == 0 ? text.size() : 1;
    if (last && around_ == Around::kArray)
      return error_at(text, text.size(), "expected ']', found the end of the file");
  }
  return std::nullopt;
}

std::optional<ReadError> JsonHistory::add(Piece& piece) {
  if (piece.has_keys) builder_.expect_keys_apart();
  auto other = piece.others.begin();
  for (size_t i = 0; i <= piece.events.size(); ++i) {
    for (; other != piece.others.end() && other->events_before == i; ++other) {
      if (auto bad = add_record(builder_.history, other->record, first_)) {
        const std::string_view line =
            piece.text.substr(other->offset, piece.text.find('\n', other->offset) - other->offset);
        const size_t field = bad->field.empty() ? std::string_view::npos : line.find('"' + bad->field + '"');
        return error_at(piece.text, other->offset + (field != std::string_view::npos ? field : 0), bad->reason);
      }
      if (first_ && other->record["type"].string() == "test") {
        builder_.expect_keys_apart();
        builder_.expect_one_clock();
      }
      first_ = false;
    }
    if (i == piece.events.size()) break;
    first_ = false;
    // Counting lines is slow, so compute the line number only if the builder will report it.
    const int64_t line = builder_.steps_back(piece.events[i]) ? error_at(piece.text, piece.places[i], "").line : 0;
    if (auto reason = builder_.add(std::move(piece.events[i]), line))
      return error_at(piece.text, piece.places[i], std::move(*reason));
  }
  if (!piece.failure) return std::nullopt;
  return error_at(piece.text, piece.failure->offset, piece.failure->reason);
}

}  // namespace

std::optional<ReadError> add_json_events(HistoryBuilder& builder, TextInput& in, const Reading& how) {
  return JsonHistory(builder, how).read(in);
}

}  // namespace checkers
