// Faults that change together, in rounds. Each round has another bare majority, and no time lies between two rounds. So
// the one node that two majorities share must carry all that was decided, and nothing repairs its mistakes.
#pragma once

#include "nemesis/nemesis.h"

namespace nemesis {

// A partition lasts a round. As a round ends, messages delivers a few that it has held back, and kill restarts a node.
// bad-network doubles messages throughout. Other nemeses draw nothing. Settings::interval is the time of an election.
Schedule draw_in_rounds(const Settings& settings);

}  // namespace nemesis
