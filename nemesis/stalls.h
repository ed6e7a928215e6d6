// The lines of the nemesis stall-threads, which episodes use too.
#pragma once

#include "nemesis/track.h"

namespace nemesis {

inline constexpr std::string_view kStallThreads = "stall-threads";
// A busy machine keeps a thread from running for so long, without any fault.
inline constexpr Millis kBriefStall{20};

// A line that stalls threads for up to `longest`. Longer stalls are rarer, so that the nodes still get work done.
FaultEvent stalls_of(Nodes nodes, Millis longest, workloads::Random& random);

}  // namespace nemesis
