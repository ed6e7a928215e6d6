#include "checkers/judge/first_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/spelling.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/formats/syntax/value_ids.h"
#include "checkers/input.h"
#include "checkers/linear/fields.h"
#include "checkers/linear/key_value_call.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

class FirstValues {
  using enum FirstValue;

 public:
  FirstValues(const OperationSweep& sweep, std::string_view model, const GivenReading& given)
      : first_(find_model(model)->first_value), transactions_(rules_of(*kind_of_model(model)).transactions) {
    find_early(sweep);
    if (std::ranges::all_of(early_, [](const auto& key) { return key.second.seen.empty(); })) return;
    each_access(sweep, [this](const Operation&, const std::string&, const Value& value, bool writes) {
      if (const uint32_t id = writes ? seen_.find(value) : kNoNumber; id != kNoNumber) written_.insert(id);
    });
    for (const auto& [key, early] : early_) {
      if (!settle(key, early, given)) {
        example_ = Value();
        return;
      }
    }
  }

  bool any() const { return !example_.is_null(); }

  void confirm(const History& history, CheckOptions how, Draft& draft) const {
    const bool alike = std::ranges::all_of(by_key_, [this](const auto& key) { return key.second == example_; });
    const bool has_flag = alike || transactions_;
    how.initial = alike || !has_flag ? example_ : Value(Map(by_key_.begin(), by_key_.end()));
    if (has_flag ? run_checkers(history, how).overall() == Verdict::kInvalid : is_invalid_in_parts(history, how))
      return;
    std::string first;
    append_edn(first, *how.initial);
    std::string otherwise = "begin the history with a write of what each key held";
    if (has_flag) otherwise = "pass " + excerpt(as_typed({{"initial", first}}));
    for (Result& result : draft.results) {
      if (result.verdict != Verdict::kInvalid) continue;
      result.withdraw(Unknown::kUnclearMeaning, "");
      result.summary = fmt::format("a key held {} before its first write; if keys started empty, {}",
                                   excerpt(to_json(example_)), result.summary);
      result.advice = "pass --initial null if the store was empty when the history began; otherwise " + otherwise;
    }
  }

 private:
  // What operations saw that began before any write of their key had succeeded.
  struct Early {
    int64_t until = kNever;
    bool empty = false;
    std::map<uint32_t, Value> seen;
  };

  static bool took_effect(const Operation& write) {
    const Value& output = write.result();
    return write.ok() && output != Value(false) && output["held"].is_null() &&
           (output != Value(0) || output == write.argument());
  }

  // Calls visit(operation, key, value, writes) for each value that was written, and each that an answer shows.
  template <typename Visit>
  void each_access(const OperationSweep& sweep, Visit visit) const {
    std::vector<std::optional<KeyValueVerb>> verbs;  // by the number of the name
    sweep.each("looking for initial values", [&](uint32_t, const Operation& each) {
      if (each.name_number == verbs.size()) verbs.push_back(key_value_verb(each.f()));
      const Value &input = each.argument(), &output = each.result();
      if (transactions_) {
        for (const Value& step : (each.ok() ? output : input).list()) {
          const List& parts = step.list();
          if (parts.size() != 3) continue;
          const bool writes = parts[0].string().starts_with('w');
          if (writes || each.ok()) visit(each, text_of_cell(parts[1]), parts[2], writes);
        }
      } else if (verbs[each.name_number] == KeyValueVerb::kGet) {
        if (each.ok()) visit(each, each.key(), output, false);
      } else if (KeyValueCall cas; verbs[each.name_number] == KeyValueVerb::kCas && read_cas(input, cas)) {
        if (took_effect(each)) visit(each, each.key(), cas.expected, false);
        if (!output["held"].is_null()) visit(each, each.key(), output["held"], false);
        visit(each, each.key(), cas.value, true);
      } else {
        visit(each, each.key(), input, true);
      }
      return true;
    });
  }

  void find_early(const OperationSweep& sweep) {
    each_access(sweep, [this](const Operation& each, const std::string& key, const Value& value, bool writes) {
      Early& early = early_[key];
      if (writes && took_effect(each)) early.until = std::min(early.until, each.returned);
      // A sum that is read after any increment has ended may be a wrong count of that increment.
      if (writes && first_ == kAddedTo && each.completion != nullptr)
        early.until = std::min(early.until, each.completion->index);
      if (writes || each.invoked > early.until) return;
      if (first_ == kKeepsElements) {
        early.empty |= value.list().empty();
        for (const Value& element : value.list()) early.seen.emplace(seen_.id(element), element);
      } else if (linear::is_blank(value) || (first_ == kAddedTo && value == Value(0))) {
        early.empty = true;
      } else if (early.seen.empty() || first_ == kReplaced) {  // other writes build on the first value
        early.seen.emplace(seen_.id(value), value);
      }
    });
  }

  // Returns false if no first value explains what was seen of the key.
  bool settle(const std::string& key, const Early& early, const GivenReading& given) {
    List unwritten;
    for (const auto& [id, value] : early.seen) {
      const auto calls_it_wrong = [text = text_of_cell(value)](const GivenReading::Rule& rule) {
        return rule.meaning == Meaning::kOk && rule.text == text;
      };
      // Many tests create their keys with 0, or show an absent key as 0, and write 0 later too.
      const bool is_default = text_of_cell(value) == "0" && first_ != kKeepsElements && !early.empty;
      if ((!written_.contains(id) || is_default) && std::ranges::none_of(given.rules, calls_it_wrong))
        unwritten.push_back(value);
    }
    if (early.empty) by_key_[key] = Value();
    if (unwritten.empty()) return true;
    example_ = by_key_[key] = first_ == kKeepsElements ? Value(unwritten) : unwritten.front();
    return !early.empty;
  }

  // Checkers take one initial value, so the keys that share one are checked together.
  bool is_invalid_in_parts(const History& history, CheckOptions how) const {
    std::map<std::string, std::pair<Value, History>> parts;
    for (const Event& event : history.events) {
      const auto own = by_key_.find(event.key);
      const Value first = own != by_key_.end() ? own->second : Value();
      auto& [initial, part] = parts[to_json(first)];
      initial = first;
      part.events.push_back(event);
    }
    if (how.only.empty() && (first_ == kReplaced || first_ == kAppendedTo))
      how.model = "kv";  // a part may have only reads
    const Nanos deadline = how.now() + how.time_budget;
    return std::ranges::any_of(parts, [&](const auto& part) {
      how.initial = part.second.first;
      how.time_budget = std::max(deadline - how.now(), Nanos(1));
      return run_checkers(part.second.second, how).overall() == Verdict::kInvalid;
    });
  }

  const FirstValue first_;
  const bool transactions_;
  std::map<std::string, Early> early_;
  ValueIds seen_;
  std::set<uint32_t> written_;           // those of `seen_` that somebody tried to write, to any key
  std::map<std::string, Value> by_key_;  // null for a key that was seen to start empty
  Value example_;
};

bool may_rest_on_empty_start(const History& history, const CheckOptions& how, const Draft& draft) {
  const ImportedModel* model = find_model(draft.data_type.name);
  return draft.overall() == Verdict::kInvalid && history.test.workload.empty() && !how.initial && model != nullptr &&
         model->first_value != FirstValue::kNone;
}

}  // namespace

void confirm_first_values(const History& history, const GivenReading& given, const CheckOptions& how, Draft& draft) {
  if (!may_rest_on_empty_start(history, how, draft)) return;
  const FirstValues values(CheckerInput(history, how).sweep, draft.data_type.name, given);
  if (values.any()) values.confirm(history, how, draft);
}

void confirm_first_values(PackedHistory packed, const GivenReading& given, const CheckOptions& how, Draft& draft) {
  if (!may_rest_on_empty_start(packed.rest, how, draft)) return;
  const FirstValues values(CheckerInput(packed.rest, how, &packed.operations).sweep, draft.data_type.name, given);
  if (values.any()) values.confirm(unpack(std::move(packed)), how, draft);
}

}  // namespace checkers
