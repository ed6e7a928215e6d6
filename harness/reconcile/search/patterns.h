// The table of what a history may contain besides plain updates and merges. A new pattern is one row in patterns.cc.
#pragma once

#include <span>

#include "harness/reconcile/replay/outcome.h"
#include "harness/reconcile/search/script.h"

namespace harness::reconcile {

struct Pattern {
  enum class Place {
    kRates,    // it changes the rates of all random steps
    kOpening,  // it comes before them
    kRuns,     // it comes in up to three places among them
    kClosing,
  };
  // The percentages of the histories that have it: of the first kPlainHistories, the other small ones, and the large.
  struct Shares {
    int plain, small, large;
  };

  const char* name;  // in reports
  Place place;
  Shares shares;
  bool (*is_possible)(const Script&);
  void (*add)(Script&);
  // Whether the steps that were really taken have it. A type may lack what the pattern asks for, or refuse it.
  bool (*has_run)(const Outcome&);
  bool needs_removals = false;  // so a search does not miss it if the type has none
};

std::span<const Pattern> patterns();  // those of one place are added in this order
// Adds to `all` those patterns of one history that have run.
void count_patterns(const PatternUse& drawn, const Outcome& outcome, PatternUse& all);

// A search has only about a dozen large histories, so they go through all sizes in turn. The sizes lie a little beyond
// powers of two.
inline int size_of_large(int index) { return 72 << (index % 4); }

}  // namespace harness::reconcile
