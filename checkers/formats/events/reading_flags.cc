#include "checkers/formats/events/reading_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/base/names.h"

namespace checkers {
namespace {

constexpr std::string_view kRoleNames[kRoleCount] = {"start",    "end",       "duration", "time",  "event",  "id",
                                                     "process",  "operation", "key",      "input", "output", "value",
                                                     "expected", "new",       "outcome",  "error", "found",  "ignored"};
constexpr std::string_view kMeaningNames[] = {"ok", "absent", "refused", "failed", "unknown", "skip", "call"};

constexpr ReadingFlagHelp kReadingFlags[] = {
    {"rows", "PATH", "path to the array of operations inside a JSON history, such as run.ops"},
    {"columns", "NAMES",
     "the names of the columns of a CSV file that has no header, such as process,operation,key,value,start,end"},
    {"field", "ROLE=PATH",
     "map a field of your history to a role such as start, end, key or output: start=t0 reads the start time from the "
     "field t0"},
    {"ignore", "PATH",
     "ignore this field in every row of the history, such as meta.trace_id; or input-of-reads, if reads carry an "
     "unused value; or output-of-writes, to leave the answers of add, enqueue and other writes unchecked"},
    {"operation", "NAME=F", "maps an operation name in the file to a known one, such as 0=get"},
    {"absent", "TEXT",
     "how the history says that a read found no value, such as 'redis: nil' or status=404; * matches any text"},
    {"refused", "TEXT",
     "the status, error or output of a conditional operation (such as a cas) whose condition was false, for example "
     "conflict; FIELD=TEXT tests any field; * is a wildcard"},
    {"ok", "TEXT",
     "the status, error or output that means an operation succeeded, such as DONE; FIELD=TEXT tests any field; * is a "
     "wildcard"},
    {"failed", "TEXT",
     "the status, error or output that means an operation certainly had no effect, such as rejected; FIELD=TEXT tests "
     "any field; * is a wildcard"},
    {"unknown", "TEXT",
     "the status, error or output that means an operation may or may not have taken effect, such as 'timeout*'; "
     "FIELD=TEXT tests any field; * is a wildcard"},
    {"skip", "TEXT",
     "ignore rows of the history that have this status, error or output; FIELD=TEXT tests any field, such as "
     "type=heartbeat; * is a wildcard"},
    {"call", "TEXT",
     "if calls and returns are separate rows: the event type that marks a call, such as request; all other rows count "
     "as returns"},
    {"values", "HOW",
     "how to compare values in the history: exact (1 and \"1\" differ), text (1 and \"1\" are equal) or numbers (so "
     "are \"1.10\" and 1.1)"},
    {"append-output", "HOW",
     "exact if an append returns the value just before or after it, or ignored if the store reads that value later"},
    {"cas-output", "HOW",
     "exact if a refused cas or put-if-absent returns the value that its key held, or ignored if it does not"},
    {"times", "HOW",
     "a history with coarse or ambiguous timestamps is refused unless you say how to read them: exact (as written) or "
     "rounded (an "
     "operation may have ended one clock tick later)"},
    {"unit", "ROLE=UNIT",
     "the unit (ns, us, ms or s) of the history's start times or durations, such as start=us or duration=ms"},
};

std::vector<std::string> paths_in(std::string_view list) {
  std::vector<std::string> paths;
  for (size_t from = 0; from < list.size(); from += paths.back().size() + 1)
    paths.emplace_back(list.substr(from, list.find(',', from) - from));
  return paths;
}

// Sets a flag whose argument is LEFT=RIGHT.
std::string set_pair(GivenReading& reading, const ReadingFlag& flag) {
  const size_t equals = flag.argument.find('=');
  if (equals == std::string::npos) return "expected NAME=MEANING";
  const std::string left = flag.argument.substr(0, equals), right = flag.argument.substr(equals + 1);
  if (flag.name == "operation") {
    reading.operations[left] = right;
    return right.empty() ? "expected the name of an operation after =" : "";
  }
  const std::span names = std::span(kRoleNames).first(kRoleCount - 1);
  const auto role = static_cast<FieldRole>(std::ranges::find(names, left == "f" ? "operation" : left) - names.begin());
  if (flag.name == "unit") {
    reading.units[role] = nanos_in(right);
    const bool good = (role == FieldRole::kStart || role == FieldRole::kDuration) && nanos_in(right) != 0;
    return good ? "" : "expected start=UNIT or duration=UNIT, where UNIT is ns, us, ms or s";
  }
  if (role == FieldRole::kIgnored) return fmt::format("the roles are {}", fmt::join(names, ", "));
  reading.fields[role] = paths_in(right);
  return "";
}

}  // namespace

std::string too_many_fields() {
  return fmt::format("the operations have more than {} different fields: keep data inside one field, such as value",
                     kMaxFieldsOfOperation);
}

std::string text_of_cell(const Value& value) {
  return value.is_string() || value.is_null() ? value.string() : to_json(value);
}

std::string_view name_of(FieldRole role) { return kRoleNames[static_cast<size_t>(role)]; }
std::string_view name_of(Meaning meaning) { return kMeaningNames[static_cast<size_t>(meaning)]; }
std::span<const ReadingFlagHelp> reading_flags() { return kReadingFlags; }

std::string as_typed(const ReadingFlags& flags) {
  const auto is_plain = [](char c) {
    return std::string_view("-_=.,:/").find(c) != std::string_view::npos || !folded({&c, 1}).empty();
  };
  std::vector<std::string> words;
  for (const auto& [name, argument] : flags) {
    std::string quoted;
    for (const char c : argument) quoted += c == '\'' ? "'\\''" : std::string(1, c);
    const bool plain = !argument.empty() && std::ranges::all_of(argument, is_plain);
    words.push_back(
        fmt::format("--{0}{1}{2}{3}{2}", name, argument.starts_with('-') ? '=' : ' ', plain ? "" : "'", quoted));
  }
  return fmt::format("{}", fmt::join(words, " "));
}

std::string GivenReading::set(const ReadingFlag& flag) {
  const auto& [name, argument] = flag;
  has_flags = true;
  std::string why;
  if (const auto* meaning = std::ranges::find(kMeaningNames, name); meaning != std::end(kMeaningNames)) {
    rules.push_back({argument, static_cast<Meaning>(meaning - std::begin(kMeaningNames))});
  } else if (name == "rows") {
    rows = argument;
  } else if (name == "columns") {
    columns = paths_in(argument);
    if (columns.size() < 2) why = "expected the names of all columns, separated by commas";
  } else if (name == "ignore" && flag.argument == kInputOfReads) {
    ignores_input_of_reads = true;
  } else if (name == "ignore" && flag.argument == "output-of-writes") {
    ignores_output_of_writes = true;
  } else if (name == "ignore") {
    for (std::string& path : paths_in(argument)) fields[FieldRole::kIgnored].push_back(std::move(path));
  } else if (name == "values") {
    values = argument == "text" ? Values::kText : argument == "numbers" ? Values::kNumbers : Values::kExact;
    if (values == Values::kExact && argument != "exact") why = "expected exact, text or numbers";
  } else if (name == "append-output" || name == "cas-output") {
    (name == "cas-output" ? ignores_output_of_refusals : ignores_output_of_appends) = argument == "ignored";
    if (argument != "ignored" && argument != "exact") why = "expected exact or ignored";
  } else if (name == "times") {
    times = argument == "rounded" ? Times::kRounded : Times::kExact;
    if (argument != "rounded" && argument != "exact") why = "expected exact or rounded";
  } else {
    why = set_pair(*this, flag);
  }
  return why.empty() ? why : as_typed({flag}) + ": " + why;
}

std::span<const std::string> GivenReading::ignored() const {
  const auto paths = fields.find(FieldRole::kIgnored);
  return paths != fields.end() ? paths->second : std::span<const std::string>();
}

bool GivenReading::changes_layout() const {
  const auto has_role = [](const std::string& path) { return is_word_of(path, " type process f key value "); };
  return rows || !columns.empty() || fields.size() > fields.count(FieldRole::kIgnored) ||
         std::ranges::count(rules, Meaning::kCall, &Rule::meaning) > 0 || std::ranges::any_of(ignored(), has_role);
}

std::string note_on_missing_field(const std::string& path) {
  return fmt::format("{} changes nothing: no operation has that field", as_typed({{"ignore", path}}));
}

bool matches_field(std::string_view pattern, const Value& field) {
  return says_nothing(field) ? pattern.empty() : matches(pattern, text_of_cell(field));
}

bool matches(std::string_view pattern, std::string_view text) {
  size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  for (size_t found = 0; star != std::string_view::npos;) {
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
    found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
  }
  return text.ends_with(pattern);
}

int64_t nanos_in(std::string_view unit) {
  constexpr std::string_view kUnits[] = {" ns nano nanos nsec nanoseconds ",
                                         " us µs μs micro micros usec microseconds ",
                                         " ms milli millis msec milliseconds ", " s sec secs seconds "};
  int64_t nanos = 1;
  for (const std::string_view names : kUnits) {
    if (is_word_of(std::string(unit), names)) return nanos;
    nanos *= 1000;
  }
  return 0;
}

}  // namespace checkers
