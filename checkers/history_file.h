// Reads and writes histories. history_formats() lists the formats; docs/reference/files.md and
// docs/reference/jepsen-formats.md describe them.
#pragma once

#include <expected>
#include <functional>
#include <iosfwd>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "checkers/history.h"

namespace checkers {

// An error in a history file: the line and column, both counted from 1, and what was expected there.
struct ReadError {
  int64_t line = 0;
  int64_t column = 0;
  std::string reason;
};
std::string to_string(const ReadError& error, std::string_view file);

struct Reading {
  std::string format = {};  // a name from history_formats(); if empty, detected from the start of the file
  // If true, the reader treats every value as a pair [key value], and each key as an independent object. If false, the
  // reader detects such pairs by itself.
  bool keyed = false;
  // Lets the reader parse parts of a large file in parallel (see CheckOptions::for_each). If this function is empty,
  // the reader uses one thread.
  std::function<void(size_t count, const CheckOptions::Work& work)> for_each = {};
  // The reader calls `stop` regularly. If `stop` returns true, reading ends with an error.
  std::function<bool()> stop = {};
  // Called regularly with the number of bytes read, and with the total if that is known.
  ProgressMeter::Progress progress = {};
  bool detects_keys = true;  // if false, only `keyed` makes pairs count as [key value]
};

struct HistoryFormat {
  std::string_view name;
  std::string_view what;  // a one-line description of the format, for --help
};
const std::vector<HistoryFormat>& history_formats();

// Reads a history from a stream, without keeping its text in memory. Input that is malformed, or that no run could have
// recorded, is an error. Input that is merely unusual adds a warning to History::notes.
std::expected<History, ReadError> read_history(std::istream& in, const Reading& how = {});
// Like read_history(), but returns the compact form (packed_history.h).
struct PackedHistory;
std::expected<PackedHistory, ReadError> read_packed_history(std::istream& in, const Reading& how = {});

// Each to_line() returns one line of history.jsonl, ending in '\n'. The harness writes the lines as things happen, so
// that a run that is killed leaves a readable file.
std::string to_line(const TestInfo& test);
std::string to_line(const Event& event);
std::string to_line(const Phase& phase);
std::string to_line(const Poll& poll);
std::string to_line(const Dump& dump);
std::string to_line(const NodeExit& exit);
std::string lateness_line(Nanos time, Nanos lateness, const std::string& withheld = "",
                          const std::vector<Stall>& stalls = {});

// Returns `event` as one line of history.edn. The line has `:value [key value]`, or only the value if the key is empty.
// Pass History::keys as `keys`.
std::string to_edn(const Event& event, const std::map<std::string, Value>& keys = {});
std::string to_edn(const TestInfo& test);  // returns the text of test.edn

}  // namespace checkers
