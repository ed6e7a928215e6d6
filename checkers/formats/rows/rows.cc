#include "checkers/formats/rows/rows.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/events/value_flags.h"
#include "checkers/formats/rows/row_outcomes.h"

namespace checkers {
namespace {

// Finds the return of each call, by its id or else by its process.
class EventPairs {
 public:
  explicit EventPairs(RowAccount& account) : account_(account), fields_(account.fields), rows_(account.table->rows()) {}

  // Returns why the row is refused, or "".
  std::string add(uint32_t number) {
    const RowTable::Row& row = rows_[number];
    const bool by_id = fields_.has(FieldRole::kId);
    const std::string id = text_of_cell(fields_.value(row, by_id ? FieldRole::kId : FieldRole::kProcess));
    std::vector<size_t>& open = open_[id];
    const Value& process = fields_.value(row, FieldRole::kProcess);
    auto own = std::ranges::find(open, process, [this](size_t pair) {
      return fields_.value(rows_[account_.pairs[pair].call], FieldRole::kProcess);
    });
    const std::string_view name = by_id ? "id" : "process";
    if (is_call(row)) {
      if (own != open.end())
        return fmt::format("a second call with the {} \"{}\" begins before the first has returned; {}", name, id,
                           advice_for(row));
      open.push_back(account_.pairs.size());
      account_.pairs.push_back({number, RowPair::kNoReturn});
      return "";
    }
    if (own == open.end() && open.size() == 1) own = open.begin();
    if (own == open.end() && fields_.value(row, FieldRole::kEvent).string() == "info") {
      ++account_.meanings[Meaning::kSkipped]["info without a call"];  // a note, as in HistoryBuilder
      return "";
    }
    if (own == open.end())
      return fmt::format("this row is a response for {} \"{}\", but no earlier row has its call; {}", name, id,
                         advice_for(row));
    account_.pairs[*own].answer = number;
    open.erase(own);
    if (open.empty()) open_.erase(id);
    return "";
  }

 private:
  std::string advice_for(const RowTable::Row& row) const {
    const std::string event = account_.table->columns()[fields_[FieldRole::kEvent].front()].path + "=" +
                              text_of_cell(fields_.value(row, FieldRole::kEvent));
    return fmt::format(
        "use --field id=NAME for the field that pairs calls with returns, --call TEXT for the value that marks a call, "
        "or {} if such rows are no operations",
        as_typed({{"skip", event}}));
  }

  bool is_call(const RowTable::Row& row) const {
    const uint32_t column = fields_[FieldRole::kEvent].front();
    if (std::ranges::count(fields_[FieldRole::kInput], column) > 0) return row.find(column) != nullptr;
    const Value& event = fields_.value(row, FieldRole::kEvent);
    bool named = false;
    for (const auto& [text, meaning] : account_.given.rules) {
      named |= meaning == Meaning::kCall;
      if (meaning == Meaning::kCall && matches(text, text_of_cell(event))) return true;
    }
    return !named && is_call_word(event);
  }

  RowAccount& account_;
  const RowFields& fields_;
  const std::deque<RowTable::Row>& rows_;
  std::unordered_map<std::string, std::vector<size_t>> open_;
};

// Hands out the cells of one row, and knows which are left.
class RowCells {
 public:
  RowCells(const RowTable& table, const RowFields& fields, const std::vector<uint32_t>& of_outcomes)
      : table_(table),
        columns_(table.columns()),
        fields_(fields),
        used_(columns_.size()),
        opened_(columns_.size()),
        left_(columns_.size()) {
    using enum FieldRole;
    for (size_t role = 0; role < kRoleCount; ++role) {
      const bool is_data = static_cast<FieldRole>(role) >= kInput && static_cast<FieldRole>(role) <= kNew;
      for (const uint32_t column : fields[static_cast<FieldRole>(role)]) note(column, !is_data);
    }
    for (const uint32_t column : of_outcomes) {
      if (!used_[column] && std::ranges::count(fields[kOutput], column) == 0) only_tested_.insert(column);
      note(column, true);
    }
  }

  void begin(const RowTable::Row& row) {
    row_ = &row;
    taken_.assign(row.cells.size(), false);
  }

  // A struct comes without those of its fields that have a role of their own.
  Value take(FieldRole role) {
    const RowTable::Cell* cell = fields_.cell(*row_, role);
    if (cell == nullptr) return {};
    const auto place = static_cast<size_t>(cell - row_->cells.data());
    Value rest;
    const bool in_parts = opened_[cell->column] && cell->value.is_map() && cell->nested > 0 && !is_bare_tag(place);
    for (size_t i = place + 1; in_parts && i <= place + cell->nested; i += 1 + row_->cells[i].nested) {
      const RowTable::Cell& part = row_->cells[i];
      if (!used_[part.column] && !taken_[i] && !opened_[part.column])
        rest.set(columns_[part.column].name, table_.whole(part));
    }
    std::fill_n(taken_.begin() + static_cast<ptrdiff_t>(place), 1 + cell->nested, true);
    return in_parts ? rest : table_.whole(*cell);
  }

  // Keeps what has no role as fields of the events, for the checkers to decide whether it matters.
  void keep_rest(Value& of_call, Value& of_answer) {
    for (size_t i = 0, answer_until = 0; i < row_->cells.size(); ++i) {
      const auto& [column, nested, value] = row_->cells[i];
      if (opened_[column] && nested > 0) {
        if (std::ranges::count(fields_[FieldRole::kOutput], column) > 0)
          answer_until = std::max(answer_until, i + nested + 1);
        continue;
      }
      if (!taken_[i] && !used_[column] && !value.is_null()) {
        ++left_[column];
        (i < answer_until ? of_answer : of_call).set(name_in_events(columns_[column]), table_.whole(row_->cells[i]));
      }
      i += nested;
    }
  }

  const std::vector<int64_t>& left() const { return left_; }  // for each column, the rows in which it had no role

 private:
  // In {"mismatch": null} the name is the answer. A flag that tests the field's value does not explain that row.
  bool is_bare_tag(size_t place) const {
    const RowTable::Cell& part = row_->cells[place + 1];
    return row_->cells[place].nested == 1 && part.value.is_null() && only_tested_.contains(part.column);
  }

  void note(uint32_t column, bool always_used) {
    used_[column] = used_[column] || always_used;
    for (uint32_t around = columns_[column].parent; around != RowTable::kTop; around = columns_[around].parent)
      opened_[around] = true;
  }

  const RowTable& table_;
  const std::vector<RowTable::Column>& columns_;
  const RowFields& fields_;
  std::vector<bool> used_, opened_, taken_;
  std::set<uint32_t> only_tested_;  // columns without a role that a flag such as --refused names
  std::vector<int64_t> left_;
  const RowTable::Row* row_ = nullptr;
};

class RowInterpreter {
 public:
  RowInterpreter(RowAccount& account, const Reading& how)
      : account_(account),
        table_(*account.table),
        fields_(account.fields),
        how_(how),
        builder_(HistoryBuilder::Clock::kOne) {}

  std::expected<PackedHistory, RowError> read() {
    if (auto error = find_pairs()) return std::unexpected(std::move(*error));
    name_operations(account_);
    if (auto error = read_operations()) return std::unexpected(std::move(*error));
    if (auto error = split_keys()) return std::unexpected(std::move(*error));
    if (auto error = why_reads_cannot_match_writes()) return std::unexpected(std::move(*error));
    if (!named_.empty()) number_names();
    if (table_.broken_off > 0) builder_.note_broken_off(table_.broken_off);
    account_.broken_off = table_.broken_off;
    for (const std::string& path : account_.given.ignored()) {
      if (table_.column_at(path) == RowTable::kTop) builder_.history.notes.push_back(note_on_missing_field(path));
    }
    long double unit = 1;
    if (auto error = read_times(account_, intervals_, unit)) return std::unexpected(std::move(*error));
    read_values(account_, intervals_, std::move(refusals_));
    account_for_leftovers(account_, left_, intervals_, how_);
    account_.meanings[Meaning::kOk][""] = std::ranges::count(intervals_, EventType::kOk, &Interval::outcome);
    return history_of(std::move(intervals_), unit, builder_, how_, &account_.origins)
        .transform_error([](const ReadError& error) {
          return RowError{static_cast<size_t>(error.line), error.reason};
        });
  }

 private:
  using enum FieldRole;
  struct Name {
    std::string f;
    std::optional<KeyValueVerb> verb;
    bool value_is_output = false;
  };

  std::optional<RowError> find_pairs() {
    if (!fields_.has(kStart) && !fields_.has(kEvent) &&
        !(fields_.has(kDuration) && (fields_.has(kTime) || fields_.has(kEnd))))
      return RowError{0,
                      "the operation has no start time: name that field with --field start=NAME, and other fields with "
                      "--field ROLE=NAME"};
    const RowOutcomes rules(account_);
    EventPairs events(account_);
    for (uint32_t i = 0; i < table_.rows().size(); ++i) {
      const RowTable::Row& row = table_.rows()[i];
      const auto is_filled = [&](FieldRole role) { return !says_nothing(fields_.value(row, role)); };
      const bool is_title =
          i == 0 && std::ranges::none_of(std::array{kStart, kEnd, kEvent, kOperation, kInput, kValue}, is_filled);
      if (is_title || rules.is_skipped(row)) {
        ++account_.meanings[Meaning::kSkipped][is_title ? "a title" : ""];
      } else if (fields_.has(kEvent) && fields_.value(row, kProcess).string() == "nemesis") {
        ++account_.meanings[Meaning::kSkipped]["nemesis"];  // Jepsen's records of faults are no calls and returns
      } else if (!fields_.has(kEvent)) {
        account_.pairs.push_back({i, i});
      } else if (std::string why = events.add(i); !why.empty()) {
        return RowError{i, std::move(why)};
      }
    }
    if (account_.pairs.empty()) return RowError{0, "expected operations, found none"};
    return std::nullopt;
  }

  std::optional<RowError> read_operations() {
    RowOutcomes outcomes(account_);
    RowCells cells(table_, fields_, outcomes.columns());
    ProgressMeter progress(how_, "rows read", account_.pairs.size());
    for (const RowPair& pair : account_.pairs) {
      if (!progress.advance()) return RowError{pair.call, "interrupted while it was read"};
      Interval& interval = intervals_.emplace_back();
      interval.line = pair.call;  // so that an error of the builder names the row
      const Name& name = read_call(table_.rows()[pair.call], interval);
      read_data(pair, name, cells, interval);
      if (pair.answer == RowPair::kNoReturn) {
        ++account_.meanings[Meaning::kUnknown]["no return"];
      } else {
        RowOutcomes::Outcome outcome = outcomes.of(table_.rows()[pair.answer], name.verb, interval.invocation);
        if (outcome.meaning != Meaning::kOk && may_show_held_value(interval, name.verb))
          refusals_[intervals_.size() - 1] = std::exchange(interval.output, Value());
        apply(std::move(outcome), interval);
      }
    }
    if (delete_refused_ && !fields_.has(kFound) && !account_.given.for_program) mark_deletes_as_found(intervals_);
    left_ = cells.left();
    return std::nullopt;
  }

  // With a field in the wrong role, every read would pass or every read would fail, whatever the store did.
  std::optional<RowError> why_reads_cannot_match_writes() const {
    if (account_.given.for_program) return std::nullopt;
    bool writes = false, write_has_key = false, read_has_key = false, read_found = false, read_has_value = false;
    for (size_t i = 0; i < intervals_.size() && !(write_has_key && read_has_value); ++i) {
      const std::optional<KeyValueVerb> verb = key_value_verb(intervals_[i].invocation.f);
      if (!verb) return std::nullopt;
      const bool reads = verb == KeyValueVerb::kGet;
      writes |= !reads;
      (reads ? read_has_key : write_has_key) |= !intervals_[i].invocation.key.empty();
      if (!reads || account_.pairs[i].answer == RowPair::kNoReturn) continue;
      const RowTable::Row& answer = table_.rows()[account_.pairs[i].answer];
      read_found |= fields_.value(answer, kFound).boolean();
      read_has_value |= fields_.cell(answer, kOutput) != nullptr || fields_.cell(answer, kValue) != nullptr;
    }
    if (writes && read_has_key && !write_has_key)
      return RowError{0, fmt::format("no write has the field \"{}\", so it cannot be the key: name another with "
                                     "--field key=NAME, or none with --field key=",
                                     account_.paths(kKey))};
    if (read_found && !read_has_value)
      return RowError{0,
                      "reads found their key, but no field holds what they returned: name it with --field output=NAME"};
    return std::nullopt;
  }

  // Splits values [key value] by the same rules as HistoryBuilder does, but before anything is guessed from them.
  std::optional<RowError> split_keys() {
    if (!how_.keyed && !has_pairs()) return std::nullopt;
    KeyTexts keys(builder_.history);
    for (size_t i = 0; i < intervals_.size(); ++i) {
      Event& call = intervals_[i].invocation;
      Value& output = intervals_[i].output;
      if (call.process == kNemesisProcess || !call.key.empty()) continue;
      if (call.value.is_null() && output.list().size() == 2) call.value = List{output.list()[0], Value()};
      if (!has_room_for_key(call.f, call.value)) return RowError{account_.pairs[i].call, expected_a_pair(call.value)};
      if (intervals_[i].outcome == EventType::kOk && !is_bare_answer(output) &&
          (!has_room_for_key(call.f, output) || output.list()[0] != call.value.list()[0]))
        return RowError{account_.pairs[i].answer, expected_a_pair(output)};
      remove_repeated_key(call, output);
      if (const auto refusal = refusals_.find(i); refusal != refusals_.end())
        remove_repeated_key(call, refusal->second);
      split_key(call, keys);
    }
    account_.conventions.emplace_back("values are pairs [key value]");
    return std::nullopt;
  }

  bool has_pairs() const {
    if (!how_.detects_keys || fields_.has(kKey) || account_.given.fields.contains(kKey)) return false;
    KeyDetection detection;
    for (auto each = intervals_.begin(); each != intervals_.end() && detection.is_possible(); ++each) {
      if (each->invocation.process == kNemesisProcess) continue;
      detection.note_invocation(each->invocation);
      if (each->outcome == EventType::kOk) detection.note_answer(each->invocation, each->output);
    }
    return detection.found_pairs();
  }

  const Name& read_call(const RowTable::Row& row, Interval& interval) {
    Event& call = interval.invocation;
    const auto [entry, fresh] = names_.try_emplace(fields_.operation(row));
    Name& name = entry->second;
    if (fresh) {
      name.f = account_.common_name(entry->first);
      name.verb = key_value_verb(name.f);
      name.value_is_output = is_word_of(folded(name.f), " get read dequeue deq pop poll peek take drain generate ");
    }
    call.f = name.f;
    for (const uint32_t column : fields_[kKey]) {
      if (!says_nothing(row[column]))
        call.key += (call.key.empty() ? "" : "/") + text_of_cell(table_.whole(*row.find(column)));
    }
    const Value& written = fields_.value(row, kProcess);
    const bool plain = written.is_int() && written.integer() >= 0;
    const std::string process = plain ? "" : text_of_cell(written);
    const auto number = plain ? std::optional(written.integer()) : process_number(process);
    call.process = number.value_or(Interval::kNoProcess);
    if (number == kNemesisProcess) call.type = EventType::kInfo;
    if (!number && !process.empty()) named_[process].push_back(intervals_.size() - 1);
    return name;
  }

  void read_data(const RowPair& pair, const Name& name, RowCells& cells, Interval& interval) const {
    Event& call = interval.invocation;
    const RowTable::Row& row = table_.rows()[pair.call];
    const bool apart = pair.answer != pair.call;
    cells.begin(row);
    const bool is_cas = name.verb == KeyValueVerb::kCas && fields_.has(kExpected);
    const auto take_if = [&](FieldRole role) {
      const Value& value = fields_.value(row, role);
      return is_cas || says_nothing(value) || value == Value(0) || value == fields_.value(row, kInput)
                 ? cells.take(role)
                 : Value();
    };
    const Value expected = fields_.has(kExpected) ? take_if(kExpected) : Value();
    const Value replacement = fields_.has(kNew) ? take_if(kNew) : Value();
    const bool has_input = fields_.cell(row, kInput) != nullptr,
               has_output = !apart && fields_.cell(row, kOutput) != nullptr;
    call.value = cells.take(kInput);
    if (!apart) interval.output = cells.take(kOutput);
    if (fields_.cell(row, kValue) != nullptr && !(has_input && has_output)) {
      const bool answers = !apart && !has_output && (has_input || name.value_is_output);
      (answers ? interval.output : call.value) = cells.take(kValue);
    }
    if (is_cas && !call.value.is_list())
      call.value = List{expected, fields_.cell(row, kNew) != nullptr ? replacement : call.value};
    cells.keep_rest(call.fields, apart ? call.fields : interval.fields);
    if (apart && pair.answer != RowPair::kNoReturn) {
      const RowTable::Row& answer = table_.rows()[pair.answer];
      cells.begin(answer);
      interval.output = cells.take(fields_.cell(answer, kOutput) != nullptr ? kOutput : kValue);
      const bool may_be_key = call.value.list().size() == 2 && call.value.list()[1].is_null();
      if (name.value_is_output && call.value == interval.output && !may_be_key && !is_list_of_steps(call.value))
        call.value = Value();
      for (const FieldRole repeated : {kInput, kExpected, kNew}) cells.take(repeated);
      const Value& beside = fields_.value(answer, kValue);
      if (says_nothing(beside) || beside == Value(0) || beside == interval.output || beside == call.value ||
          beside == fields_.value(row, kValue))
        cells.take(kValue);
      cells.keep_rest(interval.fields, interval.fields);
    } else if (!has_output && interval.output.is_null() && is_list_of_steps(call.value)) {
      interval.output = call.value;
    }
  }

  void apply(RowOutcomes::Outcome outcome, Interval& interval) {
    using enum Meaning;
    if (outcome.error_is_answer) {
      interval.output = std::move(outcome.error);
    } else if (!outcome.error.is_null()) {
      interval.fields.set("error", std::move(outcome.error));
    }
    set_meaning(interval, outcome.meaning);
    delete_refused_ |= outcome.meaning == kRefused && key_value_verb(interval.invocation.f) == KeyValueVerb::kDelete;
    // Beside a flag that says yes, the value that a compare-and-set expected or left is no news.
    if (outcome.says_yes &&
        (interval.output.is_null() || std::ranges::count(interval.invocation.value.list(), interval.output) > 0))
      interval.output = true;
    if (outcome.meaning != kOk) ++account_.meanings[outcome.meaning][outcome.said];
  }

  void number_names() {
    std::set<int64_t> taken;
    for (const Interval& interval : intervals_) taken.insert(interval.invocation.process);
    std::vector<std::string> told;
    int64_t number = 0;
    for (const auto& [name, places] : named_) {
      while (!taken.insert(number).second) ++number;
      for (const size_t place : places) intervals_[place].invocation.process = number;
      told.push_back(fmt::format("{} is {}", name, number));
    }
    builder_.history.notes.push_back(fmt::format("named processes are shown as numbers: {}", fmt::join(told, ", ")));
  }

  RowAccount& account_;
  const RowTable& table_;
  const RowFields& fields_;
  const Reading& how_;
  HistoryBuilder builder_;
  std::deque<Interval> intervals_;
  std::map<size_t, Value> refusals_;
  bool delete_refused_ = false;
  std::vector<int64_t> left_;                         // as RowCells::left()
  std::map<std::string, Name> names_;                 // by the name in the file
  std::map<std::string, std::vector<size_t>> named_;  // the intervals of each process that has no number
};

}  // namespace

std::string RowAccount::common_name(const std::string& in_file) const {
  const auto found = renamed.find(in_file);
  return found != renamed.end() ? found->second : in_file.empty() ? "call" : in_file;
}

std::string RowAccount::paths(FieldRole role) const {
  std::string list;
  for (const uint32_t column : fields[role]) list += (list.empty() ? "" : ",") + table->columns()[column].path;
  return list;
}

std::expected<PackedHistory, RowError> read_rows(RowAccount& account, const Reading& how) {
  auto fields = guess_fields(*account.table, account.given);
  if (!fields) return std::unexpected(RowError{0, std::move(fields.error())});
  account.fields = std::move(*fields);
  return RowInterpreter(account, how).read();
}

}  // namespace checkers
