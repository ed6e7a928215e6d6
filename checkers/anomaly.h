// The kinds of violations. A new one takes a row in anomalies.def.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace checkers {

// Reports and stories treat the anomalies of one family alike.
enum class Family : uint8_t {
  kLoss,          // an acknowledged write is gone
  kStaleness,     // a read misses a write that the store may still have
  kRevival,       // something that was removed or replaced is back
  kFailedWrite,   // a write failed, and took effect
  kRepetition,    // an operation took effect twice
  kDuplicate,     // an answer has something twice
  kWrongSum,      // a total is wrong, and the history does not show which update is to blame
  kWrongValue,    // an answer is wrong in any order of the operations
  kOrder,         // the answers fit no order of the operations
  kSession,       // a session guarantee or causality is broken
  kIsolation,     // transactions interfere
  kDivergence,    // the nodes differ at the end
  kCluster,       // quorums, routing, elections or restarts break their rules
  kAvailability,  // the store serves too little, or at too high a cost
  kNodeFailure,   // a node crashed or reported an error
  kOther,
};

enum class Anomaly : uint8_t {
#define ANOMALY(id, ...) id,
#include "checkers/anomalies.def"
#undef ANOMALY
  kOther,  // any that a user's checker names by a string
};

Family family_of(Anomaly anomaly);
std::string_view to_string(Family family);
std::string_view to_string(Anomaly anomaly);  // the name

// The name of a cycle of transactions may end in "-process" or "-realtime", if the cycle needs that order.
Anomaly anomaly_named(std::string_view name);
std::string title_of_anomaly(std::string_view name);
std::string conclusion_of_anomaly(std::string_view name, const std::string& key);

}  // namespace checkers
