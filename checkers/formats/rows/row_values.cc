// Interprets what reads returned and nobody wrote: a word for "absent", an error, or another notation of a value.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/rows/row_outcomes.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/value_ids.h"

namespace checkers {
namespace {

// 1, "1", "\"1\"" and Python's "b'1'" are all "1".
std::string bare_text(const Value& value) {
  std::string text = text_of_cell(value);
  if (text.size() >= 3 && text.starts_with("b'") && text.ends_with('\'')) return text.substr(2, text.size() - 3);
  if (text.size() >= 2 && text.starts_with('"') && text.ends_with('"')) return text.substr(1, text.size() - 2);
  return text;
}

class RowValues {
 public:
  RowValues(RowAccount& account, std::deque<Interval>& intervals) : account_(account), intervals_(intervals) {}

  void read(std::map<size_t, Value> refusals) {
    for (const auto& [pattern, meaning] : account_.given.rules) {
      if (meaning != Meaning::kOk && meaning != Meaning::kCall && meaning != Meaning::kSkipped)
        give_meaning(pattern, meaning);
    }
    const bool of_store = find_verbs();
    if (account_.given.ignores_input_of_reads) drop_input_of_reads();
    if (account_.given.ignores_output_of_appends == true) drop_output_of_appends();
    if (account_.given.ignores_output_of_writes) drop_output_of_writes();
    if (of_store && has_zeros_) drop_zero_values();
    if (account_.given.values_as_text == true) make_text();
    if (!of_store) return;
    survey();
    if (!account_.given.values_as_text && differs_in_notation()) {
      if (matched_) {
        account_.doubts.push_back({ReadingDoubt::Effect::kLaxer,
                                   "a read may return a value in another notation, as \"1\" for 1",
                                   {{"values", "exact"}},
                                   {{"values", "text"}}});
      } else {
        make_text();
        survey();
      }
    }
    if (!account_.given.ignores_output_of_appends && appends_may_return_later_values()) {
      account_.doubts.push_back({ReadingDoubt::Effect::kLaxer,
                                 "an append may return a later value than the one that it made",
                                 {{"append-output", "exact"}},
                                 {{"append-output", "ignored"}}});
    }
    explain_unwritten();
    read_refusals(std::move(refusals));
    for (const auto& [text, meaning] : account_.given.rules) {
      if (meaning == Meaning::kAbsent) make_inputs_absent(text);
    }
    count_null_reads();
  }

 private:
  using enum KeyValueVerb;

  bool find_verbs() {
    std::map<std::string_view, std::optional<KeyValueVerb>> known;
    for (const Interval& interval : intervals_) {
      const auto [entry, fresh] = known.try_emplace(interval.invocation.f);
      if (fresh) entry->second = key_value_verb(interval.invocation.f);
      verbs_.push_back(entry->second);
      const Value& unused = entry->second == kPut ? interval.output : interval.invocation.value;
      has_zeros_ |= unused.is_int() ? unused.integer() == 0 : unused.is_string() && unused.string().empty();
      if (!entry->second && interval.invocation.process != kNemesisProcess) of_store_ = false;
    }
    return of_store_ && !account_.given.for_program;
  }

  void give_meaning(const std::string& pattern, Meaning meaning) {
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

  // Reads that returned null need no word to be absent.
  void count_null_reads() {
    int64_t uncounted = 0;
    for (size_t i = 0; i < intervals_.size(); ++i)
      uncounted += verbs_[i] == kGet && intervals_[i].outcome == EventType::kOk && intervals_[i].output.is_null();
    for (const auto& [word, reads] : account_.meanings[Meaning::kAbsent]) uncounted -= reads;
    if (uncounted > 0) account_.meanings[Meaning::kAbsent]["null"] += uncounted;
  }

  void drop_input_of_reads() {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      if (verbs_[i] == kGet) intervals_[i].invocation.value = Value();
    }
    account_.conventions.emplace_back("the input of reads is ignored");
  }

  void drop_output_of_appends() {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      if (verbs_[i] == kAppend) intervals_[i].output = Value();
    }
    account_.conventions.emplace_back("the output of appends is ignored");
  }

  // The answers of conditional writes say whether they took effect, and the steps of a transaction hold its reads.
  void drop_output_of_writes() {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Value& input = intervals_[i].invocation.value;
      const bool writes = verbs_[i] ? verbs_[i] == kPut || verbs_[i] == kAppend || verbs_[i] == kDelete
                                    : is_word_of(intervals_[i].invocation.f, " add broadcast enqueue push transfer ");
      if (writes && !is_list_of_steps(input)) intervals_[i].output = input;  // which only acknowledges it
    }
    account_.conventions.emplace_back("the output of writes is ignored");
  }

  bool has_meaning(const Value& output, Meaning meaning) const {
    return std::ranges::any_of(account_.given.rules, [&](const RowReading::Rule& rule) {
      const std::string text = text_of_cell(output);
      return rule.meaning == meaning &&
             (matches(rule.text, text) || matches(rule.text, account_.paths(FieldRole::kOutput) + "=" + text));
    });
  }

  // A refusal may come with the value that the key held. It may also repeat the request, or have a struct's 0. A
  // failure may come with an error, so only a number or a value that somebody wrote counts there.
  void read_refusals(std::map<size_t, Value> outputs) {
    const std::optional<bool> ignored = account_.given.ignores_output_of_refusals;
    if (ignored == true) account_.conventions.emplace_back("the output of refusals is ignored");
    if (ignored == true || std::ranges::all_of(outputs, [](const auto& one) { return says_nothing(one.second); }))
      return;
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
    if (!ignored && std::ranges::any_of(outputs, is_news)) {
      account_.doubts.push_back({ReadingDoubt::Effect::kStricter,
                                 "a refused write may return the value that its key held",
                                 {{"cas-output", "ignored"}},
                                 {{"cas-output", "exact"}}});
    }
    if (!ignored) return;
    for (const auto& [place, output] : outputs) {
      if (intervals_[place].outcome == EventType::kInfo) continue;
      intervals_[place].outcome = EventType::kOk;
      intervals_[place].fields = Value();  // its error
      intervals_[place].output = Map{{"held", has_meaning(output, Meaning::kAbsent) ? Value()
                                              : as_text_                            ? as_text(output)
                                                                                    : output}};
    }
  }

  // A store that shows an absent key as 0 may also take 0 for it. Then a cas from 0 succeeds on such a key, and a write
  // of 0 cannot be told from a deletion.
  void make_inputs_absent(const std::string& mark) {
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

  // Some servers look up their reply after the append, when other writes may have followed it. Then most replies
  // contain what was appended, but not all end with it.
  bool appends_may_return_later_values() const {
    int64_t answers = 0, containing = 0, ending = 0;
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const std::string &input = intervals_[i].invocation.value.string(), &output = intervals_[i].output.string();
      if (verbs_[i] != kAppend || intervals_[i].outcome != EventType::kOk) continue;
      ++answers;
      containing += output.find(input) != std::string::npos;
      ending += output.ends_with(input);
    }
    return 2 * containing > answers && ending < answers;
  }

  // A struct has 0 or "" as the input of every read, and as the output of every plain write.
  void drop_zero_values() {
    for (const KeyValueVerb verb : {kGet, kDelete, kPut}) {
      const auto part = [verb](Interval& interval) -> Value& {
        return verb == kPut ? interval.output : interval.invocation.value;
      };
      bool all = true;
      for (size_t i = 0; i < intervals_.size() && all; ++i) {
        const Event& call = intervals_[i].invocation;
        const bool versioned = verb == kPut && (call.value.is_map() || !call.fields["version"].is_null() ||
                                                !call.fields["Version"].is_null());
        all =
            verbs_[i] != verb || (!versioned && (part(intervals_[i]) == Value(0) || says_nothing(part(intervals_[i]))));
      }
      for (size_t i = 0; i < intervals_.size() && all; ++i) {
        if (verbs_[i] == verb) part(intervals_[i]) = Value();
      }
    }
  }

  static Value as_text(const Value& value) {
    if (!value.is_list()) return value.is_null() || value.is_map() ? value : Value(bare_text(value));
    List elements;
    for (const Value& each : value.list()) elements.push_back(as_text(each));
    return elements;
  }

  void make_text() {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      Interval& interval = intervals_[i];
      const bool answers_value =
          !verbs_[i] ? !interval.output.is_bool() : verbs_[i] == kGet || interval.output == interval.invocation.value;
      if (answers_value) interval.output = as_text(interval.output);
      interval.invocation.value = as_text(interval.invocation.value);
    }
    as_text_ = true;
    account_.conventions.emplace_back("values are compared as text");
  }

  void each_written(const std::function<void(const Value&)>& use) const {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Value& input = intervals_[i].invocation.value;
      if (!verbs_[i] || verbs_[i] == kGet || verbs_[i] == kDelete) continue;
      use(verbs_[i] == kCas && !input.list().empty() ? input.list().back() : input);
      for (const auto& part : input.map()) use(part.second);
    }
  }

  void survey() {
    ValueIds written;
    each_written([&](const Value& value) {
      if (!value.is_map() && !value.is_list()) written.id(value);
    });
    unwritten_.clear();
    matched_ = false;
    appends_ = std::ranges::count(verbs_, kAppend) > 0;
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Value& output = intervals_[i].output;
      if (verbs_[i] != kGet || intervals_[i].outcome != EventType::kOk || says_nothing(output)) continue;
      const bool whole = !output.map().empty() || !output.list().empty();
      if (whole || written.find(output) != kNoNumber) {
        matched_ = true;
      } else if (!appends_ || output.string().size() <= kLongestMark) {
        ++unwritten_[text_of_cell(output)];
      }
    }
    if (!unwritten_.empty()) each_written([this](const Value& value) { texts_.insert(bare_text(value)); });
    if (appends_) std::erase_if(unwritten_, [this](const auto& one) { return is_appended(one.first); });
  }

  bool is_appended(const std::string& text) const {
    for (size_t from = 1; from < text.size() && text.size() <= kLongestMark; ++from) {
      if (texts_.contains(text.substr(from))) return true;
    }
    return false;
  }

  bool differs_in_notation() const {
    return std::ranges::any_of(unwritten_, [this](const auto& one) { return texts_.contains(bare_text(one.first)); });
  }

  void explain_unwritten() {
    constexpr size_t kMaxMarks = 3;  // a recorder has few words for "absent"; many are values that were there before
    std::vector<std::pair<std::string, int64_t>> marks;
    for (const auto& [text, count] : unwritten_) {
      const auto is_ruled = [&shown = text](const RowReading::Rule& rule) { return matches(rule.text, shown); };
      if (!texts_.contains(bare_text(text)) && std::ranges::none_of(account_.given.rules, is_ruled))
        marks.emplace_back(text, count);
    }
    std::ranges::stable_sort(marks, std::ranges::greater(), [](const auto& mark) { return mark.second; });
    if (!matched_ && !appends_ && marks.size() > kMaxMarks && !account_.given.values_as_text) {
      account_.doubts.push_back({ReadingDoubt::Effect::kLaxer,
                                 "no read returns a value that was written, so they may be encoded differently",
                                 {{"values", "exact"}},
                                 {{"unknown", "*"}}});
    }
    marks.resize(std::min(marks.size(), kMaxMarks));
    for (const auto& mark : marks) explain(mark.first);
  }

  // Among 1 and 2, or "v1" and "v2", 3 or "v3" is just another value. Not so 0 and the largest integers.
  bool resembles_written(const std::string& text) const {
    const auto without_digits = [](std::string shape) {
      std::erase_if(shape, is_digit);
      return shape;
    };
    const std::string shape = without_digits(text);
    if (shape == text || text == "0" || text == "-1" ||
        is_word_of(text, " 2147483647 4294967295 9223372036854775807 18446744073709551615 "))
      return false;
    return std::ranges::any_of(texts_, [&](const std::string& written) { return without_digits(written) == shape; });
  }

  void explain(const std::string& text) {
    const std::string word = folded(text);
    if (text == "ErrNoKey") return;  // the model of key-value stores knows it
    if (says_not_found(word) || says_null(word)) return give_meaning(text, Meaning::kAbsent);
    if (outcome_named(text) == Meaning::kUnknown && !std::ranges::all_of(text, is_digit))
      return give_meaning(text, Meaning::kUnknown);
    if (resembles_written(text)) return;
    const bool is_error = is_lost_answer(text) || word.find("err") != std::string::npos;
    const std::string_view means = is_error ? "be an error" : "mean that the key was absent";
    account_.doubts.push_back({ReadingDoubt::Effect::kLaxer,
                               fmt::format("reads returned {}, which nobody wrote and which may {}", text, means),
                               {{"ok", text}},
                               {{is_error ? "unknown" : "absent", text}}});
  }

  static constexpr size_t kLongestMark = 40;

  RowAccount& account_;
  std::deque<Interval>& intervals_;
  std::vector<std::optional<KeyValueVerb>> verbs_;
  bool of_store_ = true, appends_ = false, has_zeros_ = false, as_text_ = false;
  bool matched_ = false;                      // some read returned what was written
  std::map<std::string, int64_t> unwritten_;  // with the number of reads
  std::set<std::string> texts_;               // of all written values, if there are unwritten ones
};

}  // namespace

void read_values(RowAccount& account, std::deque<Interval>& intervals, std::map<size_t, Value> refusals) {
  RowValues(account, intervals).read(std::move(refusals));
}

}  // namespace checkers
