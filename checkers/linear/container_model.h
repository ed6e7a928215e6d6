// A queue or a stack as a model for the search. It is needed if a value is put in twice, or if somebody peeks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/linear/containers.h"
#include "checkers/step_model.h"

namespace checkers::linear {

struct ContainerCall {
  enum class Verb : uint8_t { kInsert, kRemove, kPeek } verb = Verb::kInsert;
  uint32_t value = kNoNumber;  // what was put in or returned; kNoNumber if the container was empty, or no answer came
  Period period;
};

// States are numbers, and equal contents have the same number. A state takes constant memory, however long it is.
class ContainerModel : public StepModel {
 public:
  // ContainerCall::value points into `values`.
  ContainerModel(Container container, const std::vector<const checkers::Value*>& values)
      : container_(container), values_(values) {}

  // The form in which call() takes an operation.
  static checkers::Value operation(std::string_view key, const ContainerCall& call);
  checkers::Value state_with(const std::vector<uint32_t>& elements);

  std::optional<List> call(std::string_view function, const List& arguments) override;

 private:
  // The elements are the last `size` - 1 of the state `before`, and then `newest`.
  struct Content {
    uint32_t before = 0, newest = kNoNumber, size = 0;
    uint32_t next_out = kNoNumber;
    uint64_t hash = 0;
  };

  List step(uint32_t state, const checkers::Value& operation);
  uint32_t inserted(uint32_t state, uint32_t value);
  uint32_t removed(uint32_t state);
  uint32_t number_of(const Content& content);
  bool same_elements(const Content* a, const Content* b) const;
  std::string describe_state(uint32_t state) const;

  const Container container_;
  const std::vector<const checkers::Value*>& values_;
  std::vector<Content> contents_ = {Content()};
  std::unordered_multimap<uint64_t, uint32_t> by_hash_;
};

}  // namespace checkers::linear
