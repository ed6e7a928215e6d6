// Guesses at what reads returned and nobody wrote: a word for "absent", an error, or another notation of a value.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/formats/events/value_flags.h"
#include "checkers/formats/rows/row_outcomes.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/value_ids.h"

namespace checkers {
namespace {

template <typename Use>
void each_scalar(const Value& value, const Use& use) {
  for (const Value& each : value.list()) each_scalar(each, use);
  if (!value.is_list() && !value.is_map() && !says_nothing(value)) use(value);
}

class RowValues : public ValueFlags {
 public:
  RowValues(RowAccount& account, std::deque<Interval>& intervals)
      : ValueFlags(account, intervals, account.paths(FieldRole::kOutput)), doubts_(account.doubts) {}

  void read(std::map<size_t, Value> refusals, const std::set<std::string>& bare_words) {
    apply(std::move(refusals));
    // In CSV, a word such as None that is written without quotes may be a value, or no value.
    for (const std::string& word : bare_words) {
      if (std::ranges::count(account_.given.rules, word, &GivenReading::Rule::text) == 0)
        doubts_.push_back({ReadingDoubt::Effect::kEither,
                           word + " may be a value, or stand for no value",
                           {{"ok", word}},
                           {{"absent", word}}});
    }
    if (!account_.given.values && !account_.given.for_program && !sees_only_written_) doubt_notation();
    if (of_store_) count_null_reads();
  }

 private:
  void guess_at_values() override {
    of_store_ = true;
    if (!account_.given.ignores_output_of_appends && appends_may_return_later_values()) {
      doubts_.push_back({ReadingDoubt::Effect::kLaxer,
                         "an append may return a later value than the one that it made",
                         {{"append-output", "exact"}},
                         {{"append-output", "ignored"}}});
    }
    explain_unwritten();
  }

  void doubt_refusals() override {
    doubts_.push_back({ReadingDoubt::Effect::kStricter,
                       "a refused write may return the value that its key held",
                       {{"cas-output", "ignored"}},
                       {{"cas-output", "exact"}}});
  }

  // Reads that returned null need no word to be absent.
  void count_null_reads() {
    int64_t uncounted = 0;
    for (size_t i = 0; i < intervals_.size(); ++i)
      uncounted += verbs_[i] == kGet && intervals_[i].outcome == EventType::kOk && intervals_[i].output.is_null();
    for (const auto& [word, reads] : account_.meanings[Meaning::kAbsent]) uncounted -= reads;
    if (uncounted > 0) account_.meanings[Meaning::kAbsent]["null"] += uncounted;
  }

  // Some servers look up their reply after the append, when other writes may have followed it.
  bool appends_may_return_later_values() const {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const std::string &input = intervals_[i].invocation.value.string(), &output = intervals_[i].output.string();
      if (verbs_[i] == kAppend && output.find(input) != std::string::npos && !output.ends_with(input)) return true;
    }
    return false;
  }

  // A struct has 0 or "" as the input of every read, and as the output of every plain write.
  bool has_zero_values() const {
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Value& unused = verbs_[i] == kPut ? intervals_[i].output : intervals_[i].invocation.value;
      if (unused.is_int() ? unused.integer() == 0 : unused.is_string() && unused.string().empty()) return true;
    }
    return false;
  }

  void drop_placeholders() override {
    if (!has_zero_values()) return;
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

  // A client or a spreadsheet may have changed how a value is spelt between its write and its read.
  void doubt_notation() {
    ValueIds ids;
    List written;
    const auto write = [&](const Value& value) {
      if (ids.id(value) == written.size()) written.push_back(value);
    };
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Value& input = intervals_[i].invocation.value;
      if (verbs_[i] != kGet)
        each_scalar(verbs_[i] == kCas && !input.list().empty() ? input.list().back() : input, write);
    }
    std::set<std::string> texts, numbers;  // of the values that nobody wrote
    const auto see = [&](const Value& value) {
      if (ids.find(value) == kNoNumber && texts.insert(bare_text(value)).second)
        numbers.insert(to_json(with_numbers(value)));
    };
    for (size_t i = 0; i < intervals_.size(); ++i) {
      if (verbs_[i] == kCas) each_scalar(intervals_[i].invocation.value, see);
      if (verbs_[i] == kGet || !verbs_[i]) each_scalar(intervals_[i].output, see);
    }
    if (texts.empty()) return;
    const auto as_text = [&](const Value& value) { return texts.contains(bare_text(value)); };
    const auto as_number = [&](const Value& value) { return numbers.contains(to_json(with_numbers(value))); };
    const bool text = of_store_ && std::ranges::any_of(written, as_text);
    if (!text && (std::ranges::count(verbs_, kAppend) > 0 || std::ranges::none_of(written, as_number))) return;
    doubts_.push_back(
        {ReadingDoubt::Effect::kLaxer,
         fmt::format("a value may come back in another notation, as {}", text ? "\"1\" for 1" : "1.1 for 1.10"),
         {{"values", "exact"}},
         {{"values", text ? "text" : "numbers"}}});
  }

  // A read may return what nobody wrote because it stands for an absent key or an error. The commonest are tried so.
  void explain_unwritten() {
    constexpr size_t kMaxMarks = 3, kLongestMark = 40;
    const bool appends = std::ranges::count(verbs_, kAppend) > 0;
    ValueIds written;
    each_written([&](const Value& value) { written.id(value); });
    std::map<std::string, int64_t> unwritten;  // with the number of reads
    bool matched = appends;
    sees_only_written_ = std::ranges::count(verbs_, kCas) == 0;
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Value& output = intervals_[i].output;
      if (verbs_[i] != kGet || intervals_[i].outcome != EventType::kOk || says_nothing(output)) continue;
      const bool is_written = written.find(output) != kNoNumber;
      sees_only_written_ &= is_written;
      if (is_written || !output.map().empty() || !output.list().empty()) {
        matched = true;
      } else if (!appends || output.string().size() <= kLongestMark) {
        ++unwritten[text_of_cell(output)];
      }
    }
    if (!unwritten.empty()) each_written([this](const Value& value) { texts_.insert(bare_text(value)); });
    std::vector<std::pair<std::string, int64_t>> marks;
    for (const auto& [text, count] : unwritten) {
      const auto is_ruled = [&shown = text](const GivenReading::Rule& rule) { return matches(rule.text, shown); };
      bool is_known = texts_.contains(bare_text(text)) || std::ranges::any_of(account_.given.rules, is_ruled);
      for (size_t from = 1; appends && from < text.size(); ++from) is_known |= texts_.contains(text.substr(from));
      if (!is_known) marks.emplace_back(text, count);
    }
    std::ranges::stable_sort(marks, std::ranges::greater(), [](const auto& mark) { return mark.second; });
    if (!matched && marks.size() > kMaxMarks && !account_.given.values) {
      doubts_.push_back({ReadingDoubt::Effect::kLaxer,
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
    if (resembles_written(text)) return;
    const bool is_error = looks_like_error(text);
    const std::string_view means = is_error ? "be an error" : "mean that the key was absent";
    doubts_.push_back({ReadingDoubt::Effect::kLaxer,
                       fmt::format("reads returned {}, which nobody wrote and which may {}", text, means),
                       {{"ok", text}},
                       {{is_error ? "unknown" : "absent", text}}});
  }

  std::vector<ReadingDoubt>& doubts_;
  bool of_store_ = false;
  bool sees_only_written_ = false;  // no value can be in another notation, so the search for one is saved
};

}  // namespace

void read_values(RowAccount& account, std::deque<Interval>& intervals, std::map<size_t, Value> refusals) {
  RowValues(account, intervals).read(std::move(refusals), account.table->bare_words);
}

}  // namespace checkers
