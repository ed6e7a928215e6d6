// Runs the schedule of an old finding against a new build. Any change to a program moves its timing, so one valid
// replay does not show that the bug is gone.
#pragma once

#include <string>

#include "harness/search/fuzz/known.h"

namespace harness {

struct Rechecked {
  enum class Outcome {
    kStillFails,
    kFailsOtherwise,
    kKnown,  // it still fails, and the user knows
    kPasses,
    kNotReached,  // in no try did its faults take effect
    kUnknown,
  } outcome = Outcome::kUnknown;
  int tries = 0;            // until the failure; without one, those that could have shown it
  std::string detail = {};  // the failure, or why there is no verdict
};

struct OldFinding {
  RunSettings settings;                // with a schedule
  std::vector<FailureClass> failures;  // its own is first; empty if they were not recorded
};

// The first try is the schedule itself, and the others have nearby seeds, times and crash points. A failing run is kept
// in `directory`.
Rechecked recheck(const OldFinding& old, const System& system, int tries, const KnownFindings& known,
                  const std::filesystem::path& directory);

}  // namespace harness
