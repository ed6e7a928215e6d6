#include "checkers/counter/counter_blame.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "checkers/explain.h"

namespace checkers {
namespace {

constexpr size_t kMostNamed = 3;

// One possible cause of a counter's wrong value, and the operations that may be responsible. If the deltas of some of
// those operations match the error exactly, only the matching operations are kept.
struct CounterMistake {
  Anomaly anomaly;
  Text words;
  std::vector<const Operation*> suspects = {};
  bool exact = false;

  void add(const Operation& operation, int64_t off) {
    const bool explains = std::abs(operation.argument().integer()) == std::abs(off);
    if (exact && !explains) return;
    if (explains && !exact) suspects.clear();
    exact = explains;
    suspects.push_back(&operation);
  }

  // True if one suspect alone, or all of them together, match the error. Some subset of many fits nearly any error.
  bool fits(int64_t off) const {
    double all = 0;
    for (const Operation* each : suspects) all += static_cast<double>(each->argument().integer());
    return exact || all == static_cast<double>(off);
  }
};

Text named(const std::vector<const Operation*>& suspects) {
  std::vector<Text> names;
  for (size_t i = 0; i < suspects.size() && i < kMostNamed; ++i) names.push_back(mention_update(*suspects[i]));
  if (suspects.size() > kMostNamed) names.push_back(Text("and {} more", suspects.size() - kMostNamed));
  return joined(names);
}

}  // namespace

bool moves_counter(const Operation& add, bool up) {
  return up ? add.argument().integer() > 0 : add.argument().integer() < 0;
}

Text mention_update(const Operation& add) {
  return Text("{} ({})", fmt::format("{:+d}", add.argument().integer()), moment(add.invoked));
}

CounterBlame blame(const CounterHistory& counter, const CounterFault& fault) {
  const bool above = fault.off > 0;
  const UpdateAnomalies &more = above ? kOfIncrements : kOfDecrements, &less = above ? kOfDecrements : kOfIncrements;
  const auto same_way = [above](const Operation& add) { return moves_counter(add, above); };
  CounterMistake repeated{more.repeated, fault.may_repeat
                                             ? Text("the store applied some {} twice", more.update)
                                             : Text("a retried {} was counted more than once", more.update)};
  CounterMistake failed{more.failed, "an operation that was reported as failed took effect"};
  CounterMistake lost{less.lost, Text("an acknowledged {} was lost", less.update)};
  for (const Operation* add : counter.adds()) {
    if (fault.surplus && same_way(*add) && (fault.may_repeat || add->attempts() > 1) && add->invoked < fault.ended)
      repeated.add(*add, fault.off);
    if (fault.shortage && moves_counter(*add, !above) && add->ok() && add->returned < fault.began)
      lost.add(*add, fault.off);
  }
  for (const Operation* add : counter.failed()) {
    if (fault.surplus && same_way(*add) && add->invoked < fault.ended) failed.add(*add, fault.off);
  }
  CounterBlame blame;
  for (const CounterMistake* cause : {&repeated, &failed, &lost}) {
    if (cause->suspects.empty()) continue;
    const bool first = blame.words.empty();
    blame.anomaly = first ? cause->anomaly : more.surplus;
    blame.words += (first ? "\nPossible cause: " : ".\nAnother possible cause: ") + cause->words;
    // Name no suspects if there are too many adds that may have been lost.
    if (cause == &lost && lost.suspects.size() > kMostNamed) continue;
    if (cause != &lost) blame.words += "; candidates: " + named(cause->suspects);
    for (const Operation* suspect : cause->suspects) {
      if (blame.suspects.size() < kMostNamed) blame.suspects.push_back(suspect);
    }
  }
  const bool any = std::any_of(counter.adds().begin(), counter.adds().end(),
                               [&](const Operation* add) { return same_way(*add) && add->invoked < fault.ended; });
  if (blame.words.empty()) return {any ? more.repeated : Anomaly::kValueFromNowhere, {}, ""};
  // A store can also repeat an operation by itself, which no client sees.
  if (any && blame.anomaly == failed.anomaly && !failed.fits(fault.off))
    return {more.surplus, blame.suspects,
            "\nThe store may have applied an update twice, or one that it reported as failed."};
  blame.words = blame.anomaly == lost.anomaly ? "" : blame.words + ".";
  return blame;
}

}  // namespace checkers
