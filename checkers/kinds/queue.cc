// Queues: every element comes out once. Those of imported histories may also keep an order, or be stacks.
#include <fmt/format.h>

#include <set>

#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct Enqueuing : Semantics {
  Access access(const Operation&) const override { return Access::kOffer; }
  // What became of the elements around a lost one.
  Words remark(Anomaly anomaly, const Others& cited, const Others& all) const override {
    if (anomaly != Anomaly::kLostElement) return "";
    const Operation& lost = *cited.front();
    std::set<std::string> returned;
    int64_t in_doubt = 0;
    for (const Operation* each : all) {
      if (each->is(Op::kEnqueue) || each->failed()) continue;
      in_doubt += !each->ok();
      returned.insert(plain_text(each->result()));
      for (const Value& element : each->result().list()) returned.insert(plain_text(element));
    }
    const Operation *before = nullptr, *after = nullptr;
    for (const Operation* each : all) {
      if (!each->is(Op::kEnqueue) || !each->ok()) continue;
      if (each->invoked < lost.invoked) before = each;
      if (each->invoked > lost.invoked && after == nullptr) after = each;
    }
    std::vector<std::string> sentences;
    for (const Operation* each : {before, after}) {
      if (each == nullptr) continue;
      sentences.push_back(
          fmt::format("The element enqueued just {} it, {}, {}.", each == before ? "before" : "after", name_of(*each),
                      returned.contains(plain_text(each->argument())) ? "was dequeued" : "was never dequeued either"));
    }
    if (in_doubt == 0)
      sentences.emplace_back("No dequeue timed out, so no client can have taken the element without knowing.");
    return join(sentences, " ");
  }
};

void define_queue_promises(const TestInfo&, const PromiseLimits& limits, Promises& promises) {
  promises.elements_once = {
      "queue", Promise::Status::kPromised,
      "an element is dequeued only after it was enqueued, and no more often than it was enqueued" + limits.of_writes};
  promises.elements_kept = {
      "total-queue", Promise::Status::kPromised,
      "draining the queue returns every acknowledged element, and nothing that was never enqueued" + limits.of_writes};
}

std::string unlike_queue(const Samples& samples) {
  const Value &put = samples.asked("enqueue"), &drained = samples.answered("drain");
  for (const Value& out : {samples.answered("dequeue"), drained.list().empty() ? drained : drained.list().front()}) {
    if (!put.is_null() && !out.is_null() && !(out == Value(List{})) && !is_like(put, out)) {
      return fmt::format(
          "dequeues return a different type of value ({}) than was enqueued ({}); pass --checker queue to check them "
          "anyway",
          in_words(out), in_words(put));
    }
  }
  return "";
}

std::optional<Recognition> recognise_queue(const Samples& samples) {
  if (samples.has_only({"enqueue", "dequeue", "drain"}))
    return Recognition{Recognition::kNames, "queue", unlike_queue(samples)};
  if (samples.has("push") && samples.has_only({"push", "pop", "peek"}))
    return Recognition{Recognition::kNames, "stack"};
  return std::nullopt;
}

}  // namespace

KindRules queue() {
  return {.name = "queue",
          .describe = describe_as<Enqueuing, Op::kEnqueue>,
          .checkers = {"queue", "total-queue"},
          .promises =
              [](const TestInfo&, const Promises& promises, const PromiseLimits&) {
                return std::vector{promises.elements_once, promises.elements_kept};
              },
          .define_promises = define_queue_promises,
          .recognise = recognise_queue,
          .imported = {{.name = "queue", .checkers = {"queue", "total-queue"}, .holds = Holds::kWithoutFaults},
                       {"fifo-queue", {"linearizable"}},
                       {"stack", {"linearizable"}}},
          .readers = {"queue", "total-queue"},
          .shapes = {{" enqueue ", kSomething, kUnread}, {" dequeue drain "}}};
}

}  // namespace checkers::kinds
