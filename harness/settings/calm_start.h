// The calm start of a run. In some stores a removal may rightly miss a write that has not settled, and during faults
// nothing settles. So the run begins with a few writes, lets them settle, and removes them before the first fault
// (docs/reference/checkers.md, Removals). These are ordinary lines of its schedule, so a replay needs no calm start.
#pragma once

#include "harness/settings/settings.h"

namespace harness {

// All times are 0 if the run has no calm start.
struct CalmStart {
  Millis settle_time{0};  // from the last of the first writes to the removals
  Millis length{0};       // by which the main phase is longer than --time-limit; the usual load begins then
  Millis fault_delay{0};  // by which all faults come later than the nemeses have drawn them
};
CalmStart calm_start_of(const RunSettings& settings);

inline Millis main_phase_length(const RunSettings& settings) {
  return settings.time_limit + calm_start_of(settings).length;
}

// The faults that the nemeses have drawn, at the times at which the run injects them.
nemesis::Schedule delayed_by(const CalmStart& calm, nemesis::Schedule drawn);

}  // namespace harness
