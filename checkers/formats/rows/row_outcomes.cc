#include "checkers/formats/rows/row_outcomes.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/formats/events/value_flags.h"
#include "checkers/formats/syntax/characters.h"

namespace checkers {
namespace {

using Verb = std::optional<KeyValueVerb>;

// The bits of a set of meanings. An answer "no" is an absent key for a read, and a refusal for a conditional write.
constexpr unsigned kMaySucceed = 1, kMaySayNo = 2, kMayFail = 4, kMayBeLost = 8;
constexpr unsigned kNoSuccess = kMaySayNo | kMayFail | kMayBeLost;

struct OutcomeWords {
  std::string_view words;
  bool anywhere;  // one word of a longer text suffices, or two in a row
  unsigned possible;
  Meaning first;  // the meaning that is checked first
};
constexpr std::string_view kUnknownWords = " info unknown pending maybe indeterminate ambiguous uncertain ";

// The first row that fits counts. Apart from these and says_not_found(), a status can have every meaning, and an error
// every meaning but success. docs/reference/reading-histories.md repeats this table.
constexpr OutcomeWords kOutcomeWords[] = {
    {" ok success succeeded done completed committed found ", false, kMaySucceed, Meaning::kOk},
    {kUnknownWords, false, kMayBeLost, Meaning::kUnknown},
    {" timeout timedout etimedout deadline reset econnreset closed eof eoferror eofexception cancel canceled cancelled "
     "pipe epipe 500 502 503 504 ",
     true, kMayBeLost, Meaning::kUnknown},
    {" connect connection econnrefused network unreachable unavailable leader quorum clusterdown overloaded busy ",
     true, kMayFail | kMayBeLost, Meaning::kUnknown},
    {" fail failed failure aborted rejected ", false, kNoSuccess, Meaning::kFailed},
    {" error err exception refused conflict ", true, kNoSuccess, Meaning::kUnknown}};

bool in_word(const std::string& text, size_t at) {
  return at < text.size() && (is_letter(text[at]) || is_digit(text[at]));
}

const OutcomeWords* find_outcome_words(std::string text) {
  const std::string whole = folded(text);
  for (size_t at = 0; at < text.size(); ++at) text[at] = in_word(text, at) ? text[at] : ' ';
  const std::vector<std::string> words = words_in_name(text);
  for (const OutcomeWords& row : kOutcomeWords) {
    if (is_word_of(whole, row.words)) return &row;
    for (size_t i = 0; row.anywhere && i < words.size(); ++i) {
      if (is_word_of(words[i], row.words) || (i > 0 && is_word_of(words[i - 1] + words[i], row.words))) return &row;
    }
  }
  return nullptr;
}

// An error may quote the row's key or values, whose words say nothing about what has happened.
void remove_quotes(std::string& error, const Value& value) {
  for (const Value& each : value.list()) remove_quotes(error, each);
  for (const auto& part : value.map()) remove_quotes(error, part.second);
  const std::string quoted = value.is_list() || value.is_map() ? "" : text_of_cell(value);
  if (quoted.empty() || quoted == error) return;
  for (size_t at = error.find(quoted); at != std::string::npos; at = error.find(quoted, at + 1)) {
    if (!in_word(error, at - 1) && !in_word(error, at + quoted.size())) error.replace(at, quoted.size(), "*");
  }
}

bool is_conditional(Verb verb) { return verb == KeyValueVerb::kCas || verb == KeyValueVerb::kPutIfAbsent; }
bool is_set(const Value& flag) { return flag.boolean() || flag.integer() == 1 || flag.string() == "true"; }
int http_status(const std::string& text) {
  return text.size() == 3 && text >= "200" && text < "600" && std::ranges::all_of(text, is_digit) ? std::stoi(text) : 0;
}

// Puts * for the key and for numbers, so that one pattern covers the errors of many rows. A status code stays.
std::string as_pattern(const std::string& error, const std::string& key) {
  if (error.find_first_not_of("-0123456789") == std::string::npos) return error;
  std::string pattern;
  for (size_t at = 0; at < error.size();) {
    const size_t digits = std::min(error.find_first_not_of("0123456789", at), error.size()) - at;
    const bool is_key = !key.empty() && key != error && error.compare(at, key.size(), key) == 0 &&
                        !in_word(error, at - 1) && !in_word(error, at + key.size());
    const size_t length = is_key ? key.size() : std::max<size_t>(digits, 1);
    pattern += is_key || (digits > 0 && digits != 3) ? "*" : error.substr(at, length);
    at += length;
  }
  return pattern;
}

}  // namespace

std::optional<Meaning> outcome_named(const Value& status) {
  const std::string text = text_of_cell(status), word = folded(text);
  if (text == "404" || says_not_found(word)) return Meaning::kAbsent;
  if (const int code = http_status(text); code != 0) return code < 300 ? Meaning::kOk : Meaning::kUnknown;
  const auto* row = std::ranges::find_if(kOutcomeWords, [&](const auto& one) { return is_word_of(word, one.words); });
  return row != std::end(kOutcomeWords) ? std::optional(row->first) : std::nullopt;
}

bool looks_like_error(const std::string& text) {
  const OutcomeWords* row = find_outcome_words(text);
  return row != nullptr && row->first != Meaning::kOk;
}

// What the fields of one row say. Each narrows down the possible meanings; if they contradict each other, all count.
struct RowOutcomes::Signals {
  Verb verb;
  const Event& call;
  Outcome outcome = {};
  unsigned possible = 0;                 // 0 while nothing speaks against success
  uint32_t column = 0;                   // of outcome.said
  std::optional<uint32_t> refusal = {};  // a flag which says that the condition did not hold
  bool says_ok = false, finds_no_key = false;

  void add(unsigned meanings, Meaning first, uint32_t in_column, std::string said) {
    if (finds_no_key) return;
    possible = (possible & meanings) != 0 ? possible & meanings : possible | meanings;
    if (outcome.meaning != Meaning::kFailed) outcome.meaning = first;
    if ((possible & kMayFail) == 0 && outcome.meaning == Meaning::kFailed) outcome.meaning = Meaning::kUnknown;
    outcome.said = std::move(said);
    column = in_column;
  }
};

RowOutcomes::RowOutcomes(RowAccount& account) : account_(account), table_(*account.table) {
  for (const FieldRole role : {FieldRole::kOutcome, FieldRole::kError, FieldRole::kFound}) {
    for (const uint32_t column : account.fields[role]) {
      columns_.push_back(column);
      if (role != FieldRole::kError && is_flag(table_.columns()[column])) survey_flag(column);
    }
  }
  for (const auto& [text, meaning] : account.given.rules) {
    if (meaning == Meaning::kCall) continue;
    const size_t equals = text.find('=');
    const uint32_t column = equals == std::string::npos ? RowTable::kTop : table_.column_at(text.substr(0, equals));
    rules_.push_back({column, column == RowTable::kTop ? text : text.substr(equals + 1), meaning});
    if (column != RowTable::kTop) columns_.push_back(column);
  }
}

Verb RowOutcomes::verb_named(const std::string& name) const { return key_value_verb(account_.common_name(name)); }

void RowOutcomes::survey_flag(uint32_t column) {
  Flag& flag = flags_[column];
  for (const auto& [call, answer] : account_.pairs) {
    if (answer == RowPair::kNoReturn) continue;
    const Value& said = table_.rows()[answer][column];
    flag.never_false &= said.is_null() || is_set(said);
    if (is_set(said)) flag.true_for.insert(account_.fields.operation(table_.rows()[call]));
  }
  const auto conditional = [&](const std::string& name) { return is_conditional(verb_named(name)); };
  const auto reads = [&](const std::string& name) { return verb_named(name) == KeyValueVerb::kGet; };
  const bool is_named_so = has_word_of(table_.columns()[column].name, kConditionHeldWords);
  flag.conditions_only = std::ranges::all_of(flag.true_for, conditional) && (!flag.true_for.empty() || is_named_so);
  flag.writes_only = is_named_so && std::ranges::none_of(flag.true_for, reads);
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

void RowOutcomes::add_flag(uint32_t column, const RowTable::Row& row, Signals& signals) const {
  const Flag& flag = flags_.at(column);
  const Value& said = row[column];
  const bool tells_of_condition = (flag.conditions_only || flag.writes_only) && is_conditional(signals.verb);
  const bool is_false =
      !said.is_null() ||
      (flag.never_false && (flag.conditions_only || flag.true_for.contains(account_.fields.operation(row))));
  if (is_set(said)) {
    signals.outcome.says_yes |= tells_of_condition && signals.verb == KeyValueVerb::kCas;
  } else if (is_false && tells_of_condition) {
    signals.refusal = column;
  } else if (is_false && !flag.conditions_only && !(flag.writes_only && signals.verb == KeyValueVerb::kGet)) {
    signals.add(kNoSuccess, Meaning::kUnknown, column, text_of_cell(said));
  }
}

// Adds a status or an error. A flag such as `timed_out` has its name as its text.
void RowOutcomes::add_text(uint32_t column, const std::string& text, Signals& signals) const {
  using enum Meaning;
  const RowTable::Column& about = table_.columns()[column];
  const bool is_error = std::ranges::count(account_.fields[FieldRole::kError], column) > 0;
  const bool by_name = is_error && is_flag(about), reads = signals.verb == KeyValueVerb::kGet;
  std::string cause = by_name ? about.name : text;
  const std::string said = is_error ? as_pattern(text, signals.call.key) : text;
  const bool deletes = signals.verb == KeyValueVerb::kDelete && !account_.given.for_program;
  if (says_not_found(folded(cause)) ? reads || deletes : reads && text == "404") {
    signals.add(kMaySayNo, *negative_answer(signals.verb), column, said);
    signals.outcome.meaning = *negative_answer(signals.verb);
    signals.finds_no_key = true;
    return;
  }
  if (is_error && !by_name) remove_quotes(cause, List{signals.call.key, signals.call.value});
  const OutcomeWords* words = find_outcome_words(cause);
  const int code = http_status(text);
  if (!is_error && (outcome_named(text) == kOk || (reads && says_null(folded(text))))) {
    signals.says_ok = true;
  } else if (!is_error && text == "fail") {  // Jepsen's word; programs call any exception "failed" or "FAIL"
    signals.add(kMayFail, kFailed, column, said);
  } else if (code >= 500 || (by_name && has_word_of(cause, kUnknownWords))) {
    signals.add(kMayBeLost, kUnknown, column, said);
  } else if (words != nullptr && words->possible != kMaySucceed) {
    signals.add(words->possible, words->first, column, said);
  } else if (is_error || code != 0 || says_not_found(folded(text))) {
    signals.add(kNoSuccess, kUnknown, column, said);
  } else if (std::ranges::count(account_.fields[FieldRole::kEvent], column) == 0) {  // not a word such as "return"
    signals.add(kNoSuccess | kMaySucceed, kUnknown, column, said);
  }
  // Whatever the status says, a recorder may have passed on its library's error for an absent key.
  if (reads && is_error && !by_name && code < 500 && (words == nullptr || words->possible == kNoSuccess))
    signals.possible |= kMaySayNo;
}

RowOutcomes::Outcome RowOutcomes::by_found(const RowTable::Row& row, Verb verb) const {
  const std::vector<uint32_t>& columns = account_.fields[FieldRole::kFound];
  for (const uint32_t column : columns) {
    const Value& found = row[column];
    if (found.is_null()) continue;
    // Gets and deletes may each have a flag of their own, which a struct sets to false for the other.
    const auto deletes = [&](const std::string& name) { return verb_named(name) == KeyValueVerb::kDelete; };
    const bool of_delete = flags_.contains(column) && std::ranges::any_of(flags_.at(column).true_for, deletes);
    if (!(verb == KeyValueVerb::kGet ? !of_delete || columns.size() == 1 : verb == KeyValueVerb::kDelete && of_delete))
      continue;
    if (is_set(found)) return {.says_yes = verb == KeyValueVerb::kDelete};
    return {*negative_answer(verb), table_.columns()[column].path + "=" + text_of_cell(found)};
  }
  return {};
}

RowOutcomes::Outcome RowOutcomes::of(const RowTable::Row& row, Verb verb, const Event& call) {
  using enum Meaning;
  // Most rows have nothing to say, or just "ok".
  const auto is_plain = [&](uint32_t column) {
    const Value& said = row[column];
    return says_nothing(said) ? !flags_.contains(column) : said.string() == "ok";
  };
  if (rules_.empty() && std::ranges::all_of(columns_, is_plain)) return {};
  if (auto ruled = by_rules(row, verb)) return std::move(*ruled);
  const RowFields& fields = account_.fields;
  Signals signals{verb, call};
  Outcome& outcome = signals.outcome;
  for (const uint32_t column : fields[FieldRole::kOutcome]) {
    if (flags_.contains(column)) {
      add_flag(column, row, signals);
    } else if (!says_nothing(row[column])) {
      add_text(column, text_of_cell(row[column]), signals);
    }
  }
  for (const uint32_t column : fields[FieldRole::kError]) {
    const std::string text = text_of_cell(row[column]), word = folded(text);
    if (text.empty() || is_word_of(word, " ok nil null none false 0 ")) continue;
    if (verb == KeyValueVerb::kPut && is_word_of(word, " errversion errnokey errmaybe "))
      return {.error = row[column], .error_is_answer = true};
    add_text(column, text, signals);
    if (!signals.finds_no_key) outcome.error = row[column];
  }
  if (signals.possible == 0 && signals.refusal) {
    // The flag may also be false after a timeout, unless the file has another place to say so.
    const bool is_answer =
        fields.has(FieldRole::kError) || fields[FieldRole::kOutcome].size() > 1 ||
        (account_.given.ignores_output_of_refusals == false && !says_nothing(fields.value(row, FieldRole::kOutput)));
    signals.add(is_answer ? kMaySayNo : kMaySayNo | kMayBeLost, kRefused, *signals.refusal,
                text_of_cell(row[*signals.refusal]));
  }
  if (signals.possible == 0) return outcome.says_yes ? outcome : by_found(row, verb);
  const Value& output = fields.value(row, fields.has(FieldRole::kOutput) ? FieldRole::kOutput : FieldRole::kValue);
  if (verb == KeyValueVerb::kGet && (signals.possible & kMaySucceed) != 0 && !says_nothing(output) &&
      output != Value(0))
    signals.possible &= ~kMaySayNo;  // it has found a value
  if (!signals.finds_no_key) {
    if ((signals.possible & kMaySayNo) != 0 && negative_answer(verb)) doubt(signals, *negative_answer(verb));
    if ((signals.possible & kMayFail) != 0 && verb != KeyValueVerb::kGet) doubt(signals, kFailed);
    if ((signals.possible & kMayBeLost) != 0 && verb != KeyValueVerb::kGet) doubt(signals, kUnknown);
    if ((signals.possible & kMaySucceed) != 0 || signals.says_ok) doubt(signals, kOk);
  }
  if (const RowTable::Column& about = table_.columns()[signals.column]; is_flag(about))
    outcome.said = about.path + "=" + outcome.said;
  outcome.says_yes = false;
  return outcome;
}

void RowOutcomes::doubt(const Signals& signals, Meaning other) {
  using enum Meaning;
  using enum ReadingDoubt::Effect;
  constexpr size_t kMaxRules = 32;  // each is tried on every row
  // The rule names its field, because it would otherwise apply to a value with the same text too.
  const std::string field = table_.columns()[signals.column].path + "=";
  std::string rule = field + signals.outcome.said;
  if (other == signals.outcome.meaning || doubted_.contains({rule, other})) return;
  if (doubted_.size() >= kMaxRules) rule = field + "*";
  if (!doubted_.emplace(rule, other).second) return;
  const std::string_view means = other == kAbsent    ? "that the key was absent"
                                 : other == kRefused ? "that the store answered no"
                                 : other == kOk      ? "that the operation succeeded"
                                 : other == kFailed  ? "that the operation had no effect"
                                                     : "that the outcome is unknown";
  account_.doubts.push_back({other == kUnknown ? kLaxer
                             : other == kOk    ? kSuccess
                                               : kStricter,
                             fmt::format("{} may mean {}", to_json(Value(rule)), means),
                             {{std::string(name_of(signals.outcome.meaning)), rule}},
                             {{std::string(name_of(other)), rule}}});
}

}  // namespace checkers
