// Virtual time fires no timer that a program keeps by itself. A program that has one is judged unfairly there: what it
// would have gossiped or tried again is never sent.
#pragma once

#include <chrono>
#include <optional>

#include "harness/maelstrom/cluster.h"

namespace harness::maelstrom {

// Lets the nodes alone for at most `time` of real time, and returns the first line that one of them writes unasked.
// Does not wait if every process that the harness has started has one thread, which waits for input or for a child.
std::optional<Said> written_unasked(Cluster& cluster, std::chrono::milliseconds time);

}  // namespace harness::maelstrom
