// Decides what becomes of the fields that have no role: which of them cannot matter, and what the others may be.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/base/spelling.h"
#include "checkers/formats/rows/rows.h"

namespace checkers {
namespace {

// True if the whole name says who, where or when, without any of the words in `except`.
bool has_name_of_bookkeeping(const RowTable::Column& column, std::string_view except) {
  return std::ranges::all_of(words_in_name(column.name), [except](const std::string& word) {
    return !is_word_of(word, except) &&
           (is_word_of(word, kBookkeepingWords) || word == "id" || word == "is" || nanos_in(word) != 0);
  });
}

void remove_field(Value& fields, const std::string& name) {
  if (fields[name].is_null()) return;
  Map rest = fields.map();
  std::erase_if(rest, [&name](const auto& field) { return field.first == name; });
  fields = rest.empty() ? Value() : Value(std::move(rest));
}

// As in an answer that names the key again.
bool repeats_the_key(const RowTable::Column& column, const std::deque<Interval>& intervals) {
  const std::string name = name_in_events(column);
  return std::ranges::all_of(intervals, [&name](const Interval& interval) {
    const auto is_key = [&](const Value& value) {
      return value.is_null() || text_of_cell(value) == interval.invocation.key;
    };
    return is_key(interval.invocation.fields[name]) && is_key(interval.fields[name]);
  });
}

void drop(const RowTable::Column& column, std::deque<Interval>& intervals) {
  const std::string name = name_in_events(column);
  for (Interval& interval : intervals) {
    remove_field(interval.invocation.fields, name);
    remove_field(interval.fields, name);
  }
}

// A field without a role may be the key, or tell of the outcome, unless its name says otherwise.
void add_doubts(RowAccount& account, const RowTable::Column& column, bool in_all) {
  constexpr size_t kMaxOutcomes = 4;
  const std::string& path = column.path;
  const auto doubt = [&](std::string_view role, ReadingFlag other) {
    account.doubts.push_back({ReadingDoubt::Effect::kRescue,
                              fmt::format("the field \"{}\" may be {}", path, role),
                              {{"ignore", path}},
                              {std::move(other)}});
  };
  const bool has_key = account.fields.has(FieldRole::kKey), varies = column.samples.size() > 1;
  const bool may_be_key =
      has_key ? !has_name_of_bookkeeping(column, "")
              : folded(column.name) == "id" || !has_name_of_bookkeeping(column, " address addr index region zone ");
  if (varies && may_be_key && in_all && column.repeats)
    doubt(has_key ? "a part of the key" : "the key",
          {"field", "key=" + path + (has_key ? "," + account.paths(FieldRole::kKey) : "")});
  if (has_name_of_bookkeeping(column, " error exception ") || column.samples.size() > kMaxOutcomes ||
      (in_all && !varies))
    return;
  for (const Value& value : column.samples) doubt("the outcome", {"unknown", path + "=" + text_of_cell(value)});
}

}  // namespace

std::string name_in_events(const RowTable::Column& column) {
  return is_word_of(column.name, " type index time process f key value test ") ? "other_" + column.name : column.name;
}

void account_for_leftovers(RowAccount& account, const std::vector<int64_t>& rows, std::deque<Interval>& intervals,
                           const Reading& how) {
  const bool reads_are_blank = std::ranges::all_of(intervals, [](const Interval& interval) {
    return says_nothing(interval.output) || key_value_verb(interval.invocation.f) != KeyValueVerb::kGet;
  });
  for (size_t i = 0; i < rows.size(); ++i) {
    if (rows[i] == 0) continue;
    if (how.stop && how.stop()) return;
    const RowTable::Column& column = account.table->columns()[i];
    account.ignored[column.path] = rows[i];
    // The model of key-value stores uses a version itself.
    if (account.given.for_program || column.maps + column.lists > 0 || folded(column.name) == "version") continue;
    if (has_word_of(column.name, " key ") && repeats_the_key(column, intervals)) {
      drop(column, intervals);
      continue;
    }
    if (reads_are_blank && column.filled < account.pairs.size()) {
      account.doubts.push_back({ReadingDoubt::Effect::kRescue,
                                fmt::format("the field \"{}\" may be what reads returned", column.path),
                                {{"ignore", column.path}},
                                {{"field", "output=" + column.path}}});
    }
    add_doubts(account, column, std::cmp_greater_equal(rows[i], account.pairs.size()));
  }
}

}  // namespace checkers
