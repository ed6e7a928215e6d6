// What a fault does to a cluster, whatever it is called. Checkers know faults by nothing else, so that a new fault
// needs no checker to hear of it.
#pragma once

#include <string_view>

#include "checkers/history.h"

namespace checkers {

enum class Effect {
  kNone,
  kCut,           // packets between some nodes get lost: `cuts`, and `sides` where there are any
  kWhole,         // no longer
  kDown,          // `nodes` have lost their memory …
  kUp,            // … and run again
  kPaused,        // `nodes` answer nothing, and lose nothing …
  kResumed,       // … and go on
  kDiskLost,      // `nodes` have lost all that they had
  kStorageLost,   // the storage server under `nodes` has lost its data, which the nodes still know …
  kStorageBack,   // … and takes it again
  kJoins,         // `nodes` are members when it is done
  kLeaves,        // `nodes` are members until it is done
  kRemoved,       // `nodes` are dead for good, with all that they had
  kRepliesLost,   // clients of `nodes` may wait in vain …
  kRepliesHeard,  // … no longer
  kSlow,          // something takes longer than it should, or comes in another order …
  kFast,          // … no longer
  kClockOff,      // clocks of `nodes` are wrong …
  kClockTrue,     // … no longer
  kDiskBad,       // disks of `nodes` are slow, or fail …
  kDiskGood,      // … no longer
};

// As histories have it, in the field `effect` of a fault.
std::string_view to_string(Effect effect);

// Of a record of the nemesis. Histories without the field are known by the names that faults had then; Jepsen's faults
// have the same.
Effect effect_of(const Event& event);

// Might the faults of the run do that? The test record tells what they might; in older ones, their names.
bool expects(const TestInfo& test, Effect effect);

}  // namespace checkers
