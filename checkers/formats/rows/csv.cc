// Reads CSV with one row for each operation, as spreadsheets and data frames write it, and log lines with columns.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "checkers/base/names.h"
#include "checkers/base/spelling.h"
#include "checkers/base/utf8.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/json.h"
#include "checkers/formats/syntax/log_words.h"

namespace checkers {
namespace {

struct CsvCursor {
  std::string_view text;
  char separator = ',';
  int64_t line = 1;
  std::vector<std::string> cells = {};
  std::vector<std::string_view> spaced = {};  // of each cell without quotes that has spaces around it, all its text
  std::vector<bool> in_quotes = {};           // for each cell
  // Only for log lines, whose separator is a space: the names from --columns, then those from NAME=VALUE.
  std::vector<std::string> names = {};
  size_t plain_columns = 0;
  bool ends_line = true;  // a line break follows the row

  // Reads the next log line into `cells`, and adds its new names. Returns why the line is refused, or "".
  std::string next_log_line() {
    constexpr size_t kMaxNames = 100;  // every row gets a cell for each
    const std::string_view row = text.substr(0, text.find('\n'));
    text.remove_prefix(row.size());
    auto words = split_log_words(row, plain_columns);
    if (!words) return words.error();
    cells = std::move(words->plain);
    for (auto& [name, word] : words->named) {
      const auto place = static_cast<size_t>(std::ranges::find(names, name) - names.begin());
      if (place >= kMaxNames) return fmt::format("the file has more than {} columns", kMaxNames);
      if (place == names.size()) names.push_back(name);
      cells.resize(names.size());
      if (!cells[place].empty()) return fmt::format("column \"{}\" appears twice", name);
      cells[place] = std::move(word);
    }
    // Short lines are normal, so only the line break shows that a read has not lost its value.
    if (!skip('\n') && !cells.empty()) return "the last line may be cut off: remove it, or end it with a line break";
    cells.resize(names.size());
    ++line;
    return "";
  }

  // Reads the next row into `cells`. Returns false if its quotes are malformed.
  bool next() {
    if (separator == ' ') return next_log_line().empty();
    cells.clear();
    spaced.clear();
    in_quotes.clear();
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);  // of a file that was appended
    do {
      std::string& cell = cells.emplace_back();
      const char* const begin = text.data();
      while (skip(' ')) {
      }
      const bool quoted = skip('"');
      if (quoted && !read_quoted(cell)) return false;
      const auto end = std::find_if(text.begin(), text.end(), [this](char c) { return c == separator || c == '\n'; });
      std::string_view plain(text.begin(), end);
      text.remove_prefix(plain.size());
      plain = plain.substr(0, plain.find_last_not_of(" \r") + 1);
      if (quoted && !plain.empty()) return false;
      cell += plain;
      in_quotes.push_back(quoted);
      std::string_view whole(begin, text.data());
      if (whole.ends_with('\r')) whole.remove_suffix(1);
      spaced.push_back(quoted || whole == cell ? std::string_view() : whole);
    } while (skip(separator));
    ends_line = skip('\n');
    line += ends_line;
    return true;
  }

  bool skip(char c) {
    const bool found = text.starts_with(c);
    text.remove_prefix(found ? 1 : 0);
    return found;
  }

  bool read_quoted(std::string& cell) {
    for (size_t quote = text.find('"'); quote != std::string_view::npos; quote = text.find('"')) {
      cell += text.substr(0, quote);
      text.remove_prefix(quote + 1);
      if (!skip('"')) {
        line += std::count(cell.begin(), cell.end(), '\n');
        return true;
      }
      cell += '"';
    }
    return false;
  }
};

struct CsvHeader {
  CsvCursor below;  // its cells are those of the header
  Map row = {};
  std::vector<FieldRole> roles = {};  // as far as the names tell; they decide what type a cell has

  size_t place(FieldRole role) const { return static_cast<size_t>(std::ranges::find(roles, role) - roles.begin()); }
  bool has(FieldRole role) const { return place(role) < roles.size(); }
};

void find_roles(CsvHeader& header, const GivenReading& given) {
  std::vector<std::string> names;
  // A wider header is refused, once it is known to be the header.
  for (const auto& column : header.row | std::views::take(kMaxFieldsOfOperation)) names.push_back(column.first);
  const RowFields fields = guess_fields(names, given);
  header.roles.assign(header.row.size(), FieldRole::kIgnored);
  for (size_t role = 0; role < kRoleCount; ++role) {
    for (const uint32_t column : fields[static_cast<FieldRole>(role)])
      header.roles[column] = static_cast<FieldRole>(role);
  }
}

// Reads all log lines once, because any of them may name another column.
std::expected<CsvHeader, ReadError> header_of_log_lines(std::string_view text, const GivenReading& given) {
  CsvCursor log{.text = text, .separator = ' ', .names = given.columns, .plain_columns = given.columns.size()};
  CsvHeader header{log};
  bool has_last_column = false;
  while (!log.text.empty()) {
    if (std::string why = log.next_log_line(); !why.empty())
      return std::unexpected(ReadError{log.line, 1, std::move(why)});
    has_last_column |= !log.cells[log.plain_columns - 1].empty();
  }
  if (!has_last_column)
    return std::unexpected(ReadError{
        1, 1, fmt::format("--columns names {} columns, but this row has another number of cells", log.plain_columns)});
  header.below.cells = header.below.names = log.names;
  for (const std::string& name : log.names) header.row.emplace_back(name, Value());
  find_roles(header, given);
  return header;
}

// For a file without a header. Its separator is the one that gives the first row a cell for each name.
std::optional<CsvHeader> given_header(std::string_view text, const GivenReading& given) {
  for (const char separator : {',', ';', '\t', '|'}) {
    CsvCursor first{text, separator};
    if (!first.next()) continue;
    while (first.cells.size() > given.columns.size() && first.cells.back().empty()) first.cells.pop_back();
    if (first.cells.size() != given.columns.size()) continue;
    CsvHeader header{{text, separator, 1, given.columns}};
    for (const std::string& name : given.columns) header.row.emplace_back(name, Value());
    find_roles(header, given);
    return header;
  }
  return std::nullopt;
}

// The header is the first line that names a time and what was done. A title may stand above it.
std::optional<CsvHeader> csv_header(std::string_view text, const GivenReading& given) {
  using enum FieldRole;
  constexpr int64_t kMostLines = 20;
  for (int64_t line = 1; line <= kMostLines; ++line) {
    const std::string_view first = text.substr(0, text.find('\n'));
    for (const char separator : {',', ';', '\t', '|'}) {
      CsvHeader header{{text, separator, line}};
      if (first.find_first_of("{:") != std::string_view::npos && first.find("Unnamed:") == std::string_view::npos)
        break;
      if (!header.below.next()) continue;
      for (const std::string& name : header.below.cells)
        header.row.emplace_back(name.empty() ? fmt::format("unnamed {}", header.row.size() + 1) : name, Value());
      find_roles(header, given);
      const bool timed = header.has(kStart) || header.has(kTime) || header.has(kDuration) || header.has(kEvent);
      if (timed && (header.has(kOperation) || header.has(kInput))) return header;
    }
    text.remove_prefix(std::min(first.size() + 1, text.size()));
  }
  return std::nullopt;
}

// Rewrites a list, tuple or dict as Python prints it: ('a', None) becomes ["a", null].
std::string python_as_json(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> kWords[] = {
      {"None", "null"}, {"True", "true"}, {"False", "false"}, {"(", "["}, {")", "]"}};
  std::string json;
  for (char quote = 0; !text.empty();) {
    const auto* word = std::ranges::find_if(kWords, [text](const auto& one) { return text.starts_with(one.first); });
    std::pair change(text.substr(0, 1), text.substr(0, 1));
    if (quote == 0 ? text[0] == '\'' || text[0] == '"' : text[0] == quote) {
      quote = quote == 0 ? text[0] : '\0';
      change.second = "\"";
    } else if (quote == 0 && word != std::end(kWords)) {
      change = *word;
    }
    json += change.second;
    text.remove_prefix(change.first.size());
  }
  return json;
}

constexpr std::string_view kNullWords[] = {"null", "NULL", "nil",  "<nil>", "None", "NaN", "nan",
                                           "NaT",  "NA",   "<NA>", "N/A",   "#N/A", "\\N"};
bool is_null_word(std::string_view cell) { return std::ranges::count(kNullWords, cell) > 0; }

// What a scalar is by its spelling. A number must be spelt as JSON prints it, so 1.10 and 007 are text. A data frame
// writes the integers of a column with gaps as 1.0.
Value scalar_of(std::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  if (text.find_first_not_of("-.0123456789") != std::string_view::npos) return text;
  const bool is_whole = text.ends_with(".0");
  const std::string_view digits = text.substr(0, text.size() - (is_whole ? 2 : 0));
  const auto number = parse_json(digits);
  return number && to_json(*number) == digits && !(is_whole && number->is_double()) ? *number : Value(text);
}

// Reads cells as values. Some values have several spellings: 1 and 1.0, true and TRUE, nothing and NA. These are taken
// for the same unless writes tell them apart, which shows only once the whole file has been read.
class CellValues {
 public:
  // `is_written` is for the input of a write. Where there are appends, a number or a list without commas stays text.
  Value read(const std::string& cell, bool quoted, bool is_written) {
    if (cell.empty() || is_null_word(cell)) {
      if (is_written && !cell.empty()) (quoted ? quoted_ : bare_).insert(cell);
      if (!quoted || cell.empty()) nulls_.insert(cell);
      return settled_ && (bare_.contains(cell) || (quoted && quoted_.contains(cell))) ? Value(cell) : Value();
    }
    if (std::string_view("[{(\"").find(cell[0]) == std::string_view::npos)
      return has_appends && !scalar_of(cell).is_bool() ? Value(cell) : scalar(cell, is_written);
    auto value = parse_json(cell);
    if (!value) value = parse_json(python_as_json(cell));
    if (!value || (has_appends && !value->is_string() && cell.find(',') == std::string::npos)) return cell;
    return value->is_string() || has_appends ? std::move(*value) : inside(*value, is_written);
  }

  // Call after the last row. Returns true if some spelling is a value of its own, so that the file must be read again.
  bool settle(std::set<std::string>& bare_words) {
    // If a word is the file's only way to say null, it is null.
    if (nulls_.size() < 2) bare_.clear();
    bare_words = bare_;
    bare_words.erase("NA");  // a country; R, which has this word for null, has no other
    fractions_are_text_ = writes_integers && writes_fractions_;
    truths_are_text_ = std::ranges::any_of(truths_, [](const auto& one) { return one.second.size() > 1; });
    settled_ = true;
    return fractions_are_text_ || truths_are_text_ || !bare_.empty() || !quoted_.empty();
  }

  bool has_appends = false, writes_integers = false;

 private:
  Value scalar(const std::string& text, bool is_written) {
    Value value = scalar_of(text);
    if (value.is_string() || value.is_double()) return value;
    const bool is_plain = to_json(value) == text;
    if (is_written && value.is_bool()) truths_[value.boolean()].insert(text);
    if (is_written && value.is_int()) (is_plain ? writes_integers : writes_fractions_) = true;
    return !is_plain && (value.is_bool() ? truths_are_text_ : fractions_are_text_) ? Value(text) : value;
  }

  // A cell of its own cannot tell 1 from '1'. So they must be the same inside a list or map too.
  Value inside(const Value& value, bool is_written) {
    if (value.is_list()) {
      List elements;
      for (const Value& each : value.list()) elements.push_back(inside(each, is_written));
      return elements;
    }
    if (value.is_map()) {
      Map parts;
      for (const auto& [name, part] : value.map()) parts.emplace_back(name, inside(part, is_written));
      return parts;
    }
    if (is_written && is_null_word(value.string())) quoted_.insert(value.string()), bare_.insert(value.string());
    if (value.is_double()) return scalar_of(to_json(value));
    return value.string().empty() ? value : scalar(value.string(), is_written);
  }

  std::set<std::string> nulls_, quoted_, bare_;   // all spellings of null; those that are written, with quotes or not
  std::map<bool, std::set<std::string>> truths_;  // the written spellings of true and false
  bool writes_fractions_ = false, fractions_are_text_ = false, truths_are_text_ = false, settled_ = false;
};

// True for a value that has been turned into a fraction: a long integer, or in a file with appends a text of digits.
bool is_spoilt(const std::string& cell, bool appends) {
  const bool looks_so = cell.find_first_of("eE") != std::string::npos ? cell.find('+') != std::string::npos
                                                                      : appends && cell.ends_with(".0");
  return looks_so && parse_json(cell).value_or(Value()).is_double();
}

// What is appended to is text, even if it consists of digits.
bool has_appends(const CsvHeader& header) {
  const std::string_view text = header.below.text;
  if (text.find("ppend") == std::string_view::npos && text.find("PPEND") == std::string_view::npos) return false;
  const size_t f = header.place(FieldRole::kOperation);
  for (CsvCursor csv = header.below; !csv.text.empty() && csv.next();) {
    if (f < csv.cells.size() && folded(csv.cells[f]) == "append") return true;
  }
  return false;
}

// Whether the input of such an operation is a value that reads may return.
bool writes_its_input(const std::string& f, const GivenReading& given) {
  const auto renamed = given.operations.find(f);
  const std::string name = common_name_of(renamed != given.operations.end() ? renamed->second : f);
  const auto verb = key_value_verb(name);
  return verb ? verb != KeyValueVerb::kGet && verb != KeyValueVerb::kDelete
              : is_word_of(name, " add enqueue push txn ");
}

// Puts the values of the cells into header.row. Returns why the row is refused, or "".
std::string fill_row(CsvHeader& header, CsvCursor& csv, bool writes, CellValues& values, Repeats& repeats) {
  using enum FieldRole;
  const bool appends = values.has_appends;
  const auto is_data = [&](size_t i) {
    return i < header.roles.size() && header.roles[i] >= kInput && header.roles[i] <= kNew;
  };
  // Spaces belong to a value, unless the header or the other cells show that they are layout.
  bool padded = std::ranges::any_of(header.below.spaced, [](std::string_view cell) { return !cell.empty(); });
  for (size_t i = 0; i < csv.spaced.size(); ++i) padded = padded || (!csv.spaced[i].empty() && !is_data(i));
  std::vector<std::string>& cells = csv.cells;
  for (size_t i = 0; appends && !padded && i < cells.size(); ++i) {
    if (!csv.spaced[i].empty()) cells[i] = csv.spaced[i];
  }
  while (cells.size() > header.row.size() && cells.back().empty()) cells.pop_back();
  // The operation never ended. But without a line break, it may be the file that ends here.
  if (cells.size() == header.place(kEnd) && csv.ends_line) cells.resize(header.row.size());
  if (cells.size() != header.row.size())
    return fmt::format("the row has {} cells, but the header has {}", cells.size(), header.row.size());
  for (size_t i = 0; i < cells.size(); ++i) {
    std::string& cell = cells[i];
    Value& value = header.row[i].second;
    const FieldRole role = header.roles[i];
    const bool is_written = writes && (role == kInput || role == kValue || role == kNew);
    if (const size_t comma = cell.size() - 2; !appends && header.below.separator != ',' && role != kKey &&
                                              cell.ends_with(",0") && cell.find_first_not_of("-0123456789") == comma &&
                                              comma > 0)
      cell[comma] = '.';
    int64_t integer = 0;
    const bool may_be_integer = role != kKey && role != kOperation && !(appends && is_data(i)) &&
                                !cell.starts_with('0') && !cell.starts_with('-');
    const auto parsed = std::from_chars(cell.data(), cell.data() + cell.size(), integer);
    if (may_be_integer && parsed.ec == std::errc() && parsed.ptr == cell.data() + cell.size()) {
      value = integer;  // as most cells are
      values.writes_integers |= is_written;
    } else if (role <= kTime) {
      if (cell.find("E+") != std::string::npos)
        return fmt::format("a spreadsheet has rounded the time {}: save it with all its digits", cell);
      if (header.below.separator != ',') std::replace(cell.begin(), cell.end(), ',', '.');
      auto number = parse_json(cell);
      const bool is_missing = cell.empty() || is_null_word(cell) || is_word_of(folded(cell), " inf infinity ");
      value = number ? std::move(*number) : is_missing ? Value() : Value(cell);
    } else if (role == kKey || role == kOperation) {
      value = repeats.text(cell);
    } else if (!is_data(i)) {
      value = CellValues().read(cell, false, false);
      if (value.is_string()) value = repeats.text(value.string());
    } else if (is_spoilt(cell, appends)) {
      return fmt::format("a spreadsheet or a data frame has turned a value into {}: save that column as text", cell);
    } else {
      const bool quoted = i < csv.in_quotes.size() && csv.in_quotes[i];
      value = values.read(cell, quoted, is_written);
    }
  }
  return "";
}

std::optional<ReadError> add_cells(RowTable& table, CsvHeader& header, CellValues& values, const GivenReading& given,
                                   const Reading& how) {
  const size_t f = header.place(FieldRole::kOperation);
  std::map<std::string, bool> writers;  // by the name of the operation
  Repeats repeats;
  ProgressMeter progress(how, "bytes read", header.below.text.size());
  for (CsvCursor csv = header.below; !csv.text.empty();) {
    const int64_t line = csv.line;
    const size_t left = csv.text.size();
    const auto refuse = [line](std::string why) { return ReadError{line, 1, std::move(why)}; };
    if (!csv.next())
      return refuse("a cell that begins with a quote must end with one, and quotes inside it must be doubled");
    if (!progress.advance(left - csv.text.size())) return refuse("interrupted while it was read");
    const bool blank = std::ranges::all_of(csv.cells, [](const std::string& cell) { return cell.empty(); });
    if (blank || csv.cells == header.below.cells) continue;
    const auto [writes, fresh] = writers.try_emplace(f < csv.cells.size() ? csv.cells[f] : "");
    if (fresh) writes->second = writes_its_input(writes->first, given);
    if (std::string why = fill_row(header, csv, writes->second, values, repeats); !why.empty())
      return refuse(std::move(why));
    for (auto& [name, value] : header.row) table.add(name, std::exchange(value, Value()));
    table.end_row(line);
  }
  return std::nullopt;
}

}  // namespace

bool looks_like_csv(std::string_view head) { return csv_header(head, {}).has_value(); }

std::optional<ReadError> add_csv_rows(RowTable& table, std::string_view text, const GivenReading& given,
                                      const Reading& how) {
  if (const size_t bad = find_no_utf8(text); bad != std::string::npos)
    return error_in(text, bad, "this is not UTF-8: save the file as CSV UTF-8");
  auto header = given.columns.empty() ? csv_header(text, given) : given_header(text, given);
  if (!header && !given.columns.empty()) {
    auto of_log = header_of_log_lines(text, given);
    if (!of_log) return std::move(of_log.error());
    header = std::move(*of_log);
  }
  if (!header)
    return ReadError{1, 1, "expected a header with the columns f and start, or with those that --field names for them"};
  const int64_t header_line = std::max<int64_t>(1, header->below.line - 1);
  if (header->row.size() > kMaxFieldsOfOperation) return ReadError{header_line, 1, too_many_fields()};
  if (const std::string_view twice = name_twice(header->row); twice.data() != nullptr)
    return ReadError{header_line, 1, fmt::format("column \"{}\" appears twice", twice)};
  CellValues values;
  values.has_appends = has_appends(*header);
  if (auto error = add_cells(table, *header, values, given, how)) return error;
  std::set<std::string> bare_words;
  if (!values.settle(bare_words)) return std::nullopt;
  table = RowTable();
  table.bare_words = std::move(bare_words);
  return add_cells(table, *header, values, given, how);
}

}  // namespace checkers
