// The checkers `queue` and `total-queue`. Neither demands that elements come out in order. `queue` demands that an
// element comes out only after it was put in, and no more often than it was put in. `total-queue` demands that every
// acknowledged element comes out.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <set>

#include "checkers/collections/checks.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/value_ids.h"
#include "checkers/input.h"

namespace checkers {
namespace {

struct Element {
  const Value* value = nullptr;
  std::vector<const Operation*> in;  // enqueues that may have taken effect, in order of invocation
  // The dequeues and drains that returned the element. An operation that returned the element several times is listed
  // as many times.
  std::vector<const Operation*> out;
  const Operation* failed = nullptr;  // the element's first enqueue that did not take effect
  int64_t acknowledged = 0;
};

class Queues {
 public:
  Queues(const CheckerInput& input, std::string name, const Promise& promise, bool total)
      : input_(input), total_(total), result_(result_of(std::move(name), promise.text)) {}

  Result check() {
    ProgressMeter progress(input_.options, result_.checker, input_.operations.all().size());
    for (const KeyOperations& key : input_.operations.by_key()) {
      if (!progress.advance(key.operations.size())) break;
      check(key);
    }
    summarize();
    return std::move(result_);
  }

 private:
  void check(const KeyOperations& key);
  void judge(Element& element);
  void judge_drain(const Operation& drain);
  void report_early(const Element& element, size_t k, size_t before);
  void judge_lost(const std::vector<const Element*>& lost, int64_t open, bool emptied);
  void summarize();
  // True if lost disks may have undone the operation.
  bool may_be_undone(const Operation& operation) const { return input_.lost_disks.excuse(operation, Nanos::max()); }

  const CheckerInput& input_;
  const bool total_;
  int64_t emptied_ = 0;  // the number of queues that were emptied
  Result result_;
  Findings findings_;
  int64_t put_in_ = 0, acknowledged_ = 0, taken_ = 0, lost_ = 0, left_ = 0, excused_ = 0, unexpected_ = 0,
          duplicated_ = 0, recovered_ = 0, undone_ = 0, unreached_ = 0;
  List lost_values_, unexpected_values_, duplicated_values_, recovered_values_;
};

void add_some(List& list, const Value& value) {
  if (list.size() < kListed) list.push_back(value);
}

std::set<std::string> nodes_found_empty(const KeyOperations& key) {
  std::set<std::string> nodes;
  for (const Operation* each : key.operations) {
    if (each->ok() && each->final() && each->result().is_null()) nodes.insert(each->node());
  }
  return nodes;
}

void Queues::check(const KeyOperations& key) {
  ValueIds ids;
  std::vector<Element> elements;
  const auto element_of = [&](const Value& value) -> Element& {
    const size_t id = ids.id(value);
    if (id == elements.size()) elements.emplace_back().value = &value;
    return elements[id];
  };
  int64_t open = 0;  // the number of dequeues that may have taken an element without reporting it
  // If the user selected this checker by name for an imported history, assume that its test emptied the queue.
  const auto& only = input_.options.only;
  bool emptied =
      input_.history.test.workload.empty() && std::find(only.begin(), only.end(), result_.checker) != only.end();
  const Operation* last = nullptr;  // the last of the final dequeues, which empty the queue one by one
  for (const Operation* operation : key.operations) {
    if (operation->is(Op::kEnqueue)) {
      Element& element = element_of(operation->argument());
      put_in_ += !operation->failed();
      acknowledged_ += operation->ok();
      if (operation->ok()) ++(may_be_undone(*operation) ? undone_ : element.acknowledged);
      if (operation->failed()) {
        if (element.failed == nullptr) element.failed = operation;
      } else {
        element.in.push_back(operation);
      }
    } else if (operation->is(Op::kDequeue)) {
      // A dequeue of an empty queue returns null.
      if (!operation->result().is_null()) element_of(operation->result()).out.push_back(operation);
      open += !operation->ok() && !operation->failed();
      if (operation->ok() && operation->final() && (last == nullptr || last->returned < operation->returned))
        last = operation;
    } else if (operation->is(Op::kDrain)) {
      emptied = emptied || operation->ok();
      if (operation->ok()) {
        judge_drain(*operation);
        for (const Value& value : operation->result().list()) element_of(value).out.push_back(operation);
      } else if (!operation->failed()) {
        open = kNever;  // a drain of unknown outcome may have taken any number of elements
      }
    }
  }
  // A node may keep to itself what it was given, until it says at the end that the queue is empty.
  const bool by_node = last != nullptr && input_.history.test.guarantees && !input_.promises.strict;
  const std::set<std::string> empty_nodes = nodes_found_empty(key);
  std::vector<const Element*> lost;
  for (Element& element : elements) {
    judge(element);
    const auto out = static_cast<int64_t>(element.out.size());
    taken_ += out;
    if (element.acknowledged <= out) continue;
    if (by_node && !empty_nodes.contains(element.in.front()->node())) {
      ++unreached_;
    } else {
      lost.push_back(&element);
    }
  }
  judge_lost(lost, open, emptied || (last != nullptr && last->result().is_null()));
}

void Queues::judge_drain(const Operation& drain) {
  if (drain.result().is_list() || drain.result().is_null() || drain.result().is_string()) return;  // as :exhausted
  findings_.add([&] { return prove(Anomaly::kMalformedAnswer, {&drain}, "Its response is not a list of elements."); });
}

// Checks that the element never came out too early: when its k-th dequeue returns, at least k of its enqueues must have
// begun.
void Queues::judge(Element& element) {
  std::stable_sort(element.out.begin(), element.out.end(),
                   [](const Operation* a, const Operation* b) { return a->returned < b->returned; });
  const auto begun = [&](const Operation& out) {
    return static_cast<size_t>(std::partition_point(element.in.begin(), element.in.end(),
                                                    [&](const Operation* in) { return in->invoked < out.returned; }) -
                               element.in.begin());
  };
  size_t at_first = 0;
  if (const auto& initial = input_.options.initial)
    at_first = static_cast<size_t>(std::count(initial->list().begin(), initial->list().end(), *element.value));
  bool unexpected = false, duplicated = false;
  size_t undone = 0;  // the number of dequeues that a lost disk may have undone, putting the element back in the queue
  for (size_t k = 0; k < element.out.size(); ++k) {
    const Operation& out = *element.out[k];
    const size_t before = at_first + begun(out) + undone;
    undone += may_be_undone(out);
    if (k < before) continue;
    const bool none = before == 0;
    (none ? unexpected : duplicated) = true;
    if (none || !total_) report_early(element, k, before);
  }
  if (unexpected) {
    ++unexpected_;
    add_some(unexpected_values_, *element.value);
  }
  if (duplicated) {
    ++duplicated_;
    add_some(duplicated_values_, *element.value);
  }
  if (!element.out.empty() && !element.in.empty() && element.acknowledged == 0) {
    ++recovered_;
    add_some(recovered_values_, *element.value);
  }
}

// Reports that the element was dequeued more often than it was enqueued. When its dequeue with index `k` (from 0)
// returned, only `before` of its enqueues had begun.
void Queues::report_early(const Element& element, size_t k, size_t before) {
  findings_.add([&] {
    const Operation& out = *element.out[k];
    const Value& value = *element.value;
    if (before > 0) {
      std::vector<const Operation*> operations = {&out};
      for (size_t earlier = 0; earlier < std::min<size_t>(k, 2); ++earlier) operations.push_back(element.out[earlier]);
      if (!element.in.empty() && !began_after(*element.in.front(), out)) operations.push_back(element.in.front());
      return prove(Anomaly::kDuplicateElement, {&out},
                   Text("By the time {A} returned, the element {} had been dequeued {} times, but only {} of it could "
                        "have taken effect.",
                        value, before + 1, count(static_cast<int64_t>(before), "enqueue")),
                   {.also = operations});
    }
    if (const Operation* failed = element.failed; failed != nullptr && !began_after(*failed, out)) {
      return prove(Anomaly::kFailedElement, {failed, &out},
                   Text("{A} failed and must have no effect, yet {B} dequeued {}.", value));
    }
    if (!element.in.empty()) return seen_too_early(Anomaly::kElementFromFuture, out, value, *element.in.front());
    return prove(Anomaly::kElementFromNowhere, {&out}, Text("{A} dequeued {}, which was never enqueued.", value));
  });
}

// Reports acknowledged elements that never came out of an emptied queue. `open` is the number of dequeues of unknown
// outcome. Each such dequeue may have taken one element, so there is a violation only if more than `open` elements are
// missing.
void Queues::judge_lost(const std::vector<const Element*>& lost, int64_t open, bool emptied) {
  int64_t missing = 0;
  for (const Element* element : lost) {
    assert(element->acknowledged > std::ssize(element->out) && element->acknowledged <= std::ssize(element->in));
    missing += element->acknowledged - static_cast<int64_t>(element->out.size());
    add_some(lost_values_, *element->value);
  }
  emptied_ += emptied;
  (emptied ? lost_ : left_) += missing;
  excused_ += std::min(missing, open);
  if (!total_ || !emptied || missing <= open) return;
  for (const Element* element : lost) {
    findings_.add([&] {
      const Operation& in = **std::find_if(element->in.begin(), element->in.end(),
                                           [](const Operation* operation) { return operation->ok(); });
      Text text = element->acknowledged == 1
                      ? "No later dequeue or drain returned this element."
                      : Text("This element was enqueued {} times, and dequeued less often.", element->acknowledged);
      if (open > 0)
        text += Text("\nIn all, {} elements are missing, which is more than {} of unknown outcome can have taken.",
                     missing, count(open, "dequeue"));
      return prove(Anomaly::kLostElement, {&in}, text);
    });
  }
}

void Queues::summarize() {
  result_.evidence = {{"elements put in", put_in_}, {"acknowledged", acknowledged_}, {"taken out", taken_}};
  result_.details.set("lost", std::move(lost_values_));
  result_.details.set("unexpected", std::move(unexpected_values_));
  result_.details.set("duplicated", std::move(duplicated_values_));
  result_.details.set("recovered", std::move(recovered_values_));
  result_.conclude(total_ ? Evidence{"acknowledged elements that a dequeue or the final drain had to return",
                                     acknowledged_ - undone_ - excused_}
                          : Evidence{"elements taken out", taken_});
  result_.leave_out(Gap::kWipedWrites, undone_);
  result_.leave_out(Gap::kOpenDequeues, excused_);
  const bool imported = input_.history.test.workload.empty();
  if (imported && std::ranges::count(input_.options.only, "linearizable") == 0) {
    result_.leave_out(Gap::kOrderOfQueue, put_in_);
  } else if (!imported && input_.promises.guarantees.linearizable()) {
    result_.leave_out(Gap::kOrderOfDequeues, put_in_);
  }
  result_.leave_out(Gap::kUndrainedNodes, unreached_);
  if (total_ && unreached_ > 0)
    result_.doubt("look in the report for why the final dequeues failed: every node must answer them");
  if (total_ && emptied_ == 0 && !input_.operations.all().empty())
    result_.verdict = imported ? Verdict::kReported : Verdict::kUnknown;
  result_.summary = fmt::format("of {}, {} had never been enqueued and {} came out twice",
                                count(taken_, "dequeued element"), unexpected_, duplicated_);
  if (recovered_ > 0) result_.summary += fmt::format("; {} dequeued after an enqueue of unknown outcome", recovered_);
  if (!total_ && taken_ == 0) result_.summary += "; nothing can be checked without a dequeue that returns an element";
  if (total_) {
    if (emptied_ > 0)
      result_.summary += fmt::format("; of {}, {} never came out", count(put_in_, "enqueued element"), lost_);
    if (left_ > 0)
      result_.summary += fmt::format("; {} may still be in a queue that was not drained", count(left_, "element"));
    if (emptied_ == 0 && left_ == 0)
      result_.summary += "; losses were not checked, because no queue was drained at the end";
    if (excused_ > 0)
      result_.summary += fmt::format("; dequeues of unknown outcome can explain at most {} of them", excused_);
    if (acknowledged_ == 0) result_.summary += "; no enqueue was acknowledged, so none can be lost";
  }
  if (unexpected_ > 0 && !input_.options.initial && imported)
    result_.summary += "; if the queue was not empty at first, list its elements with --initial";
  findings_.move_into(result_);
}

}  // namespace

Result check_queue(const CheckerInput& input) {
  return Queues(input, "queue", input.promises.elements_once, false).check();
}
Result check_total_queue(const CheckerInput& input) {
  return Queues(input, "total-queue", input.promises.elements_kept, true).check();
}

}  // namespace checkers
