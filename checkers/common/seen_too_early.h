// Helpers that explain a read of a value that had not been written yet. The explanation leaves out any later write of
// that value, because the read cannot have seen that write.
#pragma once

#include "checkers/explain.h"

namespace checkers {

inline bool began_after(const Operation& operation, const Operation& read) { return operation.invoked > read.returned; }

// Returns the evidence that a read showed `what` before anything wrote it. `first` is the earliest write of `what`; it
// began after the read returned. Only the read is listed in the result's operations.
inline Witness seen_too_early(Anomaly anomaly, const Operation& read, const Text& what, const Operation& first) {
  return prove(anomaly, {&read},
               Text("{A} returned {} too early: {A} ended at {}, and the first write of it began only at {}.", what,
                    moment(read.returned), moment(first.invoked)));
}

}  // namespace checkers
