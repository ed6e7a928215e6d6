// Anomalies that a store's declaration allows. A declaration names causes, not anomalies, so a checker can exempt an
// anomaly only by naming a Cause in the history. Without one the anomaly is a violation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/operations.h"
#include "checkers/verdict.h"

namespace checkers {

struct Cause {
  enum Kind : uint8_t {
    kOverlap,      // `rival` was concurrent with the write
    kFault,        // `fault` can have kept a replica behind
    kWrongClock,   // `fault` can have given the earlier `rival` the later timestamp
    kWriteBack,    // `rival` is a read, which may have stored what it had merged
    kAssumedLag,   // a replica may have been behind without a fault, which cannot be seen from outside
    kUnanswered,   // an attempt of the earlier write got no answer, and may have taken effect late
    kClockError,   // `rival` is earlier by no more than the declared error of the clocks
    kNoCopy,       // the node that stamped the write need not hold the key, and so need not have seen `rival`
    kBusyMachine,  // only a busy machine can have kept a replica behind for so long; the result is unknown
  };
  Kind kind = kOverlap;
  const Event* fault = nullptr;
  const Operation* rival = nullptr;  // the write that can have won; null if a replica merely lacked the write

  bool is_assumed() const { return kind >= kWriteBack; }
  bool is_doubtful() const { return kind == kBusyMachine; }
};

// Of two possible causes, returns the one that assumes less, or else the first.
inline std::optional<Cause> plainer(const std::optional<Cause>& a, const std::optional<Cause>& b) {
  return !a || (b && b->kind < a->kind) ? b : a;
}

// Counts exempted anomalies by their kind, and keeps one witness of each kind: an observed one, if there is any.
class Exemptions {
 public:
  // Notes that `read` does not reflect the acknowledged `write`, for this cause.
  void add(Anomaly anomaly, const Operation& write, const Operation& read, const Cause& cause);
  void move_into(Result& result);

 private:
  std::vector<Exemption> kinds_;
  bool on_busy_machine_ = false;
};

// Names a record of the nemesis, as in "kill of n2 at 1.300 s (event 57)".
Text describe_fault(const Event& fault);

}  // namespace checkers
