// Tells apart the bugs that one run shows, so that a known one does not hide another
// (docs/reference/searches.md).
#pragma once

#include <vector>

#include "harness/search/fuzz/known.h"
#include "harness/search/fuzz/replays.h"

namespace harness {

struct NamedFinding {
  FailureClass failure;
  RunSettings run;  // it shows the failure; unless the name was expected, it has only the faults that this needs
};

// What naming knows of the failures of other seeds.
struct EarlierFindings {
  KnownFindings known;
  std::vector<FailureClass> found = {};  // new findings of this search
};

// Names the failures of the original run of `replays`. Crashes and assertions take no replay; they stay in their order,
// and come first. As long as all findings are known, it goes on with what is left of the run without their faults. If
// that replay ends with an error, the failure stays unnamed.
std::vector<NamedFinding> findings_of(Replays& replays, const EarlierFindings& earlier = {});

// Whether the run has all effects that the name needs. This takes no replay, and does not show that they did any harm.
bool has_effects_of(const FailureClass& name, const RunSettings& settings, const Played& played);

// The name of a failure that `run` shows, for a store whose symptoms are kOther. It is unchanged after ctrl-C.
FailureClass with_needs(const FailureClass& failure, const RunSettings& run, const System& system);

// Runs `run`, which has the finding `name`, and leaves out the faults that this does not need. The checker and the
// anomaly of the result are those of the remaining run.
NamedFinding with_needed_faults(const RunSettings& run, const FailureClass& name, const System& system);

}  // namespace harness
