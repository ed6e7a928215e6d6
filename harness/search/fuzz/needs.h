// The faults that a finding needs, which are the second half of its name (docs/reference/searches.md).
#pragma once

#include <compare>
#include <set>
#include <string>
#include <string_view>

#include "checkers/value.h"

namespace harness {

struct Need {
  // The later a kind stands here, the more of a run is left without it.
  enum class Kind {
    kRestart,
    kDelay,   // of links or of a disk
    kAway,    // a node is cut off, paused, or hangs on its disk
    kOther,   // a fault that stands for itself, such as a wrong clock
    kCustom,  // a fault of the target file
    kDiskError,
    kShutdown,
    kPowerLoss,
    kTorn,
    kRole,        // a fault hits a node that runs this program
    kCrashPoint,  // the node's last change to its files
    kUnsynced,    // a change that a power cut undid
    kFailedCall,
  };
  Kind kind = Kind::kOther;
  std::string subject = {};  // the name of a kOther, kCustom or kRole; the call and the file of a place

  // Whether it has a file or a crash point, and so points to one place in the store's code.
  bool is_place() const { return kind >= Kind::kCrashPoint; }
  friend auto operator<=>(const Need&, const Need&) = default;
};
using Needs = std::set<Need>;

std::string to_text(const Needs& needs);  // "disconnection and restart", "restart on worker", or "no fault"
// For such a text in a list of known findings: "when a node is away and a node restarts".
std::string circumstances_of(std::string_view needs);

checkers::Value to_value(const Needs& needs);
Needs needs_in(const checkers::Value& value);

}  // namespace harness
