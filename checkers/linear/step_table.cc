#include "checkers/linear/step_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "checkers/formats/syntax/edn.h"

namespace checkers::linear {

List each_alone(const List& values) {
  List arguments;
  for (const checkers::Value& value : values) arguments.push_back(List(1, value));
  return arguments;
}

StepTable::StepTable(StepModel& model, List operations, const std::optional<checkers::Value>& initial)
    : model_(model), operations_(std::move(operations)), facts_(operations_.size()) {
  const std::optional<List> first = initial ? List(2, *initial) : model_.call("init", List(2, List()));
  if (!first) model_.fail("the model does not define the function init");
  if (first && first->front() != first->back())
    model_.fail("the model is not deterministic: init returned two different states");
  number_of(first ? first->front() : checkers::Value());
  ask_for_effects();
}

void StepTable::ask_for_effects() {
  const List effects = model_.call("effect", each_alone(operations_)).value_or(List());
  for (size_t i = 0; i < effects.size(); ++i) {
    const std::string& effect = effects[i].string();
    facts_[i].declared = effect == "read" ? Nature::kSee : effect == "write" ? Nature::kBlind : Nature::kOther;
    if (facts_[i].declared == Nature::kOther && !effects[i].is_null())
      model_.fail(fmt::format(R"(the model's effect returned {}: it must be "read", "write" or null)",
                              excerpt(to_json(effects[i]))));
  }
}

int32_t StepTable::number_of(const checkers::Value& state) {
  const auto [found, fresh] = numbers_.try_emplace(canonical_text(state), static_cast<int32_t>(states_.size()));
  if (fresh) {
    constexpr size_t kLargeText = 100;
    states_.push_back({state, {found->second}, found->first.size() > kLargeText});
    bytes_ += 8 * found->first.size() + 160;
  }
  return found->second;
}

int32_t StepTable::set_of(std::vector<int32_t> members) {
  std::sort(members.begin(), members.end());
  members.erase(std::unique(members.begin(), members.end()), members.end());
  if (members.size() < 2) return members.empty() ? kRefused : members.front();
  const auto [found, fresh] = sets_.try_emplace(members, static_cast<int32_t>(states_.size()));
  if (fresh) {
    bytes_ += 8 * members.size() + 160;
    states_.push_back({{}, std::move(members)});
  }
  return found->second;
}

List StepTable::values_of(int32_t state) const {
  List values;
  if (state == kRefused) return values;
  for (const int32_t member : members_of(state)) values.push_back(states_[static_cast<size_t>(member)].value);
  return values;
}

List StepTable::arguments_of(Question question) const {
  return {states_[static_cast<size_t>(question.first)].value, operations_[static_cast<size_t>(question.second)]};
}

std::string StepTable::as_call(Question question) const {
  const List arguments = arguments_of(question);
  return fmt::format("step({}, {})", excerpt(to_json(arguments[0])), excerpt(to_json(arguments[1])));
}

std::vector<int32_t> StepTable::answers_to(const std::vector<Question>& questions) {
  std::vector<int32_t> answers(questions.size(), kRefused);
  if (questions.empty() || !model_.failure().empty()) return answers;
  List arguments;
  for (const Question& question : questions) arguments.push_back(arguments_of(question));
  const std::optional<List> results = model_.call("step", arguments);
  if (!results) model_.fail("the model does not define the function step");
  for (size_t i = 0; results && i < answers.size(); ++i) {
    const checkers::Value& result = (*results)[i];
    if (!result.is_list()) {
      model_.fail(
          fmt::format("the model's {} returned {}: it must be a list of states, empty if the step is impossible",
                      as_call(questions[i]), excerpt(to_json(result))));
    }
    std::vector<int32_t> members;
    for (const checkers::Value& state : result.list()) members.push_back(number_of(state));
    answers[i] = set_of(std::move(members));
  }
  return answers;
}

void StepTable::learn(Question question, int32_t answer) {
  known_[code_of(question)] = answer;
  asked_.push_back(question);
  Facts& facts = facts_[static_cast<size_t>(question.second)];
  facts.refused |= answer == kRefused;
  if (facts.written == kAny) facts.written = answer;
  if (facts.declared == Nature::kSee && answer != kRefused && answer != question.first)
    model_.fail(fmt::format("the model's effect says \"read\", but {} changes the state", as_call(question)));
  if (facts.declared == Nature::kBlind && (answer == kRefused || answer != facts.written))
    model_.fail(fmt::format("the model's effect says \"write\", but {} depends on the state", as_call(question)));
}

void StepTable::ask(const std::vector<Question>& questions) {
  std::vector<Question> fresh;
  for (const auto& [state, operation] : questions) {
    for (const int32_t member : members_of(state)) {
      if (known_.try_emplace(code_of({member, operation}), kRefused).second) fresh.emplace_back(member, operation);
    }
  }
  const std::vector<int32_t> answers = answers_to(fresh);
  for (size_t i = 0; i < fresh.size(); ++i) learn(fresh[i], answers[i]);
}

int32_t StepTable::next(int32_t state, int32_t operation) {
  if (const auto found = known_.find(code_of({state, operation})); found != known_.end()) return found->second;
  ask({{state, operation}});
  std::vector<int32_t> all;
  for (const int32_t member : members_of(state)) {
    const int32_t after = known_[code_of({member, operation})];
    if (after != kRefused) all.insert(all.end(), members_of(after).begin(), members_of(after).end());
  }
  return known_[code_of({state, operation})] = set_of(std::move(all));
}

void StepTable::ask_again(int32_t operation) {
  constexpr size_t kLeast = 48, kShare = 32;
  const size_t wanted = kLeast + asked_.size() / kShare, stride = asked_.size() / wanted + 1;
  std::vector<Question> sample;
  for (size_t i = asked_.size(); i-- > 0 && sample.size() < 2 * wanted;) {
    if (operation == kAny ? i % stride == 0 : asked_[i].second == operation) sample.push_back(asked_[i]);
  }
  for (size_t i = 0; !sample.empty() && sample.size() < kLeast; ++i) sample.push_back(sample[i]);  // against luck
  const std::vector<int32_t> answers = answers_to(sample);
  for (size_t i = 0; i < sample.size(); ++i) {
    const int32_t before = known_[code_of(sample[i])];
    if (answers[i] == before) continue;
    return model_.fail(fmt::format("the model is not deterministic: {} returned {} at first, and {} later",
                                   as_call(sample[i]), excerpt(to_json(values_of(before))),
                                   excerpt(to_json(values_of(answers[i])))));
  }
}

}  // namespace checkers::linear
