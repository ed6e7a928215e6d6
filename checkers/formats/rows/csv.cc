// Reads CSV with one row for each operation, as spreadsheets and data frames write it, and log lines with columns.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ranges>
#include <utility>

#include "checkers/base/names.h"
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
    line += skip('\n');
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
tl::expected<CsvHeader, ReadError> header_of_log_lines(std::string_view text, const GivenReading& given) {
  CsvCursor log{.text = text, .separator = ' ', .names = given.columns, .plain_columns = given.columns.size()};
  CsvHeader header{log};
  bool has_last_column = false;
  while (!log.text.empty()) {
    if (std::string why = log.next_log_line(); !why.empty())
      return tl::unexpected(ReadError{log.line, 1, std::move(why)});
    has_last_column |= !log.cells[log.plain_columns - 1].empty();
  }
  if (!has_last_column)
    return tl::unexpected(ReadError{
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

// With `as_text`, a cell that looks like a number or a list stays a string.
Value cell_value(std::string_view cell, bool as_text) {
  if (cell.empty() || is_null_word(cell)) return {};
  if (cell == "true" || cell == "True" || cell == "TRUE") return true;
  if (cell == "false" || cell == "False" || cell == "FALSE") return false;
  if (cell.find_first_not_of("-.0123456789") == std::string_view::npos) {
    // A data frame writes the integers of a column with gaps as 1.0.
    const size_t last = cell.find_last_not_of('0');
    if (!as_text && last != std::string_view::npos && last == cell.find('.') && last + 1 < cell.size())
      cell = cell.substr(0, last);
  } else if (std::string_view("[{(\"").find(cell[0]) == std::string_view::npos) {
    return cell;
  }
  auto value = parse_json(cell);
  if (!value) value = parse_json(python_as_json(cell));
  return value && (!as_text || value->is_string()) ? std::move(*value) : Value(cell);
}

// In a cell of its own, 1 is the same as '1' and 1.0. So it must be inside a list or map.
Value with_plain_integers(const Value& value) {
  if (value.is_list()) {
    List elements;
    for (const Value& each : value.list()) elements.push_back(with_plain_integers(each));
    return elements;
  }
  if (value.is_map()) {
    Map parts;
    for (const auto& [name, part] : value.map()) parts.emplace_back(name, with_plain_integers(part));
    return parts;
  }
  Value plain = value;
  if (value.is_string() || value.is_double())
    plain = cell_value(value.is_string() ? value.string() : to_json(value), false);
  return plain.is_int() ? plain : value;
}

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

// The words such as NA that some put has written as its value: in quotes, or as the country NA in a file whose missing
// inputs are empty. Each maps to whether it is a value even without quotes.
using WrittenWords = std::map<std::string, bool, std::less<>>;
WrittenWords null_words_that_are_written(const CsvHeader& header) {
  const auto occurs = [&header](std::string_view word) {
    return header.below.text.find(word == "NA" ? std::string(word) : fmt::format("\"{}\"", word)) != std::string::npos;
  };
  WrittenWords words;
  if (std::ranges::none_of(kNullWords, occurs)) return words;
  const size_t f = header.place(FieldRole::kOperation),
               input = header.place(header.has(FieldRole::kInput) ? FieldRole::kInput : FieldRole::kValue);
  bool has_empty = false, has_bare = false;
  for (CsvCursor csv = header.below; !csv.text.empty() && csv.next();) {
    if (std::max(f, input) >= csv.in_quotes.size()) continue;
    const std::string& cell = csv.cells[input];
    has_empty |= cell.empty() && !csv.cells[f].empty();
    if (!is_null_word(cell) || key_value_verb(csv.cells[f]) != KeyValueVerb::kPut) continue;
    if (csv.in_quotes[input]) words.emplace(cell, false);
    has_bare |= cell == "NA" && !csv.in_quotes[input];
  }
  if (has_bare && has_empty) words["NA"] = true;
  return words;
}

// Puts the values of the cells into header.row. Returns why the row is refused, or "".
std::string fill_row(CsvHeader& header, CsvCursor& csv, bool appends, const WrittenWords& words, Repeats& repeats) {
  using enum FieldRole;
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
  if (cells.size() == header.place(kEnd)) cells.resize(header.row.size());  // the operation never ended
  if (cells.size() != header.row.size())
    return fmt::format("the row has {} cells, but the header has {}", cells.size(), header.row.size());
  for (size_t i = 0; i < cells.size(); ++i) {
    std::string& cell = cells[i];
    Value& value = header.row[i].second;
    const FieldRole role = header.roles[i];
    int64_t integer = 0;
    const bool may_be_integer = role != kKey && role != kOperation && !(appends && is_data(i)) &&
                                !cell.starts_with('0') && !cell.starts_with('-');
    const auto parsed = std::from_chars(cell.data(), cell.data() + cell.size(), integer);
    if (may_be_integer && parsed.ec == std::errc() && parsed.ptr == cell.data() + cell.size()) {
      value = integer;  // as most cells are
    } else if (role <= kTime) {
      if (cell.find("E+") != std::string::npos)
        return fmt::format("a spreadsheet has rounded the time {}: save it with all its digits", cell);
      if (header.below.separator != ',') std::replace(cell.begin(), cell.end(), ',', '.');
      auto number = parse_json(cell);
      value = number                                       ? std::move(*number)
              : is_word_of(folded(cell), " inf infinity ") ? Value()
                                                           : cell_value(cell, true);
    } else if (role == kKey || role == kOperation) {
      value = repeats.text(cell);
    } else if (const auto word = words.find(cell);
               word != words.end() && is_data(i) && (word->second || csv.in_quotes[i])) {
      value = cell;
    } else {
      if (is_data(i) && is_spoilt(cell, appends))
        return fmt::format("a spreadsheet or a data frame has turned a value into {}: save that column as text", cell);
      if (const size_t comma = cell.size() - 2; !appends && header.below.separator != ',' && cell.ends_with(",0") &&
                                                cell.find_first_not_of("-0123456789") == comma && comma > 0)
        cell.resize(comma);  // as 1.0 below, with a decimal comma
      value = cell_value(cell, appends && is_data(i) && cell.find(',') == std::string::npos);
      if (!appends && (value.is_list() || value.is_map())) value = with_plain_integers(value);
      if (value.is_string() && !is_data(i)) value = repeats.text(value.string());
    }
  }
  return "";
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
  const bool appends = has_appends(*header);
  const WrittenWords words = null_words_that_are_written(*header);
  Repeats repeats;
  ProgressMeter progress(how, "bytes read", text.size());
  for (CsvCursor csv = header->below; !csv.text.empty();) {
    const int64_t line = csv.line;
    const size_t left = csv.text.size();
    const auto refuse = [line](std::string why) { return ReadError{line, 1, std::move(why)}; };
    if (!csv.next())
      return refuse("a cell that begins with a quote must end with one, and quotes inside it must be doubled");
    if (!progress.advance(left - csv.text.size())) return refuse("interrupted while it was read");
    const bool blank = std::ranges::all_of(csv.cells, [](const std::string& cell) { return cell.empty(); });
    if (blank || csv.cells == header->below.cells) continue;
    if (std::string why = fill_row(*header, csv, appends, words, repeats); !why.empty()) return refuse(std::move(why));
    for (auto& [name, value] : header->row) table.add(name, std::exchange(value, Value()));
    table.end_row(line);
  }
  return std::nullopt;
}

}  // namespace checkers
