// Checks that external node programs behave deterministically. A program may read something that the simulation does
// not control, such as a file that changes. Its failures then cannot be replayed or shrunk.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "harness/settings/settings.h"
#include "harness/simulation/maelstrom/said.h"
#include "harness/systems/system.h"

namespace harness {

// Decides when a repeat ends early. It is given the number of lines that were compared so far.
using ComparedEnough = std::function<bool(size_t lines)>;
// Ends the repeat when this much real time has passed, counted from now.
ComparedEnough after_real_time(std::chrono::milliseconds most);

// Repeats a run, and compares the programs' output with `said`, their output in the first run. Returns a description of
// the first message that differs, or "".
//
// Some programs have timers that run on real time (harness/simulation/maelstrom/own_timers.h). Such programs are left
// without input for the duration `listen` after the repeat. Any message that they send in that time counts as a
// difference.
std::string first_difference(const RunSettings& settings, const System& system,
                             const std::vector<maelstrom::Said>& said, const ComparedEnough& compared_enough,
                             std::chrono::milliseconds listen = {});

// Advice for the author of a nondeterministic program.
inline constexpr const char* kHowToRepeat =
    "On virtual time a program is deterministic unless it reads something that changes on the real machine, such as "
    "a file, the list of files in the working directory, or /proc/uptime (docs/guides/maelstrom.md, "
    "docs/guides/simulated-stores.md)";

// Returns a warning if this machine cannot put a program's own timers on virtual time, and otherwise "".
std::string supervision_warning();

// Describes how two messages differ. A null pointer means that the output of that run had already ended.
std::string difference_between(const maelstrom::Said* first, const maelstrom::Said* again);

}  // namespace harness
