// The effects that faults have on a cluster, such as a partition or a lost disk. Checkers look only at a fault's effect
// and never at its name, so a new fault needs no change in any checker.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history.h"

namespace checkers {

enum class Effect {
  kNone,
  kCut,           // packets between some nodes are dropped; see the fields `cuts` and, if present, `sides`
  kWhole,         // ends kCut
  kDown,          // `nodes` are down, and have lost their memory
  kUp,            // ends kDown
  kPaused,        // `nodes` answer nothing, but keep their memory
  kResumed,       // ends kPaused
  kDiskLost,      // `nodes` have lost all their data
  kStorageLost,   // the storage server of `nodes` has lost its data, but the nodes still have it in memory
  kStorageBack,   // ends kStorageLost: the storage server accepts writes again
  kJoins,         // `nodes` join the cluster; they count as members from the event marked `done`
  kLeaves,        // `nodes` leave the cluster; they count as members until the event marked `done`
  kRemoved,       // `nodes` and their data are gone for good
  kRepliesLost,   // replies of `nodes` to clients may be lost
  kRepliesHeard,  // ends kRepliesLost
  kSlow,          // something is delayed or reordered
  kFast,          // ends kSlow
  kClockOff,      // the clocks of `nodes` are wrong
  kClockTrue,     // ends kClockOff
  kDiskBad,       // the disks of `nodes` are slow or failing
  kDiskGood,      // ends kDiskBad
  kClientsCut,    // no packet of `nodes` reaches a client
  kClientsBack,   // ends kClientsCut
};

// The name that histories use in the field `effect` of a fault.
std::string_view to_string(Effect effect);

// The effect of a nemesis record. Older histories and Jepsen's histories lack the field `effect`; then the effect is
// derived from the fault's name.
Effect effect_of(const Event& event);

// When which node went down together with what it had not synced: by a power cut, or by a kill while its disk tore
// writes.
std::vector<std::pair<Nanos, std::string>> power_cuts_in(const std::vector<const Event*>& faults);

// True if the run's faults can have `effect`. Older histories list no effects in their settings; the effects are then
// derived from the names of the nemeses.
bool expects(const TestInfo& test, Effect effect);

}  // namespace checkers
