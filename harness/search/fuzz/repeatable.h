// A node's core is a function of its inputs. A program of somebody else's may look at a clock, at random numbers or at
// the order of its threads: then the same run is another one the next time, and what is found in it cannot be replayed.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/maelstrom/said.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"

namespace harness {

// Plays a run once more, for `most` of real time at most. `said`: what its programs wrote the first time. In words the
// first message that is another one now; empty: none was. `listen`: for so long after it, a message that a program
// writes by a timer of its own is a difference, too (maelstrom/own_timers.h).
std::string first_difference(const RunSettings& settings, const System& system,
                             const std::vector<maelstrom::Said>& said, std::chrono::milliseconds most,
                             std::chrono::milliseconds listen = {});

// What its author can do about it.
inline constexpr const char* kHowToRepeat =
    "A program does the same again if it uses no clock, no random numbers and no threads of its own. To wait, it asks "
    "the service clock to sleep; for random numbers, the variable SEED holds a seed";

// The same of two messages; null: nothing more was written.
std::string difference_between(const maelstrom::Said* first, const maelstrom::Said* again);

}  // namespace harness
