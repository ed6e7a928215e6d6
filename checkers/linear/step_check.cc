#include "checkers/linear/step_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/base/spelling.h"
#include "checkers/explain.h"
#include "checkers/linear/fields.h"
#include "checkers/linear/finding.h"
#include "checkers/linear/likely_orders.h"
#include "checkers/linear/search.h"
#include "checkers/linear/table_model.h"

namespace checkers::linear {
namespace {

// Numbers values by a text that stands for them.
struct Distinct {
  template <typename Make>
  int32_t number(const std::string& text, Make make) {
    const auto [found, fresh] = numbers.try_emplace(text, static_cast<int32_t>(values.size()));
    if (fresh) values.push_back(make());
    return found->second;
  }
  int32_t number(const checkers::Value& value) {
    return number(to_json(value), [&value] { return value; });
  }

  std::unordered_map<std::string, int32_t> numbers;
  List values;
};

// The results of the model's function `key`, if it has one.
std::optional<List> keys_of(const List& operations, StepModel& model, const CheckOptions& options) {
  constexpr size_t kPart = 10'000;
  const ProgressMeter progress(options, "linearizable: keys", operations.size());
  List keys;
  while (keys.size() < operations.size()) {
    const checkers::Value* from = operations.begin() + keys.size();
    const std::optional<List> part =
        model.call("key", each_alone(List(from, from + std::min(kPart, operations.size() - keys.size()))));
    if (!part || part->empty()) return std::nullopt;
    for (const checkers::Value& key : *part) keys.push_back(key);
    progress.report(keys.size());
  }
  return keys;
}

// A history, split by the model's function `key`.
struct SplitHistory {
  SplitHistory(const StepHistory& history, StepModel& model, const CheckOptions& options) {
    const std::optional<List> named = keys_of(history.operations, model, options);
    std::vector<std::pair<int32_t, int32_t>> numbers;  // of each operation: its key, and itself without the key
    for (size_t i = 0; i < history.operations.size(); ++i) {
      checkers::Value operation = history.operations[i];
      mixes_keys |= !named && operation["key"] != history.operations.front()["key"];
      if (named && operation.is_map() && (*named)[i] == operation["key"])
        operation.set("key", {});  // keys share their steps
      numbers.emplace_back(keys.number(named ? (*named)[i] : checkers::Value()), operations.number(operation));
    }
    parts.resize(keys.values.size());
    for (Item item : history.items) {
      const auto [key, operation] = numbers[static_cast<size_t>(item.needs)];
      item.needs = operation;
      parts[static_cast<size_t>(key)].push_back(item);
    }
  }

  Distinct keys, operations;
  std::vector<std::vector<Item>> parts;  // one for each key
  bool mixes_keys = false;               // the history has several keys, and the model does not split it
};

// A value of the same form, with other numbers, or else with other truth values.
checkers::Value altered(const checkers::Value& value, bool numbers) {
  if (value.is_bool() && !numbers) return !value.boolean();
  if (value.is_int() && numbers) return value.integer() ^ 1;
  List elements;
  for (const checkers::Value& each : value.list()) elements.push_back(altered(each, numbers));
  checkers::Value other = value.is_list() ? checkers::Value(elements) : value;
  for (const auto& [name, part] : value.map()) other.set(name, altered(part, numbers));
  return other;
}

class StepCheck {
 public:
  StepCheck(const CheckerInput& input, const StepHistory& history, StepModel& model,
            const std::optional<checkers::Value>& initial, Budget& budget, CheckedKeys others)
      : input_(input),
        model_(model),
        size_(std::ssize(history.items) + others.operations),
        tries_likely_orders_(history.tries_likely_orders),
        split_(history, model, input.options),
        table_(model, split_.operations.values, initial),
        likely_(table_, split_.operations.values),
        budget_(budget),
        others_(std::move(others)) {}

  Result check() {
    search_keys();
    table_.ask_again();
    Result result = result_of("linearizable", input_.promises.linearizable.text);
    if (model_.failure().empty()) {
      summarize(result);
    } else {
      result.refuse({Unknown::kOtherData, model_.failure()});
    }
    return result;
  }

 private:
  // The keys take turns, with more effort in each round. Otherwise a hard key could use up the budget, and hide a plain
  // violation of the next.
  void search_keys() {
    constexpr uint64_t kFirstEffort = 16, kGrowth = 4, kLeastItems = 256;  // configurations for each item
    std::vector<size_t> open;
    for (size_t key = 0; key < split_.parts.size(); ++key) {
      if (likely_.fit_a_register(split_.parts[key], budget_)) {
        budget_.advance(std::ssize(split_.parts[key]));
        registers_.insert(key);
      } else {
        open.push_back(key);
      }
    }
    for (uint64_t effort = kFirstEffort; !open.empty() && (effort == kFirstEffort || findings_.count() == 0);
         effort *= kGrowth) {
      const bool alone = open.size() == 1;
      for (const size_t key : std::exchange(open, {})) {
        const size_t items = split_.parts[key].size();
        const uint64_t most = alone ? kNoLimit : effort * std::max<uint64_t>(items, kLeastItems);
        const SearchAnswer answer = search_key(key, most);
        if (answer.has_reached(most)) {
          open.push_back(key);
          continue;
        }
        if (answer.verdict == SearchAnswer::Verdict::kUndecided && undecided_++ == 0 && answer.passed > 0) {
          first_undecided_ = {static_cast<int32_t>(key), items, input_.sweep.at(answer.stuck).returned, answer.passed};
          const checkers::Value& name = split_.keys.values[key];
          its_name_ = name.is_null() || name.is_string() ? name.string() : to_json(name);
        }
        budget_.advance(static_cast<int64_t>(items));
      }
    }
    put_off_ = std::ssize(open);
  }

  // With few states, the table shows what each operation does, and the search's own order is the best.
  std::vector<Ranks> orders_for(const TableModel& model) const {
    return tries_likely_orders_ && !model.knows_all_steps() ? likely_.for_search(model.items()) : std::vector<Ranks>(1);
  }

  SearchAnswer search_key(size_t key, uint64_t most) {
    SearchAnswer answer;
    answer.verdict = SearchAnswer::Verdict::kUndecided;
    if (budget_.spent() || !model_.failure().empty()) return answer;
    TableModel model(table_, split_.parts[key]);
    const bool had_sets = table_.has_sets();
    answer = search(model, orders_for(model), budget_, most);
    if (table_.has_sets() != had_sets) return search_key(key, most);  // reads were taken for less than they are
    configurations_ += static_cast<int64_t>(answer.configurations);
    if (answer.verdict == SearchAnswer::Verdict::kNoOrder)
      findings_.add([&] { return witness_of(key, model, answer); });
    return answer;
  }

  std::optional<std::string> words_for(std::string_view function, const checkers::Value& value) {
    const std::optional<List> words = model_.call(function, each_alone(List(1, value)));
    return words && words->front().is_string() ? std::optional(excerpt(words->front().string())) : std::nullopt;
  }

  Text name_of(const Item& item) {
    const checkers::Operation& operation = input_.sweep.at(item.position);
    const Text text = mention(operation);
    if (item.crashed()) return text + ", whose outcome is unknown";
    if (const auto words = words_for("describe_operation", split_.operations.values[static_cast<size_t>(item.needs)]))
      return text + ": " + *words;
    const bool only_acknowledged = !operation.argument().is_null() && operation.result().is_null();
    return only_acknowledged ? text : text + ", which returned " + excerpt(to_json(operation.result()));
  }

  // Completes "it could have been …" for the moment at which the search was stuck.
  std::string possible_states(TableModel& model, const SearchAnswer& answer) {
    constexpr size_t kMostNamed = 7;
    model.forget_writes();
    const std::vector<Ranks> orders = orders_for(model);
    const SearchAnswer again = search(model, std::span(orders).first(1), budget_, 4 * answer.configurations + 100'000);
    const bool complete = again.verdict == SearchAnswer::Verdict::kNoOrder && again.stuck == answer.stuck;
    const std::vector<int32_t>& numbers = (complete ? again : answer).states;
    Distinct states;
    for (const int32_t number : numbers) {
      for (const checkers::Value& state : table_.values_of(number)) states.number(state);
    }
    std::vector<std::string> names;
    for (size_t i = 0; i < std::min(kMostNamed, states.values.size()); ++i)
      names.push_back(words_for("describe_state", states.values[i]).value_or(excerpt(to_json(states.values[i]))));
    const bool all = complete && std::max(numbers.size(), states.values.size()) <= kMostNamed;
    return (all ? "only " : "for example ") + join(names, " or ");
  }

  Witness witness_of(size_t key, TableModel& model, const SearchAnswer& answer) {
    constexpr size_t kMostOthers = 4;
    const std::vector<Item>& items = model.items();
    const Item& stuck =
        *std::find_if(items.begin(), items.end(), [&](const Item& item) { return item.position == answer.stuck; });
    table_.ask_again(stuck.needs);
    std::vector<const Item*> shown;
    for (auto item = items.rbegin(); item != items.rend() && shown.size() < kMostOthers; ++item) {
      if (item->called < stuck.returned && &*item != &stuck) shown.insert(shown.begin(), &*item);
    }
    shown.push_back(&stuck);
    std::vector<Cited> cited;
    for (const Item* item : shown) cited.emplace_back(&input_.sweep.at(item->position), name_of(*item));
    const checkers::Value& name = split_.keys.values[key];
    const Text conclusion("{} {} returned an impossible result at {}, when {} could have held {}.",
                          owner_of(*cited.back().operation), cited.back().operation->f(), moment(stuck.returned),
                          name.is_null() ? "the state" : Text(name), possible_states(model, answer));
    Witness witness = prove(
        Anomaly::kNoOrder, cited,
        Text(
            "The history is linearizable until {0} returns, but no order of the operations explains the result of {0}.",
            letter(cited.size() - 1)),
        {.conclusion = conclusion, .gist = conclusion});
    if (input_.options.step_model == nullptr) return witness;
    const std::string rule = broken_rule(stuck, answer);
    if (!rule.empty()) witness.add_steps(Text("The model says: {}", rule));
    witness.signature = rule.empty() ? cited.back().operation->f() : stable_words(rule);
    return witness;
  }

  // What the user's model calls the refusal of this operation, in the first state that was possible; or "".
  std::string broken_rule(const Item& stuck, const SearchAnswer& answer) {
    if (answer.states.empty()) return "";
    const List call{table_.values_of(answer.states.front()).front(),
                    split_.operations.values[static_cast<size_t>(stuck.needs)]};
    const std::optional<List> words = model_.call("broken_rule", List(1, call));
    return words ? excerpt(words->front().string()) : "";
  }

  // For a history whose answers fit every state: how many of its first distinct answers could have been wrong at all.
  int64_t answers_that_matter() {
    int64_t found = 0;
    for (size_t i = 0; i < std::min(kListed, split_.operations.values.size()); ++i) {
      checkers::Value operation = split_.operations.values[i];
      if (!operation.is_map()) {  // of the built-in model, which compares all that only reads
        found += table_.declared(static_cast<int32_t>(i)) == Nature::kSee;
        continue;
      }
      List questions;
      for (const bool numbers : {true, false}) {
        operation.set("output", altered(split_.operations.values[i]["output"], numbers));
        questions.push_back(List{table_.values_of(0).front(), operation});
      }
      const List next = model_.call("step", questions).value_or(List());
      found += !operation["unknown"].boolean() && std::count(next.begin(), next.end(), checkers::Value(List())) > 0;
    }
    return found;
  }

  // The answers that the model refused in some state. Of a register's reads, only the first were tried in a wrong one.
  int64_t telling_answers(size_t key) const {
    const std::vector<Item>& items = split_.parts[key];
    const int64_t refused = std::ranges::count_if(
        items, [this](const Item& item) { return !item.crashed() && table_.was_refused(item.needs); });
    if (refused == 0 || !registers_.contains(key)) return refused;
    return std::ranges::count_if(items,
                                 [this](const Item& item) { return !item.crashed() && !likely_.has_input(item); });
  }

  void summarize(Result& result) {
    int64_t telling = 0;
    for (size_t key = 0; key < split_.parts.size(); ++key) telling += telling_answers(key);
    telling = others_.telling + (telling > 0 ? telling : answers_that_matter());
    const int64_t keys = std::ssize(split_.parts) + others_.keys, wrong = findings_.count();
    result.conclude({"answers that could have contradicted", telling});
    result.evidence = {{"operations", size_}, {"keys", keys}, result.examined};
    result.details =
        Map{{"keys", keys}, {"configurations", configurations_}, {"steps", static_cast<int64_t>(table_.asked())}};
    const std::string all = fmt::format("{} on {}", count(size_, "operation"), count(keys, "key"));
    result.summary =
        wrong > 0 ? fmt::format("{} {} not linearizable ({})", count(wrong, "key"), wrong == 1 ? "is" : "are", all)
        : undecided_ > 0 ? all + ": no violation found"
        : telling == 0   ? all + ", but the model accepts each of them in every state"
                         : all + (size_ == 1 ? " is linearizable" : " are linearizable");
    if (undecided_ > 0) {
      result.obstacle.why = how_far(undecided_ + put_off_, budget_.shortage(), its_name_, first_undecided_);
      result.summary += "; " + result.obstacle.why.str();
      result.doubt(Unknown::kBudget, budget_.advice());
    } else if (put_off_ > 0) {
      result.summary += fmt::format("; {} undecided", count(put_off_, "key"));
    }
    if (split_.mixes_keys)
      result.summary += "; all keys share one state, because the model does not define the function key";
    findings_.move_into(result);
  }

  const CheckerInput& input_;
  StepModel& model_;
  const int64_t size_;
  const bool tries_likely_orders_;
  const SplitHistory split_;
  StepTable table_;
  LikelyOrders likely_;
  Budget& budget_;
  const CheckedKeys others_;
  Findings findings_ = others_.findings;
  int64_t undecided_ = others_.undecided;  // keys for which a budget ran out
  int64_t put_off_ = 0;                    // hard keys that were left when another was found wrong
  std::set<size_t> registers_;             // the keys that needed no search
  Undecided first_undecided_;
  std::string its_name_;
  int64_t configurations_ = 0;
};

}  // namespace

StepHistory::StepHistory(const CheckerInput& input, std::optional<Nanos> end) {
  Distinct distinct;
  FieldNames names(input.options.step_model != nullptr);
  std::string text;
  input.sweep.each("linearizable: operations", [&](uint32_t position, const checkers::Operation& source) {
    if (source.failed() || (end && source.start() > *end)) return true;
    const bool answered = source.ok() && (!end || source.end() <= *end);
    const Map fields = input.history.test.workload.empty() ? names.telling_fields(source) : Map();
    text.clear();
    append_json_string(text, source.f());
    append_json_string(text, source.key());
    append_json(text, source.argument());
    if (answered) append_json(text += '=', source.result());
    if (!fields.empty()) append_json(text += '+', fields);
    const int32_t number = distinct.number(text, [&] {
      checkers::Value operation;
      for (const auto& [name, value] : fields)
        operation.set(is_word_of(name, " input output unknown ") ? "other_" + name : name, value);
      operation.set("f", source.f());
      operation.set("key", source.key().empty() ? checkers::Value() : source.key());
      operation.set("input", source.argument());
      operation.set("output", answered ? source.result() : checkers::Value());
      operation.set("unknown", !answered);
      return operation;
    });
    items.push_back({.called = source.invoked,
                     .returned = answered ? source.returned : kOpen,
                     .position = position,
                     .needs = number});
    return true;
  });
  operations = std::move(distinct.values);
}

Result check_by_steps(const CheckerInput& input, const StepHistory& history, StepModel& model,
                      const std::optional<checkers::Value>& initial, Budget& budget, CheckedKeys others) {
  return StepCheck(input, history, model, initial, budget, std::move(others)).check();
}

Result check_by_steps(const CheckerInput& input, const StepHistory& history, StepModel& model,
                      const std::optional<checkers::Value>& initial) {
  Budget budget(input.options, history.items.size());
  StepCheck check(input, history, model, initial, budget, {});
  budget.restart_clock();
  return check.check();
}

}  // namespace checkers::linear
