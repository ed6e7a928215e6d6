// Reads operations from Jepsen's log or history.txt. Each is a line `PROCESS :TYPE :F VALUE`, separated by tabs or
// spaces and perhaps followed by an error. In a log, the logger's prefix comes first. All other lines are ignored.
#include "checkers/formats/jepsen/log.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/base/utf8.h"
#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/edn.h"

namespace checkers {
namespace {

constexpr std::string_view kBlanks = " \t";

bool is_blank(char c) { return c == ' ' || c == '\t'; }

bool is_number(std::string_view word) { return !word.empty() && std::all_of(word.begin(), word.end(), is_digit); }

bool is_name(std::string_view word) {
  return !word.empty() && std::all_of(word.begin(), word.end(), [](char c) {
    return is_letter(c) || is_digit(c) || c == '-' || c == '_' || c == '.' || c == '@';
  });
}

struct Found {
  size_t start = std::string_view::npos;  // the offset of PROCESS
  bool typed = false;                     // if false, the line looks like an operation but its :TYPE is invalid
};

// Finds the start of the operation in a line, after any logger's prefix.
Found find_operation(std::string_view line) {
  for (size_t colon = line.find(':', 1); colon != std::string_view::npos; colon = line.find(':', colon + 1)) {
    if (!is_blank(line[colon - 1])) continue;
    size_t end = colon - 1, start = 0, word_end = colon;
    while (end > 0 && is_blank(line[end - 1])) --end;
    for (start = end; start > 0 && !is_blank(line[start - 1]);) --start;
    const std::string_view process = line.substr(start, end - start);
    while (word_end < line.size() && !is_blank(line[word_end])) ++word_end;
    const bool tab = line[colon - 1] == '\t';
    const bool typed = event_type(line.substr(colon + 1, word_end - colon - 1)).has_value();
    // In ordinary log text, any word may come before ":ok" or ":info". So a word counts as the name of a process only
    // if a tab follows the word, or if the word begins the line.
    if (typed ? is_number(process) || process == ":nemesis" || (is_name(process) && (tab || start == 0))
              : is_number(process) && tab)
      return {start, typed};
  }
  return {};
}

// True if the last word of the line may be cut off: 12 may be the start of 123, but [1 2] and nil are complete.
bool may_go_on(std::string_view line) {
  if (std::string_view(" \t\")]}").find(line.back()) != std::string_view::npos) return false;
  const std::string_view word = line.substr(line.find_last_of(kBlanks) + 1);
  return word != "nil" && word != "true" && word != "false";
}

class LogReader {
 public:
  LogReader(HistoryBuilder& builder, const Reading& how) : how_(how), builder_(builder) {}

  std::optional<ReadError> read(TextInput& in) {
    ProgressMeter progress(how_, "bytes read", in.size());
    std::string block;
    while (in.next(block)) {
      if (!progress.advance(block.size())) return error(0, "interrupted while it was read");
      std::string_view text = block;
      while (!text.empty()) {
        const size_t newline = text.find('\n');
        std::string_view line = text.substr(0, newline);
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
        if (auto failure = read_line(line, newline != std::string_view::npos)) return failure;
        ++line_;
      }
    }
    return std::nullopt;
  }

 private:
  ReadError error(size_t offset, std::string reason) const {
    return {line_, static_cast<int64_t>(offset) + 1, std::move(reason)};
  }

  // `ended` says that a newline follows the line. A line without a newline may be cut off, and is ignored unless it is
  // surely complete.
  std::optional<ReadError> read_line(std::string_view line, bool ended) {
    if (const size_t bad = find_no_utf8(line); bad != std::string_view::npos)
      return error(bad, fmt::format("byte 0x{:02x} is not UTF-8", static_cast<unsigned char>(line[bad])));
    const size_t start = find_operation(line).start;
    if (start == std::string_view::npos) {
      if (!ended && line.find_first_not_of(kBlanks) != std::string_view::npos) builder_.note_broken_off(line_);
      return std::nullopt;
    }
    auto failure = read_operation(line, start);
    if (!ended && (failure || (event_.fields["error"].is_null() && may_go_on(line)))) {
      builder_.note_broken_off(line_);
      return std::nullopt;
    }
    if (failure) return failure;
    event_.index = HistoryBuilder::kMissing;
    event_.time = Nanos(HistoryBuilder::kMissing);
    if (auto reason = builder_.add(std::move(event_), line_)) return error(start, std::move(*reason));
    return std::nullopt;
  }

  std::optional<ReadError> read_operation(std::string_view line, size_t start) {
    event_ = Event();
    EdnReader reader(line.substr(start), 1, 0, &repeats_);
    if (read_plainly(reader)) return std::nullopt;
    event_ = Event();
    reader = EdnReader(line.substr(start), 1, 0, &repeats_);
    for (const auto set : {set_process, set_type, set_f, set_value}) {
      if (reader.peek() == '\0' && reader.at_end())
        return error(line.size(), "expected PROCESS :TYPE :F VALUE, found the end of the line");
      const size_t at = start + reader.offset();
      auto value = reader.read();
      if (!value) return error(start + static_cast<size_t>(value.error().column) - 1, value.error().reason);
      if (auto done = set(event_, std::move(*value)); !done) return error(at, done.error());
    }
    const size_t end = start + reader.offset();
    const size_t behind = line.find_first_not_of(kBlanks, end);
    if (behind == std::string_view::npos) return std::nullopt;
    // A failed or indeterminate operation may have an error message after its value, separated by a space. For any
    // other operation, such extra text means that the value is malformed.
    const bool went_wrong = event_.type == EventType::kFail || event_.type == EventType::kInfo;
    if (!went_wrong && line[end] != '\t')
      return error(
          behind,
          "expected the end of the line after the value; write a value with several parts as a list, such as [1 2]");
    event_.fields.set("error", error_in(line.substr(behind)));
    return std::nullopt;
  }

  // Jepsen prints the text of an error without quotes, and everything else as EDN.
  static Value error_in(std::string_view text) {
    EdnReader reader(text);
    auto value = reader.read();
    if (!value || reader.peek() != '\0' || !reader.at_end()) return Value(text);
    const Notation* notation = value->notation();
    return notation != nullptr && notation->kind == Notation::Kind::kSymbol ? Value(text) : std::move(*value);
  }

  // The fast path for nearly all lines: a number, two keywords and a plain value. Returns false for anything else.
  bool read_plainly(EdnReader& reader) {
    Value process;
    if (!reader.read_plain(process) || !process.is_int() || process.integer() < 0) return false;
    const auto type_name = reader.keyword();
    const auto type = type_name ? event_type(*type_name) : std::nullopt;
    const auto f = type ? reader.keyword() : std::nullopt;
    if (!f) return false;
    event_.process = process.integer();
    event_.type = *type;
    event_.f = *f;
    return reader.read_plain(event_.value) && reader.at_end();
  }

  const Reading& how_;
  HistoryBuilder& builder_;
  Repeats repeats_;
  int64_t line_ = 1;
  Event event_;  // the event that is being read
};

}  // namespace

// True if some line holds an operation, and is neither an EDN map nor an EDN comment.
bool looks_like_log(std::string_view head) {
  while (!head.empty()) {
    const std::string_view line = head.substr(0, head.find('\n'));
    head.remove_prefix(std::min(line.size() + 1, head.size()));
    const size_t first = line.find_first_not_of(kBlanks);
    if (first != std::string_view::npos && std::string_view(";{(").find(line[first]) != std::string_view::npos)
      continue;
    if (find_operation(line).typed) return true;
  }
  return false;
}

std::optional<ReadError> add_log_events(HistoryBuilder& builder, TextInput& in, const Reading& how) {
  builder.history.test.capabilities.emplace_back(kWithoutFields);
  return LogReader(builder, how).read(in);
}

}  // namespace checkers
