// Replays random histories until one fails, and shrinks the failing history.
#pragma once

#include <chrono>
#include <functional>

#include "harness/reconcile/replay/outcome.h"
#include "harness/reconcile/search/generator.h"

namespace harness::reconcile {

struct SearchLimits {
  std::chrono::milliseconds shrinking = std::chrono::seconds(10);
  // Called after each history; true ends the search. The history that just ran is then ignored, because its last
  // request may have been cancelled.
  std::function<bool()> stop = [] { return false; };
  std::function<void(int histories, bool shrinking)> progress = [](int, bool) {};
};

struct Findings {
  int histories = 0;  // how many histories were tried
  Coverage coverage;
  Outcome smallest;  // the smallest failing history; holds no failure if the search found none
  size_t steps_before_shrinking = 0;
  bool shrinking_unfinished = false;
  bool passes_locally = false;  // true if the smallest failing history passes with Rules::local set
};

Findings search(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const SearchLimits& limits = {});

}  // namespace harness::reconcile
