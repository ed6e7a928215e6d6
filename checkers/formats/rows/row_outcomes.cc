#include "checkers/formats/rows/row_outcomes.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/formats/events/value_flags.h"
#include "checkers/formats/syntax/characters.h"

namespace checkers {
namespace {

using Verb = std::optional<KeyValueVerb>;

// True if a word of the error, or two in a row, are in `list`, whose entries have spaces around them.
bool has_sign(std::string error, std::string_view list) {
  std::ranges::replace_if(
      error, [](char c) { return !is_letter(c) && !is_digit(c); }, ' ');
  std::string before;
  for (const std::string& word : words_in_name(error)) {
    if (is_word_of(word, list) || is_word_of(before + word, list)) return true;
    before = word;
  }
  return false;
}

bool was_not_served(const std::string& error) {
  return has_sign(error, " refused econnrefused rejected leader notleader ");
}

// An error about the cluster or the network says nothing about a key. Any other error may.
bool is_about_service(const std::string& error) {
  return is_lost_answer(error) || was_not_served(error) ||
         has_sign(error,
                  " connect connecting connected disconnected connection network unreachable ehostunreach enetunreach "
                  "unavailable clusterdown quorum overload overloaded busy 500 502 503 504 ");
}

// An error may quote the row's key or value, whose words say nothing about what has happened.
std::string without_quote(std::string error, const std::string& quoted) {
  const auto in_word = [&error](size_t at) {
    return at < error.size() && (is_letter(error[at]) || is_digit(error[at]));
  };
  if (quoted == error || std::ranges::none_of(quoted, is_letter)) return error;
  for (size_t at = error.find(quoted); at != std::string::npos; at = error.find(quoted, at + 1)) {
    if (!in_word(at - 1) && !in_word(at + quoted.size())) error.replace(at, quoted.size(), "*");
  }
  return error;
}

// As "leveldb: not found", "404 Not Found" and "KeyError('x')" do.
bool has_not_found_clause(const std::string& error) {
  for (size_t from = 0, to = 0; from < error.size(); from = to + 1) {
    to = std::min(error.find_first_of(":=(", from), error.size());
    const std::string clause = folded(error.substr(from, to - from));
    if (says_not_found(clause.starts_with("404") ? clause.substr(3) : clause)) return !is_about_service(error);
  }
  return false;
}

bool is_conditional(Verb verb) { return verb == KeyValueVerb::kCas || verb == KeyValueVerb::kPutIfAbsent; }
bool is_set(const Value& flag) { return flag.boolean() || flag.integer() == 1 || flag.string() == "true"; }

// Puts * for the key and for numbers, so that one pattern covers the errors of many rows. A status code stays.
std::string as_pattern(const std::string& error, const std::string& key) {
  const auto in_word = [&error](size_t at) {
    return at < error.size() && (is_letter(error[at]) || is_digit(error[at]));
  };
  if (error.find_first_not_of("-0123456789") == std::string::npos) return error;
  std::string pattern;
  for (size_t at = 0; at < error.size();) {
    const size_t digits = std::min(error.find_first_not_of("0123456789", at), error.size()) - at;
    const bool is_key = !key.empty() && key != error && error.compare(at, key.size(), key) == 0 && !in_word(at - 1) &&
                        !in_word(at + key.size());
    const size_t length = is_key ? key.size() : std::max<size_t>(digits, 1);
    pattern += is_key || (digits > 0 && digits != 3) ? "*" : error.substr(at, length);
    at += length;
  }
  return pattern;
}

}  // namespace

std::optional<Meaning> outcome_named(const Value& status) {
  if (const int64_t code = status.integer(); code >= 200 && code < 600)
    return code < 300 ? Meaning::kOk : code == 404 ? Meaning::kAbsent : Meaning::kUnknown;
  if (!status.is_string()) return std::nullopt;
  if (status.string() == "ok") return Meaning::kOk;
  if (status.string().size() == 3 && std::ranges::all_of(status.string(), is_digit))
    return outcome_named(std::stoi(status.string()));
  const std::string word = folded(status.string());
  if (is_word_of(word, " ok success succeeded done completed committed ")) return Meaning::kOk;
  if (is_word_of(word, " fail failed failure aborted rejected ")) return Meaning::kFailed;
  if (is_word_of(word, " info unknown timeout timedout error pending maybe indeterminate ")) return Meaning::kUnknown;
  return says_not_found(word) ? std::optional(Meaning::kAbsent) : std::nullopt;
}

bool is_lost_answer(const std::string& error) {
  return has_sign(
      error,
      " timeout timedout etimedout deadline reset econnreset closed eof eoferror eofexception cancel canceled "
      "cancelled pipe epipe ");
}

RowOutcomes::RowOutcomes(RowAccount& account) : account_(account), table_(*account.table) {
  for (const FieldRole role : {FieldRole::kOutcome, FieldRole::kError, FieldRole::kFound})
    columns_.insert(columns_.end(), account.fields[role].begin(), account.fields[role].end());
  for (const auto& [text, meaning] : account.given.rules) {
    if (meaning == Meaning::kCall) continue;
    const size_t equals = text.find('=');
    const uint32_t column = equals == std::string::npos ? RowTable::kTop : table_.column_at(text.substr(0, equals));
    rules_.push_back({column, column == RowTable::kTop ? text : text.substr(equals + 1), meaning});
    if (column != RowTable::kTop) columns_.push_back(column);
  }
  survey_flags();
  for (const uint32_t column : account.fields[FieldRole::kOutcome]) find_word_of_answers(column);
}

Verb RowOutcomes::verb_named(const std::string& name) const { return key_value_verb(account_.common_name(name)); }

// Null if the row of a read has no value of its own.
const Value& RowOutcomes::value_read(const RowTable::Row& row) const {
  static const Value none;
  const Value& output = account_.fields.value(row, FieldRole::kOutput);
  const Value& value = says_nothing(output) ? account_.fields.value(row, FieldRole::kValue) : output;
  return says_nothing(value) || value.is_map() || value == Value(0) ? none : value;
}

// If all reads that return a written value have one status, such as "found", that status means success.
void RowOutcomes::find_word_of_answers(uint32_t column) {
  const auto is_uncommon = [](const Value& word) { return word.is_string() && !outcome_named(word); };
  const RowFields& fields = account_.fields;
  if (std::ranges::none_of(table_.columns()[column].samples, is_uncommon) ||
      fields[FieldRole::kEvent] == std::vector{column})
    return;
  std::set<std::string> written;
  std::vector<const RowTable::Row*> reads;
  for (const auto& [call, answer] : account_.pairs) {
    const RowTable::Row& row = table_.rows()[call];
    if (verb_named(fields.operation(row)) != KeyValueVerb::kGet) {
      for (const FieldRole role : {FieldRole::kInput, FieldRole::kValue, FieldRole::kNew})
        written.insert(text_of_cell(fields.value(row, role)));
    } else if (answer != RowPair::kNoReturn && !value_read(table_.rows()[answer]).is_null()) {
      reads.push_back(&table_.rows()[answer]);
    }
  }
  std::erase_if(reads, [&](const RowTable::Row* row) { return !written.contains(text_of_cell(value_read(*row))); });
  if (reads.empty()) return;
  const Value& word = (*reads.front())[column];
  if (is_uncommon(word) && std::ranges::all_of(reads, [&](const RowTable::Row* row) { return (*row)[column] == word; }))
    words_of_answers_[column] = word;
}

RowOutcomes::FlagUse RowOutcomes::use_of(uint32_t column) const {
  FlagUse use;
  for (const auto& [call, answer] : account_.pairs) {
    if (answer == RowPair::kNoReturn) continue;
    const Value& flag = table_.rows()[answer][column];
    use.never_false &= flag.is_null() || is_set(flag);
    if (is_set(flag)) use.true_for.insert(account_.fields.operation(table_.rows()[call]));
  }
  return use;
}

void RowOutcomes::survey_flags() {
  const auto conditional = [&](const std::string& name) { return is_conditional(verb_named(name)); };
  const auto deletes = [&](const std::string& name) { return verb_named(name) == KeyValueVerb::kDelete; };
  const auto reads = [&](const std::string& name) { return verb_named(name) == KeyValueVerb::kGet; };
  for (const uint32_t column : account_.fields[FieldRole::kFound]) {
    if (std::ranges::any_of(use_of(column).true_for, deletes)) found_by_deletes_ = column;
  }
  for (const uint32_t column : account_.fields[FieldRole::kOutcome]) {
    if (!is_flag(table_.columns()[column])) continue;
    FlagUse& use = flags_[column] = use_of(column);
    const auto tells_of_condition = [](const std::string& word) { return is_word_of(word, kConditionHeldWords); };
    const bool is_named_so = std::ranges::any_of(words_in_name(table_.columns()[column].name), tells_of_condition);
    use.conditions_only = std::ranges::all_of(use.true_for, conditional) && (!use.true_for.empty() || is_named_so);
    use.writes_only = is_named_so && std::ranges::none_of(use.true_for, reads);
  }
}

bool RowOutcomes::fits(const FieldRule& rule, const RowTable::Row& row) const {
  if (rule.column != RowTable::kTop) return matches_field(rule.pattern, row[rule.column]);
  const auto says_it = [&](uint32_t column) {
    return !says_nothing(row[column]) && matches(rule.pattern, text_of_cell(row[column]));
  };
  return std::ranges::any_of(account_.fields[FieldRole::kOutcome], says_it) ||
         std::ranges::any_of(account_.fields[FieldRole::kError], says_it) ||
         (rule.meaning == Meaning::kSkipped && std::ranges::any_of(account_.fields[FieldRole::kOperation], says_it));
}

bool RowOutcomes::is_skipped(const RowTable::Row& row) const {
  return std::ranges::any_of(
      rules_, [&](const FieldRule& rule) { return rule.meaning == Meaning::kSkipped && fits(rule, row); });
}

std::optional<RowOutcomes::Outcome> RowOutcomes::by_rules(const RowTable::Row& row, Verb verb) const {
  for (const FieldRule& rule : rules_) {
    if (!can_mean(verb, rule.meaning) || !fits(rule, row)) continue;
    const auto flag = flags_.find(rule.column);
    if (flag != flags_.end() && flag->second.conditions_only && verb && !is_conditional(verb)) continue;
    return Outcome{rule.meaning, rule.column == RowTable::kTop
                                     ? rule.pattern
                                     : table_.columns()[rule.column].path + "=" + rule.pattern};
  }
  return std::nullopt;
}

RowOutcomes::Outcome RowOutcomes::by_status(uint32_t column, const RowTable::Row& row, Verb verb) const {
  using enum Meaning;
  const RowTable::Column& about = table_.columns()[column];
  const Value& status = row[column];
  if (const auto flag = flags_.find(column); flag != flags_.end()) {
    const FlagUse& use = flag->second;
    const bool left_out = status.is_null() && use.never_false &&
                          (use.conditions_only || use.true_for.contains(account_.fields.operation(row)));
    if (is_set(status)) return {.says_yes = verb == KeyValueVerb::kCas && (use.conditions_only || use.writes_only)};
    if ((status.is_null() && !left_out) || (use.conditions_only && !is_conditional(verb))) return {};
    if (use.writes_only && verb == KeyValueVerb::kGet) return {};
    const std::string said = about.path + "=" + text_of_cell(status);
    const bool answered = account_.given.ignores_output_of_refusals == false &&
                          !says_nothing(account_.fields.value(row, FieldRole::kOutput));
    if (use.conditions_only || (use.writes_only && is_conditional(verb)))
      return {.meaning = kRefused, .said = said, .other = answered ? std::nullopt : std::optional(kUnknown)};
    const bool has_own_flag = verb == KeyValueVerb::kGet && account_.fields.has(FieldRole::kFound);
    return {.meaning = kUnknown, .said = said, .other = has_own_flag ? std::nullopt : negative_answer(verb)};
  }
  if (says_nothing(status)) return {};
  const std::optional<Meaning> named = outcome_named(status);
  const auto of_answers = words_of_answers_.find(column);
  if (named == kOk || (of_answers != words_of_answers_.end() && of_answers->second == status)) return {};
  const std::string said = text_of_cell(status);
  if (verb == KeyValueVerb::kGet && says_null(folded(said)) && value_read(row).is_null()) return {kAbsent, said};
  if (!named) {
    if (std::ranges::count(account_.fields[FieldRole::kEvent], column) > 0) return {};  // a word such as "return"
    if (was_not_served(said) && !is_lost_answer(said) && verb != KeyValueVerb::kGet)
      return {.meaning = kUnknown, .said = said, .other = kFailed};
    return {.meaning = kUnknown,
            .said = said,
            .other = is_about_service(said) ? std::nullopt : std::optional(is_conditional(verb) ? kRefused : kOk)};
  }
  if (named == kAbsent && verb == KeyValueVerb::kGet) return {kAbsent, said};
  if (verb == KeyValueVerb::kDelete && says_not_found(folded(said)) && !account_.given.for_program)
    return {kRefused, said};
  if (named == kAbsent || is_word_of(said, " 409 410 412 "))
    return {.meaning = kUnknown, .said = said, .other = negative_answer(verb)};
  // Programs call every exception a failure. Only Jepsen's word, or a column `outcome`, is a promise of no effect.
  const bool vague =
      named == kFailed && folded(about.name) != "outcome" && folded(said).starts_with("fail") && said != "fail";
  return {.meaning = *named,
          .said = said,
          .other = vague && verb != KeyValueVerb::kGet ? std::optional(kUnknown) : std::nullopt};
}

void RowOutcomes::add_error(uint32_t column, const Value& error, Verb verb, const std::string& key,
                            const std::string& written, Outcome& outcome) const {
  using enum Meaning;
  const RowTable::Column& about = table_.columns()[column];
  const bool flag = is_flag(about);
  const std::string text = flag ? about.name : text_of_cell(error), word = folded(text);
  if (flag ? !is_set(error) : is_word_of(word, " ok nil null none false 0 ")) return;
  if (verb == KeyValueVerb::kPut && is_word_of(word, " errversion errnokey errmaybe ")) {
    outcome.error = error;
    outcome.error_is_answer = true;
    return;
  }
  const std::string said = flag ? about.path + "=" + text_of_cell(error) : as_pattern(text, key);
  const std::string cause = without_quote(without_quote(text, key), written);
  if (verb == KeyValueVerb::kGet && has_not_found_clause(cause)) {
    outcome = {
        .meaning = kAbsent, .said = said, .other = says_not_found(word) ? std::nullopt : std::optional(kUnknown)};
    return;
  }
  if (outcome.meaning == kAbsent || (flag && !outcome.error.is_null())) return;
  const auto is_outcome = [this](uint32_t status) { return folded(table_.columns()[status].name) == "outcome"; };
  const bool may_have_arrived =
      is_lost_answer(cause) && std::ranges::none_of(account_.fields[FieldRole::kOutcome], is_outcome);
  if (outcome.meaning != kFailed || may_have_arrived) {
    outcome.meaning = kUnknown;
    outcome.other.reset();
  }
  if (was_not_served(cause)) outcome.other.reset();
  if (!flag && !is_about_service(cause) && (outcome.meaning == kUnknown || verb == KeyValueVerb::kGet))
    outcome.other = negative_answer(verb);
  outcome.said = said;
  outcome.error = error;
}

RowOutcomes::Outcome RowOutcomes::by_found(const RowTable::Row& row, Verb verb) const {
  for (const uint32_t column : account_.fields[FieldRole::kFound]) {
    const Value& found = row[column];
    const bool of_delete = column == found_by_deletes_;
    // Gets and deletes may each have a flag of their own, which a struct sets to false for the other.
    const bool of_get = !of_delete || account_.fields[FieldRole::kFound].size() == 1;
    if (found.is_null() || !(verb == KeyValueVerb::kGet ? of_get : verb == KeyValueVerb::kDelete && of_delete))
      continue;
    if (is_set(found)) return {.says_yes = verb == KeyValueVerb::kDelete};
    return {*negative_answer(verb), table_.columns()[column].path + "=" + text_of_cell(found)};
  }
  return {};
}

RowOutcomes::Outcome RowOutcomes::guess(const RowTable::Row& row, Verb verb, const std::string& key) const {
  const RowFields& fields = account_.fields;
  Outcome outcome;
  bool says_ok = false, says_yes = false, not_found = false;
  for (const uint32_t column : fields[FieldRole::kOutcome]) {
    Outcome one = by_status(column, row, verb);
    says_ok |= one.meaning == Meaning::kOk && !says_nothing(fields.value(row, FieldRole::kError)) &&
               folded(table_.columns()[column].name) == "outcome" && !says_nothing(row[column]);
    // A word says more than a flag, and "not found" more than a word that only calls it a failure.
    const bool overrides = !not_found && !flags_.contains(column);
    not_found |= one.meaning == Meaning::kAbsent ||
                 (verb == KeyValueVerb::kDelete && outcome_named(row[column]) == Meaning::kAbsent);
    says_yes |= one.says_yes;
    if (one.meaning != Meaning::kOk && (outcome.meaning == Meaning::kOk || overrides)) outcome = std::move(one);
  }
  for (const uint32_t column : fields[FieldRole::kError]) {
    if (says_nothing(row[column])) continue;
    const Value& input = fields.value(row, FieldRole::kInput);
    const Value& written = says_nothing(input) ? fields.value(row, FieldRole::kValue) : input;
    add_error(column, row[column], verb, key, written.string(), outcome);
  }
  // The error stays a field, for the checkers to decide whether it matters.
  if (says_ok && outcome.meaning == Meaning::kUnknown && !outcome.error.is_null()) return {.error = outcome.error};
  if (outcome.meaning != Meaning::kOk || outcome.error_is_answer) return outcome;
  return says_yes ? Outcome{.says_yes = true} : by_found(row, verb);
}

RowOutcomes::Outcome RowOutcomes::of(const RowTable::Row& row, Verb verb, const std::string& key) {
  // Most rows have nothing to say, or just "ok".
  const auto is_plain = [&](uint32_t column) {
    const Value& said = row[column];
    return says_nothing(said) ? !flags_.contains(column) : said.string() == "ok";
  };
  if (rules_.empty() && std::ranges::all_of(columns_, is_plain)) return {};
  if (auto ruled = by_rules(row, verb)) return std::move(*ruled);
  Outcome outcome = guess(row, verb, key);
  const bool is_error = !outcome.error.is_null() || outcome.meaning == Meaning::kAbsent;
  if ((is_error || outcome.other == Meaning::kOk) && verb && !negative_answer(verb))
    errors_of_writes_.insert(outcome.said);
  if (outcome.other)
    doubted_.try_emplace({outcome.said, *outcome.other}, Doubted{outcome.meaning, *outcome.other, is_error});
  if (outcome.other == Meaning::kOk && verb == KeyValueVerb::kDelete)  // an unknown word may also mean "no such key"
    doubted_.try_emplace({outcome.said, Meaning::kRefused}, Doubted{outcome.meaning, Meaning::kRefused, is_error});
  return outcome;
}

void RowOutcomes::add_doubts() {
  using enum Meaning;
  constexpr size_t kMaxRules = 32;  // each is tried on every row
  std::set<Meaning> unnamed;
  size_t named = 0;
  for (const auto& [entry, doubted] : doubted_) {
    const auto& [as_read, other, is_error] = doubted;
    const bool is_second = other == kRefused && doubted_.contains({entry.first, kOk});
    // A plain write cannot answer "no", so an error that it gets too is no such answer.
    const bool writes_get_it = (is_error || is_second) && errors_of_writes_.contains(entry.first);
    if (as_read == kAbsent ? !writes_get_it : writes_get_it && (other == kAbsent || other == kRefused)) continue;
    // Where errors have a field of their own, a flag that is only about conditions needs no second meaning.
    if (as_read == kRefused &&
        (account_.fields.has(FieldRole::kError) || account_.fields[FieldRole::kOutcome].size() > 1))
      continue;
    const bool too_many = ++named > kMaxRules;
    if (too_many && !unnamed.insert(other).second) continue;
    const RowFields& fields = account_.fields;
    const uint32_t column =
        fields[is_error && fields.has(FieldRole::kError) ? FieldRole::kError : FieldRole::kOutcome][0];
    const std::string said = too_many ? table_.columns()[column].path + "=*" : entry.first;
    const std::string_view means = other == kAbsent    ? "that the key was absent"
                                   : other == kRefused ? "that the store answered no"
                                   : other == kOk      ? "that the operation succeeded"
                                   : other == kFailed  ? "that the operation had no effect"
                                                       : "that the outcome is unknown";
    using Effect = ReadingDoubt::Effect;
    // Stricter readings are tried together, which two meanings of one word cannot be.
    account_.doubts.push_back({is_second           ? Effect::kEither
                               : other == kUnknown ? Effect::kLaxer
                                                   : Effect::kStricter,
                               fmt::format("{} may mean {}", too_many ? "further errors" : to_json(Value(said)), means),
                               {{std::string(name_of(as_read)), said}},
                               {{std::string(name_of(other)), said}}});
  }
}

}  // namespace checkers
