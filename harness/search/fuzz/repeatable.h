// Checks that a run of programs repeats. A program may read what the simulation does not control, such as a file that
// changes. Then the next run differs, and a failure cannot be replayed or shrunk.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/maelstrom/said.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"

namespace harness {

// Plays a run once more, for at most `most` of real time, and compares what the programs write with `said`. Returns a
// description of the first message that differs, or "". Without a supervisor, the programs are then left alone for the
// time `listen`; a message that a program's own timer sends meanwhile is a difference, too
// (harness/maelstrom/own_timers.h).
std::string first_difference(const RunSettings& settings, const System& system,
                             const std::vector<maelstrom::Said>& said, std::chrono::milliseconds most,
                             std::chrono::milliseconds listen = {});

// Advice for the author of a program that does not repeat.
inline constexpr const char* kHowToRepeat =
    "On virtual time a program repeats unless it reads what changes on the real machine, such as files or "
    "/proc/uptime (docs/maelstrom.md)";

// Returns a warning if this machine cannot put a program's own timers on virtual time, and otherwise "".
std::string supervision_warning();

// Describes how two messages differ; null means that nothing more was written.
std::string difference_between(const maelstrom::Said* first, const maelstrom::Said* again);

}  // namespace harness
