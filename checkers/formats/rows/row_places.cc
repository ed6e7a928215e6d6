#include "checkers/formats/rows/row_places.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace checkers {
namespace {

using RowCounts = std::map<std::string, int64_t>;

int64_t total_of(const RowCounts& counts) {
  int64_t total = 0;
  for (const auto& entry : counts) total += entry.second;
  return total;
}

// The most frequent first, as in "timeout: 12, EOF: 3".
std::vector<std::pair<std::string, int64_t>> most_frequent(const RowCounts& counts, size_t at_most) {
  std::vector<std::pair<std::string, int64_t>> all(counts.begin(), counts.end());
  std::erase_if(all, [](const auto& entry) { return entry.first.empty(); });
  std::ranges::stable_sort(all, std::ranges::greater(), [](const auto& entry) { return entry.second; });
  all.resize(std::min(all.size(), at_most));
  return all;
}

std::string counts_in_words(const RowCounts& counts, size_t at_most) {
  std::vector<std::string> parts;
  for (const auto& [text, rows] : most_frequent(counts, at_most))
    parts.push_back(fmt::format("{} in {} row{}", clipped(to_json(Value(text))), rows, rows == 1 ? "" : "s"));
  if (counts.size() > at_most) parts.push_back(fmt::format("{} more", counts.size() - at_most));
  return fmt::format("{}", fmt::join(parts, ", "));
}

Value counts_as_value(const RowCounts& counts) {
  constexpr size_t kMaxEntries = 100;
  Map entries;
  for (auto& [text, rows] : most_frequent(counts, kMaxEntries)) entries.emplace_back(std::move(text), rows);
  return entries;
}

constexpr Meaning kShownMeanings[] = {Meaning::kOk,     Meaning::kAbsent,  Meaning::kRefused,
                                      Meaning::kFailed, Meaning::kUnknown, Meaning::kSkipped};

const RowCounts& counts_of(const RowAccount& account, Meaning meaning) {
  static const RowCounts none;
  const auto found = account.meanings.find(meaning);
  return found != account.meanings.end() ? found->second : none;
}

class RowPlaces {
 public:
  explicit RowPlaces(const RowAccount& account) : account_(account), rows_(account.table->rows()) {}

  void rewrite(Text::Part& part) const {
    if (part.event < 0 || part.event >= std::ssize(account_.origins)) return;
    const EventOrigin& origin = account_.origins[static_cast<size_t>(part.event)];
    const RowPair& pair = account_.pairs[origin.interval];
    if (part.kind == Text::Kind::kMoment) part.text = moment(origin);
    if (part.kind == Text::Kind::kPeriod) part.text = operation(pair);
    if (part.kind != Text::Kind::kOwner) return;
    const Value& process = account_.fields.value(rows_[pair.call], FieldRole::kProcess);
    part.text = says_nothing(process) ? "the" : fmt::format("process {}'s", clipped(text_of_cell(process)));
  }

 private:
  // As in ", start 770053".
  std::string times(uint32_t row, std::initializer_list<FieldRole> roles) const {
    std::string text;
    for (const FieldRole role : roles) {
      const RowTable::Cell* cell = account_.fields.cell(rows_[row], role);
      if (cell != nullptr && !says_nothing(cell->value))
        text += fmt::format(", {} {}", account_.table->columns()[cell->column].path, text_of_cell(cell->value));
    }
    return text;
  }

  std::string operation(const RowPair& pair) const {
    if (pair.answer != pair.call && pair.answer != RowPair::kNoReturn)
      return fmt::format("called on {}{}; returned on {}{}", place_of_row(*account_.table, pair.call),
                         times(pair.call, {FieldRole::kTime}), place_of_row(*account_.table, pair.answer),
                         times(pair.answer, {FieldRole::kTime}));
    return place_of_row(*account_.table, pair.call) +
           times(pair.call, {FieldRole::kTime, FieldRole::kStart, FieldRole::kEnd, FieldRole::kDuration});
  }

  std::string moment(const EventOrigin& origin) const {
    const RowPair& pair = account_.pairs[origin.interval];
    const uint32_t row = origin.ends && pair.answer != RowPair::kNoReturn ? pair.answer : pair.call;
    const FieldRole role = account_.fields.has(FieldRole::kEvent) ? FieldRole::kTime
                           : origin.ends                          ? FieldRole::kEnd
                                                                  : FieldRole::kStart;
    const std::string time = text_of_cell(account_.fields.value(rows_[row], role)),
                      place = place_of_row(*account_.table, row);
    if (!time.empty()) return fmt::format("time {} ({})", time, place);
    return role == FieldRole::kTime ? place : fmt::format("the {} of {}", name_of(role), place);
  }

  const RowAccount& account_;
  const std::deque<RowTable::Row>& rows_;
};

}  // namespace

std::vector<std::pair<std::string, std::string>> reading_in_words(const RowAccount& account) {
  std::vector<std::string> how = {account.fields.has(FieldRole::kEvent)
                                      ? "two rows per operation: one for its call, and one for its return"
                                      : "one row per operation"};
  if (!account.table->rows_path.empty()) how[0] += ", in the JSON array " + to_json(Value(account.table->rows_path));
  if (account.fields.has(FieldRole::kEvent) && !account.fields.has(FieldRole::kTime))
    how.emplace_back("the rows are taken to be in chronological order");
  how.insert(how.end(), account.conventions.begin(), account.conventions.end());
  std::vector<std::string> fields, names, outcomes;
  for (size_t i = 0; i + 1 < kRoleCount; ++i) {
    const auto role = static_cast<FieldRole>(i);
    if (account.fields.has(role) || role == FieldRole::kKey)
      fields.push_back(fmt::format("{}={}", name_of(role), account.fields.has(role) ? account.paths(role) : "(none)"));
  }
  for (const auto& [name, f] : account.renamed) names.push_back(name + "=" + f);
  for (const Meaning meaning : kShownMeanings) {
    const RowCounts& counts = counts_of(account, meaning);
    if (counts.empty() && (meaning == Meaning::kAbsent || meaning == Meaning::kRefused || meaning == Meaning::kSkipped))
      continue;
    const std::string said = counts_in_words(counts, 3);
    outcomes.push_back(fmt::format("{} {}{}{}", total_of(counts),
                                   meaning == Meaning::kAbsent || meaning == Meaning::kRefused ? "of them " : "",
                                   meaning == Meaning::kSkipped  ? "skipped"
                                   : meaning == Meaning::kAbsent ? "found no value"
                                                                 : name_of(meaning),
                                   said.empty() ? "" : " (because of " + said + ")"));
  }
  std::vector<std::string> ignored = {counts_in_words(account.ignored, 12)};
  if (!ignored[0].empty()) ignored[0].insert(0, account.ignored.size() == 1 ? "the field " : "the fields ");
  if (account.fields.has(FieldRole::kIgnored)) ignored.push_back("as asked: " + account.paths(FieldRole::kIgnored));
  if (!account.table->beside.empty())
    ignored.push_back(clipped(fmt::format("top-level fields: {}", fmt::join(account.table->beside, ", "))));
  std::erase(ignored, "");
  const auto joined = [](const std::vector<std::string>& parts, std::string_view between) {
    return fmt::format("{}", fmt::join(parts, between));
  };
  return {{"layout", joined(how, "; ")},
          {"fields", clipped(joined(fields, " "))},
          {"operations", clipped(joined(names, " "))},
          {"outcomes", joined(outcomes, "; ")},
          {account.given.for_program ? "other fields" : "ignored", joined(ignored, "; ")}};
}

Value reading_as_value(const RowAccount& account) {
  Map fields, names, outcomes;
  for (size_t i = 0; i < kRoleCount; ++i) {
    List paths;
    for (const uint32_t column : account.fields[static_cast<FieldRole>(i)])
      paths.emplace_back(account.table->columns()[column].path);
    if (!paths.empty()) fields.emplace_back(name_of(static_cast<FieldRole>(i)), std::move(paths));
  }
  for (const auto& [name, f] : account.renamed) names.emplace_back(name, f);
  for (const Meaning meaning : kShownMeanings) {
    const RowCounts& counts = counts_of(account, meaning);
    outcomes.emplace_back(name_of(meaning), Map{{"rows", total_of(counts)}, {"by", counts_as_value(counts)}});
  }
  const auto list_of = [](const std::vector<std::string>& texts) { return List(texts.begin(), texts.end()); };
  return Map{{"rows", static_cast<int64_t>(account.table->rows().size())},
             {"array", account.table->rows_path},
             {"fields", std::move(fields)},
             {"operations", std::move(names)},
             {"outcomes", std::move(outcomes)},
             {"conventions", list_of(account.conventions)},
             {"ignored", counts_as_value(account.ignored)},
             {"beside", list_of(account.table->beside)}};
}

std::vector<size_t> rows_of(const RowAccount& account, std::vector<int64_t> events) {
  std::ranges::sort(events);
  std::vector<size_t> rows;
  std::set<size_t> seen;
  for (const int64_t index : events) {
    if (index < 0 || index >= std::ssize(account.origins)) continue;
    const auto [interval, ends] = account.origins[static_cast<size_t>(index)];
    const uint32_t row = ends ? account.pairs[interval].answer : account.pairs[interval].call;
    if (row != RowPair::kNoReturn && seen.insert(row).second) rows.push_back(row);
  }
  return rows;
}

std::string place_of_row(const RowTable& table, size_t row) {
  const auto& rows = table.rows();
  if (const std::string file = table.file_of(row); !file.empty()) return fmt::format("{}:{}", file, rows[row].line);
  const bool shared = (row > 0 && rows[row - 1].line == rows[row].line) ||
                      (row + 1 < rows.size() && rows[row + 1].line == rows[row].line);
  return shared ? fmt::format("row {}", row + 1) : fmt::format("line {}", rows[row].line);
}

void point_into_file(const RowAccount& account, Text& text) {
  for (Text::Part& part : text.parts) RowPlaces(account).rewrite(part);
}

}  // namespace checkers
