// Detects the format of a history file, and takes the file to a history. A format only parses:
//
//   events (EDN, logs, JSON lines) ─► --skip, --operation, --ignore ─┐
//                                                                    ├─► keys (keys.h) ─► values (value_flags.h)
//   rows (JSON, CSV) ─► the same flags, and the roles of the fields ─┘
#include "checkers/formats/read.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <memory>

#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/sessions.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

struct Packed {
  std::string_view magic, name, command;
};
constexpr Packed kPacked[] = {{"\x1F\x8B", "gzip", "zcat"},          {"\x28\xB5\x2F\xFD", "Zstandard", "zstdcat"},
                              {"\xFD\x37zXZ", "xz", "xzcat"},        {"BZh", "bzip2", "bzcat"},
                              {"\x04\x22\x4D\x18", "LZ4", "lz4cat"}, {"PK\x03\x04", "zip", "unzip -p"}};
constexpr std::string_view kJepsenStore = "JEPSEN";

using Reader = std::expected<PackedHistory, ReadError> (*)(TextInput&, const Reading&);
using EventParser = std::optional<ReadError> (*)(HistoryBuilder&, TextInput&, const Reading&);
using RowParser = std::optional<ReadError> (*)(RowTable&, TextInput&, const GivenReading&, const Reading&);

// Makes a RowParser of a parser that needs all text at once.
template <auto kParse>
std::optional<ReadError> from_whole_text(RowTable& table, TextInput& in, const GivenReading& given,
                                         const Reading& how) {
  return kParse(table, in.all(), given, how);
}

// True if `head` starts with a JSON object, possibly inside an array. After the opening brace, JSON has a quoted name,
// whereas EDN has a keyword.
bool looks_like_json(std::string_view head) {
  size_t brace = head.find_first_not_of(kWhitespace);
  if (brace != std::string_view::npos && head[brace] == '[') brace = head.find_first_not_of(kWhitespace, brace + 1);
  if (brace == std::string_view::npos || head[brace] != '{') return false;
  const size_t name = head.find_first_not_of(kWhitespace, brace + 1);
  return name != std::string_view::npos && (head[name] == '"' || head[name] == '}');
}

// True if `head` starts like EDN: with a map, perhaps after its time, a vector of maps, a tag or a comment. A log
// prefix such as "[main] INFO …" does not count as a vector.
bool looks_like_edn(std::string_view head) {
  head.remove_prefix(std::min(head.find_first_not_of(kWhitespace), head.size()));
  const std::string_view line = head.substr(0, head.find('\n'));
  if (line.starts_with('[') && line.find("] ") < line.find('{') && (is_letter(line[1]) || is_digit(line[1])))
    return false;
  if (const size_t map = line.find_first_not_of("0123456789:, \t");
      map != std::string_view::npos && line.substr(map).starts_with("{:"))
    return true;
  return !head.empty() && std::string_view("{[(#;^").find(head[0]) != std::string_view::npos;
}

// Jepsen's times are integers. Times with a fraction come from another recorder.
bool looks_like_timed_edn(std::string_view head) {
  EdnReader edn(head);
  if (!edn.skip('[')) edn.skip('(');
  Value time = edn.time_before_map();
  if (EdnReader map = edn; !map.skip('{') || map.peek() != ':') return false;
  if (time.is_null()) time = edn.read().value_or(Value())["time"];
  return time.is_double();
}

// Tries to read the file as a Jepsen log, after format detection has failed. Detection looks only at the start of the
// file, but a log's first operation may come after many lines of cluster setup.
std::optional<ReadError> add_late_log_events(HistoryBuilder& builder, TextInput& in, const Reading& how) {
  ReadError none{1, 1,
                 "no line of the file is an operation; expected JSON, EDN, a Jepsen log, or CSV with a header "
                 "that includes f (the operation) and start (its start time)"};
  if (in.head().find('\0') != std::string_view::npos) return none;
  if (auto error = add_log_events(builder, in, how)) return error;
  return builder.events() == 0 ? std::optional(none) : std::nullopt;
}

struct Known {
  HistoryFormat format;
  bool (*looks_like)(std::string_view head);  // detects the format; null if another format's detector also matches it
  std::string_view example;                   // a good line
  EventParser add_events = nullptr;
  RowParser add_rows = nullptr;  // if there is no `add_events`, or if the file's fields are not Jepsen's
  Reader read = nullptr;         // for a format that has neither fields nor keys, and so takes no flags
};

constexpr std::string_view kGoodRow =
    R"({"process":0,"f":"put","key":"k","input":"a","output":null,"start":12,"end":15})";

// Where several formats fit the start of a file, the first counts.
const Known kKnown[] = {
    {.format = {"dbcop", "transactions in dbcop's bincode, JSON or text"},
     .looks_like = looks_like_dbcop,
     .example = R"([[{"events":[{"Write":{"variable":0,"version":1}}],"committed":true}]])",
     .read = read_dbcop},
    {.format = {"plume", "transactions in the text of Plume and PolySI: w(KEY,VALUE,SESSION,TRANSACTION)"},
     .looks_like = looks_like_plume,
     .example = "w(7,1,0,12)",
     .read = read_plume},
    {.format = {"operations", "a JSON object for each operation, with its start and end"},
     .looks_like = looks_like_json_rows,
     .example = kGoodRow,
     .add_rows = from_whole_text<add_json_rows>},
    {.format = {"csv", "one row per operation, with its start and end"},
     .looks_like = looks_like_csv,
     .example = "0,put,k,a,,12,15 below the header process,f,key,input,output,start,end",
     .add_rows = from_whole_text<add_csv_rows>},
    {.format = {"timed-edn", "operation maps in EDN, whose times have a fraction"},
     .looks_like = looks_like_timed_edn,
     .example = "12.5 {:process 0, :type :invoke, :f :write, :value 1}",
     .add_rows = add_edn_rows},
    {.format = {"jsonl", "history.jsonl of this harness, or any JSON objects with type, process, f and value"},
     .looks_like = looks_like_json,
     .example = R"({"process":0,"type":"invoke","f":"put","key":"k","value":"a"})",
     .add_events = add_json_events},
    {.format = {"jepsen-log", "lines of Jepsen's log or history.txt: PROCESS :TYPE :F VALUE"},
     .looks_like = looks_like_log,
     .example = "0 :invoke :write 1",
     .add_events = add_log_events},
    {.format = {"edn", "operation maps in Jepsen's EDN"},
     .looks_like = looks_like_edn,
     .example = "{:process 0, :type :invoke, :f :write, :value 1}",
     .add_events = add_edn_events,
     .add_rows = add_edn_rows},
    {.format = {"kv", "EDN operation maps that each have a :key, as in Porcupine's key-value tests"},
     .looks_like = nullptr,
     .example = R"({:process 0, :type :invoke, :f :put, :key "k", :value "a"})",
     .add_events = add_edn_events},
};

// The fields of the first object tell the formats in JSON apart, and they may follow a large value.
std::string_view telling_head(TextInput& text) {
  JsonReader json(text.head());
  json.skip('[');
  Value first;
  return text.head(looks_like_json(text.head()) && !json.read_data(first) ? TextInput::kBlock : 0);
}

// Returns the format of that name or, without a name, the one that `head` looks like. Null if there is none.
const Known* format_for(const std::string& format, std::string_view head) {
  for (const Known& known : kKnown) {
    if (format.empty() ? known.looks_like != nullptr && known.looks_like(head) : known.format.name == format)
      return &known;
  }
  return nullptr;
}

// True if `head` begins with maps that the parsers of events would refuse, because a field of Jepsen's is missing.
bool lacks_jepsens_fields(std::string_view head) {
  constexpr int kLookedAt = 100;
  const bool is_json = looks_like_json(head);
  JsonReader json(head);
  EdnReader edn(head);
  json.skip('[');
  if (!edn.skip('[')) edn.skip('(');
  for (int i = 0; i < kLookedAt; ++i) {
    Value map;
    if (is_json) {
      json.skip(',');
      if (!json.read_data(map)) return false;
    } else {
      edn.time_before_map();
      map = edn.read().value_or(Value());
    }
    if (!map.is_map() || map["type"].string() == "test") return false;
    const std::optional<EventType> type = event_type(map["type"].string());
    const bool has_names = !map["process"].is_null() && (type != EventType::kInvoke || !map["f"].is_null());
    if (!type || (!has_names && !is_list_of_steps(map["value"]))) return true;
  }
  return false;
}

// A file of events stays one under any flag that does not contradict that. Other maps are rows, once a flag is given.
bool needs_table(const GivenReading& given, std::string_view head) {
  return given.changes_layout() || (given.has_flags && lacks_jepsens_fields(head));
}

const Known* format_for(const Reading& how, const GivenReading& given, std::string_view head) {
  if (!how.format.empty() || !needs_table(given, head)) return format_for(how.format, head);
  if (!given.columns.empty()) return format_for("csv", head);
  if (looks_like_json(head)) return format_for("operations", head);
  const Known* known = format_for("", head);
  return known != nullptr ? known : format_for("csv", head);
}

std::expected<PackedHistory, ReadError> read_events(EventParser add_events, TextInput& text, const Reading& how,
                                                    ReadingAccount& account) {
  HistoryBuilder builder(how, account.given);
  if (auto error = add_events(builder, text, how)) return std::unexpected(std::move(*error));
  account.broken_off = builder.broken_off;
  auto history = builder.finish();
  if (history) apply_flags_to_answers(*history, account);
  return history;
}

std::expected<PackedHistory, ReadError> read_table(RowParser add_rows, TextInput& text, const Reading& how,
                                                   RowAccount& rows) {
  const auto table = std::make_shared<RowTable>();
  if (auto error = add_rows(*table, text, rows.given, how)) return std::unexpected(std::move(*error));
  if (table->rows().empty()) return std::unexpected(ReadError{1, 1, "expected operations, found none"});
  rows.table = table;
  return read_rows(rows, how).transform_error([&](const RowError& error) {
    return ReadError{table->rows()[error.row].line, 1, error.reason};
  });
}

std::expected<PackedHistory, ReadError> read_format(const Known* known, TextInput& text, const Reading& how,
                                                    RowAccount& rows) {
  const auto refuse = [known](std::string_view flags) {
    return std::unexpected(ReadError{1, 1, fmt::format("{} do not apply to the format {}", flags, known->format.name)});
  };
  if (known == nullptr) return read_events(add_late_log_events, text, how, rows);
  if (known->read != nullptr)
    return rows.given.has_flags ? refuse("flags that change how fields are interpreted") : known->read(text, how);
  if (known->add_rows != nullptr && (known->add_events == nullptr || needs_table(rows.given, text.head())))
    return read_table(known->add_rows, text, how, rows);
  if (rows.given.changes_layout()) return refuse("flags that give fields other roles, such as --field,");
  return read_events(known->add_events, text, how, rows);
}

std::expected<PackedHistory, ReadError> parse_as(const Known* known, TextInput& text, const Reading& how,
                                                 RowAccount& rows) {
  const std::string_view head = text.head();
  if (head.find_first_not_of(kWhitespace) == std::string_view::npos)
    return std::unexpected(ReadError{1, 1, "expected a history, found nothing"});
  for (const auto& [magic, name, command] : kPacked) {
    if (head.starts_with(magic))
      return std::unexpected(
          ReadError{1, 1,
                    fmt::format("this file is compressed with {}: decompress it first, as in {} FILE | harness check -",
                                name, command)});
  }
  if (head.starts_with(kJepsenStore))
    return std::unexpected(
        ReadError{1, 1, "this is Jepsen's binary format: pass the history.edn or history.txt from the same folder"});
  if (known == nullptr && head.starts_with('S') && head.find('\0') != std::string_view::npos)
    return std::unexpected(
        ReadError{1, 1, "this looks like the log of a single Cobra client: pass the folder that contains it"});
  if (head.substr(0, 2).find('\0') != std::string_view::npos && (known == nullptr || known->read != read_dbcop))
    return std::unexpected(ReadError{1, 1, kHasZeroBytes});
  if (known == nullptr && !how.format.empty()) return std::unexpected(ReadError{1, 1, "unknown format " + how.format});
  auto history = read_format(known, text, how, rows);
  if (history) {
    for (std::string& note : history->rest.notes) note = clipped(std::move(note));
  } else {
    history.error().reason = clipped(std::move(history.error().reason));
  }
  return history;
}

// To a parser, a stream that has failed looks like a shorter file.
std::expected<PackedHistory, ReadError> read_as(const Known* known, TextInput& text, const Reading& how,
                                                RowAccount& rows) {
  auto history = parse_as(known, text, how, rows);
  if (text.failure().empty()) return history;
  return std::unexpected(ReadError{1, 1, "cannot read it to its end: " + text.failure()});
}

}  // namespace

std::string clipped(std::string reason) {
  constexpr size_t kBegin = 300, kEnd = 100;
  const auto inside_character = [&](size_t at) { return (static_cast<unsigned char>(reason[at]) & 0xC0) == 0x80; };
  if (reason.size() <= kBegin + kEnd) return reason;
  size_t from = kBegin, to = reason.size() - kEnd;
  while (from > 0 && inside_character(from)) --from;
  while (to < reason.size() && inside_character(to)) ++to;
  return reason.replace(from, to - from, fmt::format("… ({} bytes) …", to - from));
}

ReadError error_in(std::string_view text, size_t offset, std::string reason, int64_t first_line) {
  const std::string_view before = text.substr(0, offset);
  const size_t line_start = before.rfind('\n') + 1;  // npos + 1 is 0
  return {first_line + std::count(before.begin(), before.end(), '\n'), static_cast<int64_t>(offset - line_start) + 1,
          std::move(reason)};
}

std::string to_string(const ReadError& error, std::string_view file) {
  return fmt::format("{}:{}:{}: {}", file, error.line, error.column, error.reason);
}

const std::vector<HistoryFormat>& history_formats() {
  static const std::vector<HistoryFormat> formats = [] {
    std::vector<HistoryFormat> list;
    for (const Known& known : kKnown) list.push_back(known.format);
    return list;
  }();
  return formats;
}

std::expected<PackedHistory, ReadError> read_packed_history(std::istream& in, const Reading& how) {
  TextInput text(in);
  RowAccount rows;
  return read_as(format_for(how.format, telling_head(text)), text, how, rows);
}

std::expected<PackedHistory, std::string> read_named(std::istream& in, const std::string& name, const Reading& how,
                                                     RowAccount& rows) {
  TextInput text(in);
  const Known* known = format_for(how, rows.given, telling_head(text));
  // JSON without an invocation was probably meant to have a line for each operation.
  const bool unrecognized = known == nullptr || (known->add_events == add_json_events &&
                                                 text.head().find("\"invoke\"") == std::string_view::npos);
  const std::string_view first_line = text.head().substr(0, text.head().find('\n'));
  const bool may_be_csv = known == nullptr && first_line.find_first_of(",;\t| ") != std::string_view::npos;
  return read_as(known, text, how, rows).transform_error([&](const ReadError& error) {
    return fmt::format(
        "{}\nexample of a valid line: {}{}{}", to_string(error, name), unrecognized ? kGoodRow : known->example,
        unrecognized ? "\nif the fields have other names: --field start=NAME --field end=NAME --field operation=NAME"
                     : "",
        may_be_csv ? "\nif it is a log, or CSV without a header, name its columns: --columns "
                     "process,operation,key,value,start,end"
                     "\nor, if calls and returns are separate lines: --columns process,event,operation,value"
                   : "");
  });
}

// Gives each watch of a client the form of an operation, which lasts from its first response to its last.
static std::optional<ReadError> add_etcd_watches(RowTable& table, std::string_view text, int64_t client,
                                                 const Reading& how) {
  RowTable watches;
  if (auto error = add_json_rows(watches, text, {}, how)) return error;
  for (size_t i = 0; i < watches.rows().size(); ++i) {
    const Value watch = watches.as_written(i);
    const int64_t line = watches.rows()[i].line;
    if (!watch["Request"].is_map()) return ReadError{line, 1, "expected a watch with \"Request\" and \"Responses\""};
    const List& responses = watch["Responses"].list();
    if (responses.empty()) continue;
    const int64_t first = responses.front()["Time"].integer();
    table.add("ClientId", client);
    table.add("Input", Map{{"Type", "watch"}, {"Watch", watch["Request"]}});
    table.add("Call", first);
    table.add("Output", Map{{"Responses", watch["Responses"]}});
    table.add("Return", std::max(first, responses.back()["Time"].integer()));
    table.end_row(line);
  }
  return std::nullopt;
}

std::expected<PackedHistory, std::string> read_etcd_report(const std::vector<ClientFile>& files, const Reading& how,
                                                           RowAccount& rows) {
  const auto table = std::make_shared<RowTable>();
  for (const ClientFile& file : files) {
    const size_t folder = file.name.rfind("client-");
    const std::string name = file.name.substr(folder != std::string::npos ? folder : 0);
    table->begin_file(name);
    const auto text = as_utf8(file.bytes);
    if (!text) return std::unexpected(file.name + ": " + text.error());
    uint32_t client = 0;
    std::from_chars(&name[name.find('-') + 1], name.data() + name.size(), client);
    if (const auto error = name.ends_with("watch.json") ? add_etcd_watches(*table, *text, client, how)
                                                        : add_json_rows(*table, *text, rows.given, how))
      return std::unexpected(clipped(to_string(*error, file.name)));
  }
  if (table->rows().empty())
    return std::unexpected(to_string({1, 1, "expected operations, found none"}, files.at(0).name));
  rows.table = table;
  auto history = read_rows(rows, how);
  if (!history) {
    const auto& [row, reason] = history.error();
    return std::unexpected(clipped(to_string({table->rows()[row].line, 1, reason}, table->file_of(row))));
  }
  history->rest.notes.emplace_back("only the clients' operations and watches are checked, not the servers' data");
  return std::move(*history);
}

std::expected<History, ReadError> read_history(std::istream& in, const Reading& how) {
  auto packed = read_packed_history(in, how);
  if (!packed) return std::unexpected(std::move(packed.error()));
  return unpack(std::move(*packed));
}

}  // namespace checkers
