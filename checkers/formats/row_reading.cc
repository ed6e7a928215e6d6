#include "checkers/formats/row_reading.h"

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
    {"rows", "PATH", "the array that holds the rows, such as run.ops"},
    {"field", "ROLE=PATH", "which field has a role, such as key=Input.Key or duration=latency_ms; key= means no key"},
    {"ignore", "PATH", "a field that does not matter"},
    {"operation", "NAME=F", "maps an operation name in the file to a known one, such as 0=get"},
    {"absent", "TEXT", "the error, status or output of a read that found nothing; or FIELD=TEXT; * matches anything"},
    {"refused", "TEXT", "like --absent, for a cas, put-if-absent or delete whose condition did not hold"},
    {"ok", "TEXT", "like --absent, for an operation that succeeded"},
    {"failed", "TEXT", "like --absent, for an operation that certainly had no effect"},
    {"unknown", "TEXT", "like --absent, for an operation that may have had an effect"},
    {"skip", "TEXT", "like --absent, for rows that are not operations"},
    {"call", "TEXT", "the value of the event field that marks a call; all other rows are returns"},
    {"values", "HOW", "exact, or text: 1 and \"1\" are the same value"},
    {"times", "HOW",
     "exact, or rounded if a duration may be one clock tick too short; with this flag, coarse timestamps are accepted"},
    {"unit", "ROLE=UNIT", "the unit of start or duration, as in duration=ms: ns, us, ms or s"},
};

std::vector<std::string> paths_in(std::string_view list) {
  std::vector<std::string> paths;
  for (size_t from = 0; from < list.size(); from += paths.back().size() + 1)
    paths.emplace_back(list.substr(from, list.find(',', from) - from));
  return paths;
}

// Sets a flag whose argument is LEFT=RIGHT.
std::string set_pair(RowReading& reading, const ReadingFlag& flag) {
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

std::string RowReading::set(const ReadingFlag& flag) {
  const auto& [name, argument] = flag;
  has_flags = true;
  std::string why;
  if (const auto* meaning = std::ranges::find(kMeaningNames, name); meaning != std::end(kMeaningNames)) {
    rules.push_back({argument, static_cast<Meaning>(meaning - std::begin(kMeaningNames))});
  } else if (name == "rows") {
    rows = argument;
  } else if (name == "ignore") {
    for (std::string& path : paths_in(argument)) fields[FieldRole::kIgnored].push_back(std::move(path));
  } else if (name == "values") {
    values_as_text = argument == "text";
    if (argument != "text" && argument != "exact") why = "expected exact or text";
  } else if (name == "times") {
    times = argument == "rounded" ? Times::kRounded : Times::kExact;
    if (argument != "rounded" && argument != "exact") why = "expected exact or rounded";
  } else {
    why = set_pair(*this, flag);
  }
  return why.empty() ? why : as_typed({flag}) + ": " + why;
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
