// The steps of shrinking that make settings and lines plainer.
#pragma once

#include "harness/search/shrink/trial.h"

namespace harness::shrinking {

// Keeps only the limits that the failure is about. A correct store may miss the others on a part of the schedule.
void drop_performance_limits(Trial& trial);
// Removes the tour if the failure does not need it, or else all its nodes but one.
void shorten_tour(Trial& trial);
void simplify_settings(Trial& trial);
void simplify_lines(Trial& trial);
// In place of simplify_settings() if runs are slow: tries its likeliest steps together.
void simplify_at_once(Trial& trial);
// Leaves few stalls of threads. Call it before lines are removed: among many stalls, each operation delays the next, so
// that removing one changes which moments are chosen.
void thin_out_stalls(Trial& trial);
// The same, and where many stalls have to stay, it shortens their fault.
void narrow_stalls(Trial& trial);

}  // namespace harness::shrinking
