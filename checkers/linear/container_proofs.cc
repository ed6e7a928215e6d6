#include "checkers/linear/container_proofs.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/explain.h"

namespace checkers::linear {
namespace {

class ContainerProof {
 public:
  ContainerProof(const Conflict& conflict, Container container, const std::vector<const checkers::Value*>& values,
                 const CheckerInput& input)
      : conflict_(conflict),
        shown_(std::span(conflict.stays).first(std::min(conflict.stays.size(), kMaxElements))),
        container_(container),
        values_(values),
        input_(input) {
    for (const Stay& stay : shown_) cast_.insert({stay.in.position, stay.out.position});
    if (conflict.empty) cast_.insert(conflict.empty->position);
    cast_.erase(kNoNumber);
  }

  Witness witness(const std::vector<int64_t>& unanswered) const {
    std::vector<const checkers::Operation*> operations;
    std::vector<std::string> names;
    int64_t end = 0;
    for (const uint32_t position : cast_) {
      operations.push_back(&input_.sweep.at(position));
      names.push_back(fmt::format("{} = {}", letter(position), describe_in_container(*operations.back())));
      if (operations.back()->returned != kNever) end = std::max(end, operations.back()->returned);
    }
    const bool queue = container_ == Container::kQueue;
    std::string text = fmt::format("Let {}. {}", join(names),
                                   conflict_.empty ? not_empty()
                                   : queue         ? overtaken()
                                                   : no_lowest());
    if (!unanswered.empty() && unanswered.front() <= end && !std::ranges::all_of(shown_, &Stay::was_returned))
      text += " The unanswered removals are too few, or began too late, to have removed all the elements in between.";
    return make_witness(conflict_.empty ? "falsely empty"
                        : queue         ? "not first in, first out"
                                        : "not last in, first out",
                        operations, std::move(text));
  }

 private:
  static constexpr size_t kMaxElements = 6;

  std::string letter(uint32_t position) const {
    return {static_cast<char>('A' + std::distance(cast_.begin(), cast_.find(position)))};
  }
  std::string value(const Stay& stay) const { return excerpt(to_json(*values_[stay.value])); }
  const char* noun() const { return container_ == Container::kQueue ? "queue" : "stack"; }

  // One sentence for each element, on when it was surely inside.
  std::string presence() const {
    std::string text;
    for (const Stay& stay : shown_) {
      text += fmt::format(
          "{} was in the {} from {}{}. ", value(stay), noun(),
          stay.in.position == kNoNumber ? "the beginning" : "the end of " + letter(stay.in.position),
          stay.was_returned() ? " to the start of " + letter(stay.out.position) : " on, and no response returned it");
    }
    if (const size_t more = conflict_.stays.size() - shown_.size(); more > 0)
      text += fmt::format("The proof needs {} more, not shown here. ", count(static_cast<int64_t>(more), "element"));
    return text;
  }

  std::string not_empty() const {
    return fmt::format("{}So the {} held something at every moment of {}, which found it empty.", presence(), noun(),
                       letter(conflict_.empty->position));
  }

  std::string overtaken() const {
    const Stay &first = shown_[0], &second = shown_[1];
    const std::string why =
        first.in.position == kNoNumber
            ? "it was there from the beginning"
            : fmt::format("{} ended before {} began", letter(first.in.position), letter(second.in.position));
    const std::string yet =
        first.was_returned()
            ? fmt::format("{} ended before {} began", letter(second.out.position), letter(first.out.position))
            : fmt::format("{} took {}, and no response returned {}", letter(second.out.position), value(second),
                          value(first));
    return fmt::format("{0} was ahead of {1} in the queue, because {2}. So {0} had to come out first. Yet {3}.",
                       value(first), value(second), why, yet);
  }

  std::string no_lowest() const {
    std::vector<std::string> reasons;
    for (const Stay& stay : shown_) {
      std::vector<Stay> others = filling(conflict_.stays, stay.in);
      const bool at_push = !others.empty();
      if (!at_push) others = filling(conflict_.stays, stay.out);
      std::vector<std::string> names;
      for (size_t i = 0; i < std::min(others.size(), kMaxElements); ++i) names.push_back(value(others[i]));
      if (others.size() > kMaxElements) names.emplace_back("another");
      const uint32_t position = at_push ? stay.in.position : stay.out.position;
      reasons.push_back(fmt::format("{} was there {} the {} of {}", join(names, " or "),
                                    position == kNoNumber ? "before" : fmt::format("throughout {},", letter(position)),
                                    at_push ? "push" : "pop", value(stay)));
    }
    return fmt::format(
        "{}The one that was pushed first must have been pushed and popped while none of the others was on the stack. "
        "Yet {}.",
        presence(), join(reasons, "; and "));
  }

  const Conflict& conflict_;
  const std::span<const Stay> shown_;
  const Container container_;
  const std::vector<const checkers::Value*>& values_;
  const CheckerInput& input_;
  std::set<uint32_t> cast_;  // the positions of the operations A, B, C …
};

}  // namespace

std::string describe_in_container(const checkers::Operation& operation) {
  if (!operation.ok() || operation.result().is_null() || operation.result() == operation.argument())
    return operation.ok() ? describe(operation) : describe_with_end(operation);
  return fmt::format("{}, which returned {}", describe(operation), excerpt(to_json(operation.result())));
}

Witness prove(const Conflict& conflict, Container container, const std::vector<int64_t>& unanswered,
              const std::vector<const checkers::Value*>& values, const CheckerInput& input) {
  return ContainerProof(conflict, container, values, input).witness(unanswered);
}

}  // namespace checkers::linear
