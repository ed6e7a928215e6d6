// Remembers the steps of a StepModel, with numbers for states and operations.
//
// If a step has several results, their set is a state of its own. So the search sees a deterministic model.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/linear/model.h"
#include "checkers/step_model.h"

namespace checkers::linear {

// Once the model has failed, every new step is refused.
class StepTable {
 public:
  using Question = std::pair<int32_t, int32_t>;  // a state and an operation

  // The first state is number 0. It is `initial`, or else the model's own.
  StepTable(StepModel& model, List operations, const std::optional<checkers::Value>& initial);

  // Asks in one batch for those steps that are not known yet.
  void ask(const std::vector<Question>& questions);
  int32_t next(int32_t state, int32_t operation);  // or kRefused

  // Asks again for a sample of the steps, and for some of `operation`. The model fails if it answers otherwise.
  void ask_again(int32_t operation = kAny);

  // What the model says of the operation's effect. Every step is held to it.
  Nature declared(int32_t operation) const { return facts_[static_cast<size_t>(operation)].declared; }
  bool was_refused(int32_t operation) const { return facts_[static_cast<size_t>(operation)].refused; }
  bool has_sets() const { return !sets_.empty(); }
  // True if sending the state to the model costs more than waiting for an answer.
  bool is_large(int32_t state) const { return states_[static_cast<size_t>(state)].large; }
  List values_of(int32_t state) const;
  size_t asked() const { return asked_.size(); }
  size_t bytes() const { return bytes_ + 64 * known_.size(); }

 private:
  struct State {
    checkers::Value value;         // null for a set
    std::vector<int32_t> members;  // the state itself, unless it is a set
    bool large = false;
  };
  struct Facts {
    Nature declared = Nature::kOther;
    bool refused = false;
    int32_t written = kAny;  // the first result of a declared write
  };

  static uint64_t code_of(Question question) {
    return uint64_t{static_cast<uint32_t>(question.first)} << 32 | static_cast<uint32_t>(question.second);
  }
  const std::vector<int32_t>& members_of(int32_t state) const { return states_[static_cast<size_t>(state)].members; }
  int32_t number_of(const checkers::Value& state);
  int32_t set_of(std::vector<int32_t> members);
  List arguments_of(Question question) const;
  std::string as_call(Question question) const;
  std::vector<int32_t> answers_to(const std::vector<Question>& questions);
  void ask_for_effects();
  void learn(Question question, int32_t answer);

  StepModel& model_;
  const List operations_;
  std::vector<Facts> facts_;  // of each operation
  std::vector<State> states_;
  std::unordered_map<std::string, int32_t> numbers_;
  std::map<std::vector<int32_t>, int32_t> sets_;
  std::unordered_map<uint64_t, int32_t> known_;
  std::vector<Question> asked_;
  size_t bytes_ = 0;
};

// The arguments for calling a function of one argument with each of `values`.
List each_alone(const List& values);

}  // namespace checkers::linear
