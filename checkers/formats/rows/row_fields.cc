#include "checkers/formats/rows/row_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "checkers/base/spelling.h"
#include "checkers/formats/rows/row_outcomes.h"

namespace checkers {
namespace {

// By role. Of two columns that fit a role, the one with the earlier name gets it.
constexpr std::string_view kColumnNames[kRoleCount] = {
    " start started begin began call called invoke invoked invocation inv t0 tstart sent ",
    " end ended finish finished stop complete completed completion t1 tend return returned ret response resp received ",
    " duration latency elapsed took dur ",
    "  t when now ",  // the empty name is what remains of "timestamp"
    " event eventtype type kind phase ev status ",
    " opid operationid callid id requestid reqid seq ",
    " process processid client clientid thread threadid worker workerid proc pid tid session sessionid ",
    " f op operation optype operationtype opname opkind method function action command cmd kind type call inputop ",
    " key inputkey k ",
    " input in argument arguments arg args writevalue ",
    " output out result response reply return returned ret observed got readvalue read ",
    " value v data payload ",
    " expected expect old from ",
    " new to ",
    " outcome status type state statuscode httpstatus code result response ",
    " error err exception errormessage errormsg errmsg errorcode errcode errortype iserror haserror outputerr ",
    "",
    ""};
constexpr std::string_view kSuccessWords = " ok success succeeded successful acked acknowledged committed completed ";
constexpr std::string_view kTroubleWords =
    " timeout timedout timed error err failed unknown indeterminate ambiguous uncertain pending maybe ";

// "ts_start", "startTimeMs" and "started_at" become "start", "start" and "started".
std::pair<std::string, int64_t> stem_and_unit(const std::string& name) {
  std::string stem;
  int64_t unit = 0;
  for (const std::string& word : words_in_name(name)) {
    const std::string bare = folded(word);
    unit = std::max(unit, nanos_in(bare));
    if (nanos_in(bare) == 0 && !is_word_of(bare, " t ts time timestamp at unix epoch mono monotonic ")) stem += bare;
  }
  for (const std::string_view ending :
       {"ns", "nanos", "us", "micros", "ms", "millis", "ts", "seconds", "stamp", "time", "at"}) {
    if (!stem.ends_with(ending)) continue;  // of a name without gaps, such as "starttime"
    stem.resize(stem.size() - ending.size());
    unit = std::max(unit, nanos_in(ending));
  }
  return {stem, unit};
}

class FieldGuess {
 public:
  FieldGuess(const RowTable& table, const GivenReading& given)
      : table_(table), columns_(table.columns()), given_(given), claimed_(columns_.size()) {}

  // Returns the first of the user's paths that has a role and that no row has, or "".
  std::string take_given() {
    std::string missing;
    for (const auto& [role, paths] : given_.fields) {
      for (const std::string& path : paths) {
        const uint32_t column = table_.column_at(path);
        if (column != RowTable::kTop) claim(role, column);
        if (column == RowTable::kTop && role != kIgnored && missing.empty()) missing = path;
      }
    }
    return missing;
  }

  RowFields guess() {
    find_times();
    for (const FieldRole role : {kProcess, kOperation, kKey}) by_name(role, RowTable::kTop);
    choose(kOperation, RowTable::kTop, [](const Column& column) { return has_verbs(column) ? 0 : kUnfit; });
    find_result_that_is_an_outcome();
    for (const FieldRole role : {kInput, kOutput, kValue}) by_name(role, RowTable::kTop);
    choose(kOutput, RowTable::kTop,
           [](const Column& one) { return one.maps > 0 ? rank_in(" outcome ", one) : kUnfit; });
    find_events_without_words();
    // Beside a value, `request` is more likely a number than the input.
    if (!fields_.has(kValue))
      choose(kInput, RowTable::kTop, [](const Column& one) { return rank_in(" request ", one); });
    find_signals(RowTable::kTop);
    open_structs();
    if (!given_.for_program) find_nested_operation();
    if (!given_.for_program) find_parts_of_calls();
    return fields_;
  }

 private:
  using enum FieldRole;
  using Column = RowTable::Column;
  using Rank = std::function<size_t(const Column&)>;
  static constexpr size_t kUnfit = std::string_view::npos;

  static std::string_view names_of(FieldRole role) { return kColumnNames[static_cast<size_t>(role)]; }
  // "write_val" counts as "writevalue", and "cas_old" as "old". "response_value" fits where "response" does, but less
  // well.
  static size_t rank_in(std::string_view list, const Column& column) {
    constexpr std::string_view kValue = "value";
    std::string name;
    for (const std::string& word : words_in_name(column.name))
      name += word == "val" ? "value" : word == "cas" ? "" : folded(word);
    const size_t rank = find_word(name, list);
    if (rank != kUnfit || !name.ends_with(kValue) || name == kValue) return rank;
    const size_t of_stem = find_word(name.substr(0, name.size() - kValue.size()), list);
    return of_stem == kUnfit ? kUnfit : list.size() + of_stem;
  }
  // A few words, one of which says that an operation succeeded.
  static bool has_word_of_success(const Column& column) {
    const auto says_ok = [](const Value& word) { return word.is_string() && outcome_named(word) == Meaning::kOk; };
    return column.samples.size() < RowTable::kSamples && std::ranges::any_of(column.samples, says_ok);
  }
  static bool has_outcomes(const Column& column) {
    return std::ranges::any_of(column.samples, [](const Value& value) { return outcome_named(value).has_value(); });
  }
  static bool has_verbs(const Column& column) {
    return column.samples.size() > 1 && std::ranges::all_of(column.samples, [](const Value& word) {
             return key_value_verb(word.string()).has_value();
           });
  }
  bool is_free(FieldRole role) const { return !given_.fields.contains(role); }

  void claim(FieldRole role, uint32_t column) {
    fields_[role].push_back(column);
    claimed_[column] = true;
  }

  // The columns in `parent` that have no role yet and that fit, the best first.
  std::vector<uint32_t> candidates(uint32_t parent, const Rank& rank) const {
    std::vector<uint32_t> found;
    for (uint32_t i = 0; i < columns_.size(); ++i) {
      if (columns_[i].parent == parent && !claimed_[i] && rank(columns_[i]) != kUnfit) found.push_back(i);
    }
    std::ranges::stable_sort(found, {}, [&](uint32_t i) { return rank(columns_[i]); });
    return found;
  }

  // Gives a role that has no column yet to the best one, and to others that never share a row with it.
  void choose(FieldRole role, uint32_t parent, const Rank& rank) {
    if (!is_free(role) || fields_.has(role)) return;
    for (const uint32_t column : candidates(parent, rank)) {
      const auto has_both = [&](const RowTable::Row& row) {
        return row.find(column) != nullptr && fields_.cell(row, role) != nullptr;
      };
      if (!fields_.has(role) || std::ranges::none_of(table_.rows(), has_both)) claim(role, column);
    }
  }

  void by_name(FieldRole role, uint32_t parent) {
    // Beside `call`, `return` is a time. Beside `start`, it is what was returned.
    const bool after_start = role == kEnd && fields_.has(kStart) &&
                             stem_and_unit(columns_[fields_[kStart][0]].name).first.starts_with("start");
    choose(role, parent, [&](const Column& column) {
      if (role > kTime) return rank_in(names_of(role), column);
      if (after_start && rank_in(names_of(kOutput), column) != kUnfit) return kUnfit;
      const bool is_time = column.filled == 0 || column.samples.empty() || !column.samples[0].is_bool();
      const size_t rank = is_time ? find_word(stem_and_unit(column.name).first, names_of(role)) : kUnfit;
      return rank == kUnfit || column.maps == 0 ? rank : rank + names_of(role).size();  // an object is seldom a time
    });
  }

  void find_times() {
    if (!fields_.has(kEvent)) {
      for (const FieldRole role : {kStart, kEnd}) by_name(role, RowTable::kTop);
    }
    for (uint32_t i = 0; i < columns_.size() && !fields_.has(kStart) && !fields_.has(kEvent); ++i) {
      if (columns_[i].maps == 0 || !has_word_of(columns_[i].name, " time times timing timestamps interval span "))
        continue;
      for (const FieldRole role : {kStart, kEnd}) by_name(role, i);
    }
    if (!fields_.has(kStart) || !fields_.has(kEnd)) {
      if (!fields_.has(kStart)) find_events();
      if (!fields_.has(kEvent)) by_name(kDuration, RowTable::kTop);
      if (!fields_.has(kStart) && (fields_.has(kEvent) || !fields_.has(kEnd))) by_name(kTime, RowTable::kTop);
    }
  }

  void find_events() {
    const bool has_id =
        !candidates(RowTable::kTop, [](const Column& one) { return rank_in(names_of(kId), one); }).empty();
    choose(kEvent, RowTable::kTop, [&](const Column& column) {
      const bool fits = is_flag(column) ? has_id && folded(column.name) == "kind" && !fields_.has(kEnd)
                                        : std::ranges::any_of(column.samples, [](const Value& word) {
                                            return word.is_string() && is_call_word(word);
                                          });
      return fits ? rank_in(names_of(kEvent), column) : kUnfit;
    });
    // Under any other name fewer words count, and none if the rows have durations.
    const bool has_duration = std::ranges::any_of(
        columns_, [](const Column& one) { return is_word_of(stem_and_unit(one.name).first, names_of(kDuration)); });
    choose(kEvent, RowTable::kTop, [has_duration](const Column& column) {
      const auto says_call = [](const Value& word) {
        return is_word_of(folded(word.string()), " call invoke invocation ");
      };
      return !has_duration && std::ranges::any_of(column.samples, says_call) ? 0 : kUnfit;
    });
    if (!fields_.has(kEvent)) return;
    by_name(kId, RowTable::kTop);
    if (const uint32_t event = fields_[kEvent][0]; is_free(kOutcome) && has_outcomes(columns_[event]))
      claim(kOutcome, event);
  }

  // Rows with an id and a single time, none of which has both an input and an output: those with an input are calls.
  void find_events_without_words() {
    const auto has_both = [this](const RowTable::Row& row) {
      return fields_.cell(row, kInput) != nullptr && fields_.cell(row, kOutput) != nullptr;
    };
    if (!is_free(kEvent) || fields_.has(kEvent) || fields_.has(kStart) || !fields_.has(kTime) || !fields_.has(kInput) ||
        std::ranges::any_of(table_.rows(), has_both))
      return;
    const auto in_calls = [this](uint32_t duration) {
      return std::ranges::any_of(table_.rows(), [&](const RowTable::Row& row) {
        return row.find(duration) != nullptr && fields_.cell(row, kInput) != nullptr;
      });
    };
    if (std::ranges::any_of(fields_[kDuration], in_calls)) return;
    by_name(kId, RowTable::kTop);
    if (!fields_.has(kId)) return;
    fields_[kEvent] = {fields_[kInput].front()};
    fields_[kDuration].clear();
  }

  bool some_row(const std::function<bool(const RowTable::Row&, std::optional<KeyValueVerb>)>& test) const {
    std::map<std::string, std::optional<KeyValueVerb>> verbs;
    return std::ranges::any_of(table_.rows(), [&](const RowTable::Row& row) {
      const auto [entry, fresh] = verbs.try_emplace(fields_.operation(row));
      if (fresh) {
        const auto renamed = given_.operations.find(entry->first);
        entry->second = key_value_verb(renamed != given_.operations.end() ? renamed->second : entry->first);
      }
      return test(row, entry->second);
    });
  }

  // A read that has a value and the result "ok" did not return "ok".
  void find_result_that_is_an_outcome() {
    const auto values = candidates(RowTable::kTop, [](const Column& one) { return rank_in(names_of(kValue), one); });
    if (values.empty() || !is_free(kOutcome)) return;
    for (const uint32_t result :
         candidates(RowTable::kTop, [](const Column& one) { return rank_in(" result response ", one); })) {
      const auto says_ok = [&](const RowTable::Row& row, std::optional<KeyValueVerb> verb) {
        const Value& said = row[result];
        return verb == KeyValueVerb::kGet && !says_nothing(row[values[0]]) && row[values[0]] != said &&
               (said.boolean() || (said.is_string() && outcome_named(said) == Meaning::kOk));
      };
      if ((has_outcomes(columns_[result]) || is_flag(columns_[result])) && some_row(says_ok)) claim(kOutcome, result);
    }
  }

  void find_signals(uint32_t parent) {
    for (const uint32_t i : candidates(parent, [](const Column&) { return size_t{0}; })) {
      const Column& column = columns_[i];
      const std::string name = folded(column.name);
      const bool flag = is_flag(column) && !given_.for_program;
      const bool is_status = (is_word_of(name, names_of(kOutcome)) || has_word_of(column.name, " status ")) &&
                             (parent == RowTable::kTop || !is_word_of(name, names_of(kOutput)));
      const bool shows_status = parent == RowTable::kTop && !given_.for_program && has_word_of_success(column) &&
                                !has_word_of(column.name, kBookkeepingWords);
      FieldRole role = kIgnored;
      if (flag && (says_not_found(name) || has_word_of(column.name, kTroubleWords))) {
        role = kError;
      } else if (is_word_of(name, names_of(kError))) {
        role = kError;
      } else if (flag && has_word_of(column.name, " found exists existed exist present ")) {
        role = kFound;
      } else if (flag ? has_word_of(column.name, kSuccessWords) || has_word_of(column.name, kConditionHeldWords) ||
                            (is_status && column.samples[0].is_bool())
                      : name == "outcome" || shows_status || (is_status && has_outcomes(column))) {
        role = kOutcome;
      }
      if (role != kIgnored && is_free(role)) claim(role, i);
    }
  }

  uint32_t first_map(std::initializer_list<FieldRole> roles) const {
    for (const FieldRole role : roles) {
      for (const uint32_t column : fields_[role]) {
        if (columns_[column].maps > 0) return column;
      }
    }
    return RowTable::kTop;
  }
  bool has_part(uint32_t parent, std::string_view names) const {
    return parent != RowTable::kTop &&
           !candidates(parent, [names](const Column& one) { return rank_in(names, one); }).empty();
  }
  // The value inside a struct overrides the struct, which remains for rows without such a value.
  void prefer_value(FieldRole role, uint32_t parent) {
    if (!is_free(role)) return;
    const auto values = candidates(parent, [](const Column& one) { return rank_in(names_of(kValue), one); });
    if (!values.empty()) fields_[role].insert(fields_[role].begin(), values[0]);
    if (std::ranges::count(fields_[role], parent) == 0) fields_[role].push_back(parent);
  }

  // In Porcupine's operations, input and output are structs. They are taken apart if the input names the operation,
  // or if they are plainly no values of a key-value store.
  void open_structs() {
    uint32_t input = first_map({kOperation, kInput, kValue});
    if (input == RowTable::kTop && fields_.has(kInput) && !fields_.has(kOperation))
      input = columns_[fields_[kInput][0]].parent;  // the user has named a part of the struct
    if (const uint32_t tagged = input == RowTable::kTop ? input : table_.column_at(columns_[input].path + ".*");
        tagged != RowTable::kTop && !given_.for_program) {
      if (!fields_.has(kOperation) && is_free(kOperation)) claim(kOperation, input);
      input = tagged;
    }
    const bool had_input_maps = input != RowTable::kTop;
    const bool opened = had_input_maps && (names_operation(input) || is_call_of_store(input));
    if (opened) {
      by_name(kKey, input);
      const bool in_value = std::ranges::count(fields_[kValue], input) > 0;
      if (in_value && fields_.has(kEvent)) fields_[kValue].clear(), fields_[kOutput].push_back(input);
      prefer_value(kInput, input);
      input_struct_ = input;
    }
    uint32_t output = first_map({kOutput});
    const bool answers_read = !given_.for_program && has_part(output, " found ") && has_part(output, names_of(kValue));
    const bool plain_values = !had_input_maps && !has_part(output, " version ") && (answers_read || is_of_store());
    for (; output != RowTable::kTop && (opened || plain_values);) {
      find_signals(output);
      const auto inner =
          candidates(output, [](const Column& one) { return one.maps > 0 ? rank_in(" result ", one) : kUnfit; });
      if (!inner.empty() && given_.for_program) break;
      prefer_value(kOutput, output);
      output = inner.empty() ? RowTable::kTop : inner[0];
    }
  }

  bool names_operation(uint32_t input) {
    if (columns_[input].name == "*") return true;
    const bool inside = fields_[kOperation] == std::vector{input};
    if (!is_free(kOperation)) return fields_.has(kOperation) && columns_[fields_[kOperation][0]].parent == input;
    if (fields_.has(kOperation) && !inside) return false;
    const std::vector<uint32_t> before = std::exchange(fields_[kOperation], {});
    choose(kOperation, input, [this](const Column& column) {
      const bool fits = !column.samples.empty() && (column.samples[0].is_string() || !given_.for_program);
      return fits ? rank_in(names_of(kOperation), column) : kUnfit;
    });
    if (fields_.has(kOperation)) return true;
    fields_[kOperation] = before;
    return false;
  }

  bool is_of_store() const {
    const auto is_other = [this](const RowTable::Row& row, std::optional<KeyValueVerb> verb) {
      return !verb && !fields_.operation(row).empty();
    };
    return !given_.for_program && fields_.has(kOperation) && !some_row(is_other);
  }

  bool is_call_of_store(uint32_t input) const {
    if (std::ranges::count(fields_[kValue], input) > 0 || !is_of_store()) return false;
    const auto others = candidates(input, [](const Column& column) -> size_t {
      const auto fits = [&](FieldRole role) { return rank_in(names_of(role), column) != kUnfit; };
      return std::ranges::any_of(std::array{kKey, kValue, kExpected, kNew}, fits) ? kUnfit : 0;
    });
    const bool has_key = fields_.has(kKey) ? columns_[fields_[kKey][0]].parent == input : has_part(input, " key ");
    return has_key || (others.empty() && has_part(input, names_of(kValue)));
  }

  void find_nested_operation() {
    for (uint32_t i = 0; i < columns_.size() && is_free(kOperation) && !fields_.has(kOperation); ++i) {
      if (claimed_[i] || !has_verbs(columns_[i])) continue;
      claim(kOperation, i);
      by_name(kKey, columns_[i].parent);
    }
  }

  void find_parts_of_calls() {
    const auto key_rank = [](const Column& column) {
      const std::vector<std::string> words = words_in_name(column.name);
      const bool fits =
          words.size() == 2 && words[0] == "key" && is_word_of(words[1], " id index idx name number num ");
      return fits ? 0 : kUnfit;
    };
    const auto is_cas = [](const RowTable::Row&, std::optional<KeyValueVerb> verb) {
      return verb == KeyValueVerb::kCas;
    };
    for (const uint32_t parent : {input_struct_, RowTable::kTop}) {
      choose(kKey, parent, key_rank);
      if (candidates(parent, [](const Column& one) { return rank_in(names_of(kExpected), one); }).empty() ||
          !some_row(is_cas))
        continue;
      for (const FieldRole role : {kExpected, kNew}) by_name(role, parent);
    }
    // Arguments in a list, as in get("x") and put("x", "a").
    if (fields_.has(kKey) || !is_free(kKey) || !is_free(kInput) || fields_[kInput].size() != 1) return;
    const Column& list = columns_[fields_[kInput][0]];
    const uint32_t first = table_.column_at(list.path + ".0"), second = table_.column_at(list.path + ".1");
    if (list.lists == 0 || first == RowTable::kTop || second == RowTable::kTop ||
        columns_[first].filled != table_.rows().size() || !is_of_store())
      return;
    // If answers repeat the key, the values are pairs [key value], which are split later.
    const auto repeats_key = [&](const RowTable::Row& row) {
      const List& output = fields_.value(row, kOutput).list();
      return output.size() >= 2 && output[0] == row[first] && row.find(second) != nullptr;
    };
    if (std::ranges::any_of(table_.rows(), repeats_key)) return;
    fields_[kKey] = {first};
    fields_[kInput] = {second};
    if (const uint32_t third = table_.column_at(list.path + ".2"); third != RowTable::kTop && some_row(is_cas)) {
      fields_[kExpected] = {second};
      fields_[kNew] = {third};
    }
  }

  const RowTable& table_;
  const std::vector<Column>& columns_;
  const GivenReading& given_;
  std::vector<bool> claimed_;
  RowFields fields_;
  uint32_t input_struct_ = RowTable::kTop;
};

}  // namespace

const RowTable::Cell* RowFields::cell(const RowTable::Row& row, FieldRole role) const {
  const RowTable::Cell* first = nullptr;
  for (const uint32_t column : (*this)[role]) {
    const RowTable::Cell* found = row.find(column);
    if (found == nullptr || (first != nullptr && found->nested > 0)) continue;  // the struct around an empty value
    if (!says_nothing(found->value)) return found;
    if (first == nullptr) first = found;
  }
  return first;
}

const Value& RowFields::value(const RowTable::Row& row, FieldRole role) const {
  static const Value none;
  const RowTable::Cell* found = cell(row, role);
  return found != nullptr ? found->value : none;
}

std::string RowFields::operation(const RowTable::Row& row) const {
  const Value& name = value(row, FieldRole::kOperation);
  return name.map().size() == 1 ? name.map()[0].first : text_of_cell(name);
}

std::expected<RowFields, std::string> guess_fields(const RowTable& table, const GivenReading& given) {
  FieldGuess guess(table, given);
  const std::string missing = guess.take_given();
  if (missing.empty()) return guess.guess();
  std::vector<std::string_view> paths;
  for (const RowTable::Column& column : table.columns()) paths.push_back(column.path);
  return std::unexpected(
      fmt::format("no row has the field \"{}\": the available fields are {}", missing, fmt::join(paths, ", ")));
}

RowFields guess_fields(const std::vector<std::string>& names, const GivenReading& given) {
  RowTable header;
  for (const std::string& name : names) header.add(name, Value());
  header.end_row(1);
  FieldGuess guess(header, given);
  guess.take_given();
  return guess.guess();
}

int64_t unit_in_name(const std::string& name) { return stem_and_unit(name).second; }

bool is_call_word(const Value& event) {
  return is_word_of(folded(text_of_cell(event)), " call invoke invocation inv start begin request send false 0 ");
}

bool is_flag(const RowTable::Column& column) {
  const auto fits = [](const Value& value) {
    return value.is_bool() || value == Value(0) || value == Value(1) || value.string() == "true" ||
           value.string() == "false";
  };
  return !column.samples.empty() && column.maps + column.lists == 0 && std::ranges::all_of(column.samples, fits);
}

}  // namespace checkers
