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

class RowValues : public ValueFlags {
 public:
  RowValues(RowAccount& account, std::deque<Interval>& intervals)
      : ValueFlags(account, intervals, account.paths(FieldRole::kOutput)), doubts_(account.doubts) {}

  void read(std::map<size_t, Value> refusals) {
    apply(std::move(refusals));
    if (surveyed_) count_null_reads();
  }

 private:
  void guess_at_values() override {
    survey();
    if (!account_.given.values_as_text && differs_in_notation()) {
      if (matched_) {
        doubts_.push_back({ReadingDoubt::Effect::kLaxer,
                           "a read may return a value in another notation, as \"1\" for 1",
                           {{"values", "exact"}},
                           {{"values", "text"}}});
      } else {
        make_text();
        survey();
      }
    }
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

  void survey() {
    ValueIds written;
    each_written([&](const Value& value) {
      if (!value.is_map() && !value.is_list()) written.id(value);
    });
    surveyed_ = true;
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
      const auto is_ruled = [&shown = text](const GivenReading::Rule& rule) { return matches(rule.text, shown); };
      if (!texts_.contains(bare_text(text)) && std::ranges::none_of(account_.given.rules, is_ruled))
        marks.emplace_back(text, count);
    }
    std::ranges::stable_sort(marks, std::ranges::greater(), [](const auto& mark) { return mark.second; });
    if (!matched_ && !appends_ && marks.size() > kMaxMarks && !account_.given.values_as_text) {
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
    if (outcome_named(text) == Meaning::kUnknown && !std::ranges::all_of(text, is_digit))
      return give_meaning(text, Meaning::kUnknown);
    if (resembles_written(text)) return;
    const bool is_error = is_lost_answer(text) || word.find("err") != std::string::npos;
    const std::string_view means = is_error ? "be an error" : "mean that the key was absent";
    doubts_.push_back({ReadingDoubt::Effect::kLaxer,
                       fmt::format("reads returned {}, which nobody wrote and which may {}", text, means),
                       {{"ok", text}},
                       {{is_error ? "unknown" : "absent", text}}});
  }

  static constexpr size_t kLongestMark = 40;

  std::vector<ReadingDoubt>& doubts_;
  bool surveyed_ = false, appends_ = false;
  bool matched_ = false;                      // some read returned what was written
  std::map<std::string, int64_t> unwritten_;  // with the number of reads
};

}  // namespace

void read_values(RowAccount& account, std::deque<Interval>& intervals, std::map<size_t, Value> refusals) {
  RowValues(account, intervals).read(std::move(refusals));
}

}  // namespace checkers
