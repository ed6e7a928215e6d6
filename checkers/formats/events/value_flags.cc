#include "checkers/formats/events/value_flags.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

#include "checkers/formats/events/jepsen_operation.h"

namespace checkers {
namespace {

Value as_text(const Value& value) {
  if (!value.is_list()) return value.is_null() || value.is_map() ? value : Value(bare_text(value));
  List elements;
  for (const Value& each : value.list()) elements.push_back(as_text(each));
  return elements;
}

}  // namespace

std::optional<Meaning> negative_answer(std::optional<KeyValueVerb> verb) {
  if (!verb || verb == KeyValueVerb::kPut || verb == KeyValueVerb::kAppend) return std::nullopt;
  return verb == KeyValueVerb::kGet ? Meaning::kAbsent : Meaning::kRefused;
}

bool can_mean(std::optional<KeyValueVerb> verb, Meaning meaning) {
  return !verb || (meaning != Meaning::kAbsent && meaning != Meaning::kRefused) || negative_answer(verb) == meaning;
}

void set_meaning(Interval& interval, Meaning meaning) {
  using enum Meaning;
  interval.outcome = meaning == kFailed ? EventType::kFail : meaning == kUnknown ? EventType::kInfo : EventType::kOk;
  if (meaning == kAbsent) interval.output = Value();
  if (meaning == kRefused) interval.output = false;
}

bool may_show_held_value(const Interval& interval, std::optional<KeyValueVerb> verb) {
  return verb == KeyValueVerb::kPutIfAbsent ||
         (verb == KeyValueVerb::kCas && interval.output != interval.invocation.value);
}

void mark_deletes_as_found(std::deque<Interval>& intervals) {
  for (Interval& interval : intervals) {
    if (interval.outcome == EventType::kOk && key_value_verb(interval.invocation.f) == KeyValueVerb::kDelete &&
        (says_nothing(interval.output) || folded(interval.output.string()) == "ok"))
      interval.output = true;
  }
}

std::string bare_text(const Value& value) {
  std::string text = text_of_cell(value);
  if (text.size() >= 3 && text.starts_with("b'") && text.ends_with('\'')) return text.substr(2, text.size() - 3);
  if (text.size() >= 2 && text.starts_with('"') && text.ends_with('"')) return text.substr(1, text.size() - 2);
  return text;
}

Value with_numbers(const Value& value) {
  if (value.is_list()) {
    List elements;
    for (const Value& each : value.list()) elements.push_back(with_numbers(each));
    return elements;
  }
  std::string text = value.string();
  std::ranges::replace(text, ',', '.');
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || !(std::abs(number) < 0x1p53)) return value;
  return number == std::floor(number) ? Value(static_cast<int64_t>(number)) : Value(number);
}

void ValueFlags::apply(std::map<size_t, Value> refusals) {
  const GivenReading& given = account_.given;
  for (const auto& [pattern, meaning] : given.rules) {
    if (meaning != Meaning::kOk && meaning != Meaning::kCall && meaning != Meaning::kSkipped)
      give_meaning(pattern, meaning);
  }
  const bool of_store = find_verbs() && !given.for_program;
  if (given.ignores_input_of_reads) drop_input_of_reads();
  if (given.ignores_output_of_appends == true) drop_output_of_appends();
  if (given.ignores_output_of_writes) drop_output_of_writes();
  if (of_store) drop_placeholders();
  if (given.values && given.values != GivenReading::Values::kExact) convert_values();
  if (!of_store) return;
  guess_at_values();
  read_refusals(std::move(refusals));
  for (const auto& [text, meaning] : given.rules) {
    if (meaning == Meaning::kAbsent) make_inputs_absent(text);
  }
}

// Returns true if every operation of a client has a verb.
bool ValueFlags::find_verbs() {
  std::map<std::string_view, std::optional<KeyValueVerb>> known;
  bool all = true;
  for (const Interval& interval : intervals_) {
    const auto [entry, fresh] = known.try_emplace(interval.invocation.f);
    if (fresh) entry->second = key_value_verb(interval.invocation.f);
    verbs_.push_back(entry->second);
    all &= entry->second || interval.invocation.process == kNemesisProcess;
  }
  return all;
}

void ValueFlags::give_meaning(const std::string& pattern, Meaning meaning) {
  for (Interval& interval : intervals_) {
    if (interval.outcome != EventType::kOk || interval.output.is_null() ||
        !matches(pattern, text_of_cell(interval.output)))
      continue;
    const auto verb = key_value_verb(interval.invocation.f);
    if (verb && (meaning == Meaning::kAbsent ? verb != kGet : meaning == Meaning::kRefused && verb == kGet)) continue;
    interval.output = meaning == Meaning::kRefused ? Value(false) : Value();
    if (meaning == Meaning::kFailed) interval.outcome = EventType::kFail;
    if (meaning == Meaning::kUnknown) interval.outcome = EventType::kInfo;
    ++account_.meanings[meaning][pattern];
  }
}

void ValueFlags::drop_input_of_reads() {
  for (size_t i = 0; i < intervals_.size(); ++i) {
    if (verbs_[i] == kGet) intervals_[i].invocation.value = Value();
  }
  account_.conventions.emplace_back("the input of reads is ignored");
}

void ValueFlags::drop_output_of_appends() {
  for (size_t i = 0; i < intervals_.size(); ++i) {
    if (verbs_[i] == kAppend) intervals_[i].output = Value();
  }
  account_.conventions.emplace_back("the output of appends is ignored");
}

// The answers of conditional writes say whether they took effect, and the steps of a transaction hold its reads.
void ValueFlags::drop_output_of_writes() {
  for (size_t i = 0; i < intervals_.size(); ++i) {
    const Value& input = intervals_[i].invocation.value;
    const bool writes = verbs_[i] ? verbs_[i] == kPut || verbs_[i] == kAppend || verbs_[i] == kDelete
                                  : is_word_of(intervals_[i].invocation.f, " add broadcast enqueue push transfer ");
    if (writes && !is_list_of_steps(input)) intervals_[i].output = input;  // which only acknowledges it
  }
  account_.conventions.emplace_back("the output of writes is ignored");
}

bool ValueFlags::has_meaning(const Value& output, Meaning meaning) const {
  return std::ranges::any_of(account_.given.rules, [&](const GivenReading::Rule& rule) {
    const std::string text = text_of_cell(output);
    return rule.meaning == meaning && (matches(rule.text, text) || matches(rule.text, output_field_ + "=" + text));
  });
}

// A refusal may come with the value that the key held. It may also repeat the request, or have a struct's 0. A
// failure may come with an error, so only a number or a value that somebody wrote counts there.
void ValueFlags::read_refusals(std::map<size_t, Value> outputs) {
  const std::optional<bool> ignored = account_.given.ignores_output_of_refusals;
  if (ignored == true) account_.conventions.emplace_back("the output of refusals is ignored");
  if (ignored == true || std::ranges::all_of(outputs, [](const auto& one) { return says_nothing(one.second); })) return;
  each_written([this](const Value& value) { texts_.insert(bare_text(value)); });
  std::erase_if(outputs, [this](const auto& one) {
    const auto& [place, output] = one;
    if (output.is_bool() || has_meaning(output, Meaning::kRefused)) return true;
    const bool is_value = output.is_int() || (!says_nothing(output) && texts_.contains(bare_text(output)));
    return intervals_[place].outcome != EventType::kOk && (!is_value || has_meaning(output, Meaning::kFailed));
  });
  const auto is_news = [this](const auto& one) {
    return !says_nothing(one.second) && (one.second != Value(0) || texts_.contains("0"));
  };
  if (!ignored && std::ranges::any_of(outputs, is_news)) doubt_refusals();
  if (!ignored) return;
  for (const auto& [place, output] : outputs) {
    if (intervals_[place].outcome == EventType::kInfo) continue;
    intervals_[place].outcome = EventType::kOk;
    intervals_[place].fields = Value();  // its error
    intervals_[place].output = Map{{"held", has_meaning(output, Meaning::kAbsent) ? Value() : converted(output)}};
  }
}

// A store that shows an absent key as 0 may also take 0 for it. Then a cas from 0 succeeds on such a key, and a write
// of 0 cannot be told from a deletion.
void ValueFlags::make_inputs_absent(const std::string& mark) {
  const auto is_mark = [&mark](const Value& value) { return !value.is_null() && text_of_cell(value) == mark; };
  const auto cleared = [&](const Value& value) { return is_mark(value) ? Value() : value; };
  std::vector<std::pair<size_t, Value>> inputs;
  bool taken = false;
  for (size_t i = 0; i < intervals_.size(); ++i) {
    const Interval& interval = intervals_[i];
    const Value& input = interval.invocation.value;
    Value changed = verbs_[i] == kPut ? cleared(input) : input;
    if (verbs_[i] == kCas && input.list().size() == 2)
      changed = List{cleared(input.list()[0]), cleared(input.list()[1])};
    for (const auto& [name, part] : input.map()) {
      if (verbs_[i] == kCas) changed.set(name, cleared(part));
    }
    if (changed == input) continue;
    taken |= interval.outcome != EventType::kFail && interval.output != Value(false) &&
             (!interval.output.is_map() || interval.output == input);
    inputs.emplace_back(i, std::move(changed));
  }
  if (!taken) return;
  for (const auto& [place, input] : inputs) {
    Interval& interval = intervals_[place];
    if (interval.output == interval.invocation.value) interval.output = input;
    interval.invocation.value = input;
  }
}

Value ValueFlags::converted(const Value& value) const {
  using enum GivenReading::Values;
  return account_.given.values == kText      ? as_text(value)
         : account_.given.values == kNumbers ? with_numbers(value)
                                             : value;
}

void ValueFlags::convert_values() {
  for (size_t i = 0; i < intervals_.size(); ++i) {
    Interval& interval = intervals_[i];
    const bool answers_value =
        !verbs_[i] ? !interval.output.is_bool() : verbs_[i] == kGet || interval.output == interval.invocation.value;
    if (answers_value) interval.output = converted(interval.output);
    interval.invocation.value = converted(interval.invocation.value);
  }
  account_.conventions.emplace_back(account_.given.values == GivenReading::Values::kText
                                        ? "values are compared as text"
                                        : "values are compared as numbers");
}

void ValueFlags::each_written(const std::function<void(const Value&)>& use) const {
  for (size_t i = 0; i < intervals_.size(); ++i) {
    const Value& input = intervals_[i].invocation.value;
    if (!verbs_[i] || verbs_[i] == kGet || verbs_[i] == kDelete) continue;
    use(verbs_[i] == kCas && !input.list().empty() ? input.list().back() : input);
    for (const auto& part : input.map()) use(part.second);
  }
}

}  // namespace checkers
