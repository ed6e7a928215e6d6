#include "checkers/linear/container_proofs.h"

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
    std::vector<Cited> cited;
    int64_t end = 0;
    for (const uint32_t position : cast_) {
      const checkers::Operation& operation = input_.sweep.at(position);
      cited.emplace_back(&operation, describe_in_container(operation));
      if (operation.returned != kNever) end = std::max(end, operation.returned);
    }
    Text more;
    if (!unanswered.empty() && unanswered.front() <= end && !std::ranges::all_of(shown_, &Stay::was_returned))
      more = "\nThe unanswered removals are too few, or began too late, to have removed all the elements in between.";
    if (conflict_.empty) return prove(Anomaly::kFalselyEmpty, cited, not_empty() + more);
    if (container_ == Container::kQueue) return prove(Anomaly::kNotFifo, cited, overtaken() + more);
    return prove(Anomaly::kNotLifo, cited, no_lowest() + more);
  }

 private:
  static constexpr size_t kMaxElements = 6;

  Text letter(uint32_t position) const { return checkers::letter(std::distance(cast_.begin(), cast_.find(position))); }
  Text value(const Stay& stay) const { return *values_[stay.value]; }
  const char* noun() const { return container_ == Container::kQueue ? "queue" : "stack"; }

  // One sentence for each element, on when it was surely inside.
  Text presence() const {
    Text text;
    for (const Stay& stay : shown_) {
      text += Text(
          "{} was in the {} from {}{}.\n", value(stay), noun(),
          stay.in.position == kNoNumber ? "the beginning" : "the end of " + letter(stay.in.position),
          stay.was_returned() ? " to the start of " + letter(stay.out.position) : " on, and no response returned it");
    }
    if (const size_t more = conflict_.stays.size() - shown_.size(); more > 0)
      text += Text("The proof needs {} more, not shown here.\n", count(static_cast<int64_t>(more), "element"));
    return text;
  }

  Text not_empty() const {
    return Text("{}So the {} held something at every moment of {}, which found it empty.", presence(), noun(),
                letter(conflict_.empty->position));
  }

  Text overtaken() const {
    const Stay &first = shown_[0], &second = shown_[1];
    const Text why = first.in.position == kNoNumber
                         ? "it was there from the beginning"
                         : Text("{} ended before {} began", letter(first.in.position), letter(second.in.position));
    const Text yet =
        first.was_returned()
            ? Text("{} ended before {} began", letter(second.out.position), letter(first.out.position))
            : Text("{} took {}, and no response returned {}", letter(second.out.position), value(second), value(first));
    return Text("{0} was ahead of {1} in the queue, because {2}.\nSo {0} had to come out first.\nYet {3}.",
                value(first), value(second), why, yet);
  }

  Text no_lowest() const {
    std::vector<Text> reasons;
    for (const Stay& stay : shown_) {
      std::vector<Stay> others = filling(conflict_.stays, stay.in);
      const bool at_push = !others.empty();
      if (!at_push) others = filling(conflict_.stays, stay.out);
      std::vector<Text> names;
      for (size_t i = 0; i < std::min(others.size(), kMaxElements); ++i) names.push_back(value(others[i]));
      if (others.size() > kMaxElements) names.emplace_back("another");
      const uint32_t position = at_push ? stay.in.position : stay.out.position;
      reasons.push_back(Text("{} was there {} the {} of {}", joined(names, " or "),
                             position == kNoNumber ? "before" : Text("throughout {},", letter(position)),
                             at_push ? "push" : "pop", value(stay)));
    }
    return Text(
        "{}The one that was pushed first must have been pushed and popped while none of the others was on the "
        "stack.\nYet {}.",
        presence(), joined(reasons, "; and "));
  }

  const Conflict& conflict_;
  const std::span<const Stay> shown_;
  const Container container_;
  const std::vector<const checkers::Value*>& values_;
  const CheckerInput& input_;
  std::set<uint32_t> cast_;  // the positions of the operations A, B, C …
};

}  // namespace

Text describe_in_container(const checkers::Operation& operation) {
  if (!operation.ok() || operation.result().is_null() || operation.result() == operation.argument())
    return operation.ok() ? mention(operation) : with_outcome(operation);
  return Text("{}, which returned {}", mention(operation), operation.result());
}

Witness prove_conflict(const Conflict& conflict, Container container, const std::vector<int64_t>& unanswered,
                       const std::vector<const checkers::Value*>& values, const CheckerInput& input) {
  return ContainerProof(conflict, container, values, input).witness(unanswered);
}

}  // namespace checkers::linear
