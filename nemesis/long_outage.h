// The nemesis `long-outage`: one node is cut off for nearly the whole run, which may last for days. Clients work only
// at its beginning and its end. In between all nodes are paused while their clocks move on, which costs nothing on
// virtual time. Whatever the store lets expire, such as tombstones or hints, has then expired before the node is back.
//
//   steps of --nemesis-interval:   0     1     2     3    …    T-4   T-3   T-2   T-1   T
//   clients work                   ────────────                            ────────────
//   one node is cut off                  ────────────────────────────────────────
//   all nodes are paused                             ────────────
#pragma once

#include <optional>
#include <string_view>

#include "nemesis/track.h"

namespace nemesis {

inline constexpr std::string_view kLongOutage = "long-outage";
inline constexpr int kStepsWithLoad = 4;

// When clients send nothing; nullopt unless the run has this nemesis.
std::optional<Span> idle_time(const Settings& settings);

}  // namespace nemesis
