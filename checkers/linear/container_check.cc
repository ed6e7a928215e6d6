#include "checkers/linear/container_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <tuple>

#include <utility>

#include "checkers/base/names.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/value_ids.h"
#include "checkers/linear/container_model.h"
#include "checkers/linear/container_proofs.h"
#include "checkers/linear/fields.h"
#include "checkers/linear/step_check.h"

namespace checkers::linear {
namespace {

using Verb = ContainerCall::Verb;

std::optional<Verb> container_verb(std::string_view f) {
  const std::string word = folded(f);
  if (is_word_of(word, " enqueue enq push offer put add ")) return Verb::kInsert;
  if (is_word_of(word, " dequeue deq pop poll take get remove drain ")) return Verb::kRemove;
  if (word == "peek") return Verb::kPeek;
  return std::nullopt;
}

// The operations of all keys, with numbers for values.
class ContainerCalls {
 public:
  ContainerCalls(const CheckerInput& input, std::optional<Nanos> end) : input_(input), end_(end) {
    if (const auto& first = input.options.initial) {
      if (!first->is_list())
        refused = "--initial must list the initial elements in the order in which they were inserted";
      for (const checkers::Value& value : first->list()) initial.push_back(number(value));
    }
    for (const std::string_view f : input.operations.names()) verbs_.push_back(container_verb(f));
    by_key.resize(input.operations.by_key().size());
    input.sweep.each("linearizable: operations", [this](uint32_t position, const checkers::Operation& source) {
      if (refused.empty()) refused = add(position, source);
      return refused.empty();
    });
  }

  std::vector<std::vector<ContainerCall>> by_key;
  std::vector<const checkers::Value*> values;
  std::vector<bool> offered;  // of each value: some insertion has it, even if that failed
  std::vector<uint32_t> initial;
  std::map<std::pair<Gap, std::string>, int64_t> left_out;
  std::string refused;  // why the operations cannot be judged, or empty

 private:
  uint32_t number(const checkers::Value& value, bool inserted = true) {
    const uint32_t id = ids_.id(value);
    if (id == values.size()) values.push_back(&value);
    offered.resize(values.size());
    if (inserted) offered[id] = true;
    return id;
  }

  // Returns why the operation does not fit, or "".
  std::string add(uint32_t position, const checkers::Operation& source) {
    const std::optional<Verb> verb = verbs_[source.name_number];
    if (!verb) return "queues and stacks have no operation " + source.f();
    if (verb == Verb::kInsert && source.argument().is_null()) return source.f() + " has no value to insert";
    const uint32_t inserted = verb == Verb::kInsert ? number(source.argument()) : kNoNumber;
    // Jepsen records a removal that found nothing as a failure.
    const bool found_nothing = source.failed() && verb != Verb::kInsert && source.field("error").string() == "empty";
    if (source.failed() && !found_nothing && verb == Verb::kRemove) ++left_out[{Gap::kFailedRemovals, ""}];
    if ((source.failed() && !found_nothing) || (end_ && source.start() > *end_)) return "";
    if (std::string why = note_fields(source); !why.empty()) return why;
    const bool answered = (source.ok() || found_nothing) && (!end_ || source.end() <= *end_);
    const Period period{source.invoked, answered ? source.returned : kOpen, position};
    std::vector<ContainerCall>& calls = by_key[source.key_number];
    const checkers::Value& answer = source.result();
    if (verb == Verb::kInsert) {
      calls.push_back({*verb, inserted, period});
      return only_acknowledges(source.argument(), answer)
                 ? ""
                 : fmt::format("{} returns {}", source.f(), excerpt(to_json(answer)));
    }
    // It may be the key, a count, or a misplaced answer. Programs pass 0 or -1 where they have nothing.
    const checkers::Value& asked = source.argument();
    if (!is_blank(asked) && asked != answer && !(asked.is_int() && asked.integer() <= 0))
      return fmt::format("{} has the input {}", source.f(), excerpt(to_json(asked)));
    if (source.is(Op::kDrain)) return answered ? add_drain(answer, period, calls) : "a drain has no response";
    if (answered || verb == Verb::kRemove)
      calls.push_back({*verb, answered && !answer.is_null() ? number(answer, false) : kNoNumber, period});
    return "";
  }

  // A drain removes elements one by one, until it finds nothing.
  std::string add_drain(const checkers::Value& answer, const Period& period, std::vector<ContainerCall>& calls) {
    if (!answer.is_list()) return "a drain does not return a list of the elements that it removed";
    for (const checkers::Value& value : answer.list()) calls.push_back({Verb::kRemove, number(value, false), period});
    calls.push_back({Verb::kRemove, kNoNumber, period});
    left_out[{Gap::kOrderOfDrains, ""}] += answer.list().size() > 1;
    return "";
  }

  std::string note_fields(const checkers::Operation& source) {
    if (!input_.history.test.workload.empty() || source.failed()) return "";
    for (const auto& [name, value] : field_names_.telling_fields(source)) {
      if (input_.options.model.empty() || field_names_.kind_of(name) == FieldNames::Kind::kCondition)
        return fmt::format("{} has a field \"{}\"", source.f(), name);
      ++left_out[{Gap::kIgnoredField, name}];
    }
    return "";
  }

  const CheckerInput& input_;
  const std::optional<Nanos> end_;
  std::vector<std::optional<Verb>> verbs_;  // of each name
  ValueIds ids_;
  FieldNames field_names_;
};

// Checks each key by its distinct values. Keys that have more than those go on to the search.
class ContainerCheck {
 public:
  // An answer with the value `nothing` means that the container was empty.
  ContainerCheck(const CheckerInput& input, const ContainerCalls& calls, Container container,
                 uint32_t nothing = kNoNumber)
      : input_(input),
        calls_(calls),
        container_(container),
        nothing_(nothing),
        budget_(input.options, input.sweep.size()),
        elements_(calls.values.size()) {}

  Result check() {
    for (size_t key = 0; key < calls_.by_key.size(); ++key) {
      std::vector<ContainerCall> calls = calls_.by_key[key];
      for (ContainerCall& call : calls) call.value = call.value == nothing_ ? kNoNumber : call.value;
      if (!calls.empty() && !check_key(calls)) add_to_search(input_.operations.by_key()[key].key, calls);
    }
    std::ranges::stable_sort(searched_.items, {}, &Item::called);
    ContainerModel model(container_, calls_.values);
    Result result = check_by_steps(input_, searched_, model, model.state_with(calls_.initial), budget_, checked_);
    result.promise += container_ == Container::kQueue ? "; the model is a FIFO queue" : "; the model is a stack";
    for (const auto& [what, times] : calls_.left_out) result.leave_out(what.first, times, what.second);
    return result;
  }

 private:
  struct Element {
    uint32_t insertions = 0;
    Stay stay;
  };

  // Returns false if the key needs the search.
  bool check_key(const std::vector<ContainerCall>& calls) {
    const int64_t known = checked_.findings.count();
    std::vector<uint32_t> used = calls_.initial;
    for (const ContainerCall& call : calls) {
      if (call.verb == Verb::kInsert) used.push_back(call.value);
    }
    ContainerHistory history = distinct_part(calls, used);
    const bool is_all =
        std::ranges::none_of(used, [this](uint32_t value) { return elements_[value].insertions > 1; }) &&
        std::ranges::count(calls, Verb::kPeek, &ContainerCall::verb) == 0;
    for (const uint32_t value : used) elements_[value] = {};
    if (checked_.findings.count() == known) {
      const std::vector<int64_t> unanswered = history.unanswered;
      const ContainerAnswer answer = check_distinct(container_, std::move(history), budget_);
      if (!answer.conflict && !is_all) return false;
      checked_.undecided += !answer.decided;
      if (answer.conflict)
        checked_.findings.add(
            [&] { return prove_conflict(*answer.conflict, container_, unanswered, calls_.values, input_); });
    }
    count_key(calls, !used.empty());
    return true;
  }

  void count_key(const std::vector<ContainerCall>& calls, bool has_elements) {
    int64_t operations = 0;
    for (size_t i = 0; i < calls.size(); ++i) {
      if (i > 0 && calls[i].period.position == calls[i - 1].period.position) continue;  // one drain
      ++operations;
      checked_.telling += has_elements && calls[i].verb != Verb::kInsert && calls[i].period.returned != kOpen;
    }
    ++checked_.keys;
    checked_.operations += operations;
    budget_.advance(operations);
  }

  // The history without peeks, and without the values that were put in twice. What is wrong in it is wrong in the
  // whole. Reports the first removal that no insertion explains. `used` has the value of each insertion.
  ContainerHistory distinct_part(const std::vector<ContainerCall>& calls, const std::vector<uint32_t>& used) {
    for (const uint32_t value : used) ++elements_[value].insertions;
    int64_t moment = calls.front().period.called - std::ssize(calls_.initial);
    for (const uint32_t value : calls_.initial) {
      elements_[value].stay.in = {moment, moment};
      ++moment;
    }
    ContainerHistory history;
    std::vector<const ContainerCall*> removals;
    for (const ContainerCall& call : calls) {
      if (call.verb == Verb::kInsert) {
        elements_[call.value].stay.in = call.period;
      } else if (call.period.returned == kOpen) {
        history.unanswered.push_back(call.period.called);
      } else if (call.value == kNoNumber) {
        history.empties.push_back(call.period);
      } else if (call.verb == Verb::kRemove && elements_[call.value].insertions <= 1) {
        removals.push_back(&call);
      }
    }
    std::ranges::stable_sort(removals, {}, [](const ContainerCall* call) { return call->period.returned; });
    if (!std::ranges::all_of(removals, [this](const ContainerCall* call) { return match(*call); })) return {};
    for (const uint32_t value : used) {
      Stay& stay = elements_[value].stay;
      stay.value = value;
      if (elements_[value].insertions == 1 && (stay.was_returned() || stay.in.returned != kOpen))
        history.stays.push_back(stay);
    }
    return history;
  }

  bool match(const ContainerCall& removal) {
    auto& [insertions, stay] = elements_[removal.value];
    if (insertions == 1 && !stay.was_returned() && stay.in.called <= removal.period.returned) {
      stay.out = removal.period;
      return true;
    }
    checked_.findings.add([&] { return unmatched(removal, elements_[removal.value]); });
    return false;
  }

  Witness unmatched(const ContainerCall& removal, const Element& element) const {
    const checkers::Operation& out = input_.sweep.at(removal.period.position);
    const Text value = *calls_.values[removal.value];
    if (element.insertions == 0) {
      return prove(Anomaly::kElementFromNowhere, {{&out, describe_in_container(out)}},
                   calls_.offered[removal.value] ? "No insertion of " + value + " into this key can have taken effect."
                                                 : "Nobody put " + value + " in.");
    }
    if (!element.stay.was_returned())
      return seen_too_early(Anomaly::kElementFromFuture, out, value, input_.sweep.at(element.stay.in.position));
    const checkers::Operation& first = input_.sweep.at(element.stay.out.position);
    return prove(Anomaly::kDuplicateElement,
                 {{&first, describe_in_container(first)}, {&out, describe_in_container(out)}},
                 Text("{} was put in once, yet it came out twice.", value));
  }

  void add_to_search(std::string_view key, const std::vector<ContainerCall>& calls) {
    std::map<std::tuple<Verb, uint32_t, bool>, int32_t> numbers;
    for (const ContainerCall& call : calls) {
      const auto [called, returned, position] = call.period;
      const auto [number, fresh] = numbers.try_emplace({call.verb, call.value, returned == kOpen},
                                                       static_cast<int32_t>(searched_.operations.size()));
      if (fresh) searched_.operations.push_back(ContainerModel::operation(key, call));
      searched_.items.push_back(
          {.called = called, .returned = returned, .position = position, .needs = number->second});
    }
  }

  const CheckerInput& input_;
  const ContainerCalls& calls_;
  const Container container_;
  const uint32_t nothing_;
  Budget budget_;
  std::vector<Element> elements_;  // of each value, for the current key
  CheckedKeys checked_;
  StepHistory searched_;
};

// The only value that came out although nobody put it in, if a recorder may mean by it that nothing came out. That is
// not likely for one more number beside positive numbers.
std::optional<uint32_t> possible_word_for_empty(const ContainerCalls& calls) {
  if (std::ranges::count(calls.offered, false) != 1) return std::nullopt;
  const auto number = static_cast<uint32_t>(std::ranges::find(calls.offered, false) - calls.offered.begin());
  const int64_t integer = calls.values[number]->integer();
  if (integer > 0 && integer < std::numeric_limits<int32_t>::max()) return std::nullopt;
  return number;
}

// Makes a violation unknown, because the history has none under another plausible reading.
Result under_two_readings(Result result, const std::string& readings, std::string advice) {
  result.withdraw(Unknown::kUnclearMeaning, std::move(advice));
  result.summary += "; but " + readings;
  return result;
}

Result check_as(Container container, const CheckerInput& input, const ContainerCalls& calls) {
  Result result = ContainerCheck(input, calls, container).check();
  const std::optional<uint32_t> nothing = possible_word_for_empty(calls);
  if (result.verdict != Verdict::kInvalid || !nothing || !input.history.test.workload.empty()) return result;
  if (Result other = ContainerCheck(input, calls, container, *nothing).check(); other.verdict == Verdict::kInvalid)
    return other;
  const std::string word = excerpt(to_json(*calls.values[*nothing]));
  return under_two_readings(std::move(result),
                            fmt::format("there is no violation if {} means \"empty\" and is not an element", word),
                            fmt::format("if {0} means empty, pass --absent={0}, or record it as null", word));
}

}  // namespace

Result check_container(const CheckerInput& input, std::optional<Nanos> end) {
  const ContainerCalls calls(input, end);
  if (!calls.refused.empty()) {
    Result result = result_of("linearizable", input.promises.linearizable.text);
    return result.refuse(
        {Unknown::kOtherData, fmt::format("{}; to use your own model, pass --model ./PROGRAM", calls.refused)});
  }
  const bool stack = input.data_type.name == "stack";
  Result result = check_as(stack ? Container::kStack : Container::kQueue, input, calls);
  // Many queues also call their operations push and pop.
  const bool is_guess = input.options.model.empty() && input.history.test.workload.empty();
  if (stack && is_guess && result.verdict == Verdict::kInvalid &&
      check_as(Container::kQueue, input, calls).verdict != Verdict::kInvalid) {
    return under_two_readings(std::move(result), "there is no violation if this is a FIFO queue and not a stack",
                              "choose the data type with --model stack or --model queue");
  }
  return result;
}

}  // namespace checkers::linear
