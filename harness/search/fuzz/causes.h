// Tells apart the bugs of a database that show the same anomaly. It replays a failing run without some of its faults,
// and names each finding after those that it needs (docs/guides/nightly.md).
#pragma once

#include <vector>

#include "harness/search/fuzz/play.h"

namespace harness {

struct NamedFinding {
  FailureClass failure;
  RunSettings run;  // it shows the failure, and has only the kinds of faults that this needs
};

// One finding for each bug that `played`, the run of `settings`, shows. This takes up to a dozen replays. Crashes and
// assertions take none, because their signatures tell them apart; they stay in their order, and crashes come first.
std::vector<NamedFinding> findings_of(const RunSettings& settings, const System& system, const Played& played);

}  // namespace harness
