#include "checkers/common/missed_faults.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/effects.h"
#include "checkers/common/exemptions.h"
#include "checkers/explain.h"

namespace checkers {

bool has_missed(const Event& fault) { return fault.value[kMissedNodes].integer() > 0; }

std::optional<MissedFault> first_missed_fault(const std::vector<const Event*>& faults) {
  const auto found = std::ranges::find_if(faults, [](const Event* fault) { return has_missed(*fault); });
  if (found == faults.end()) return std::nullopt;
  const Event& fault = **found;
  const std::string why = fmt::format("{} missed: {} still accepted connections", describe_fault(fault).str(),
                                      count(fault.value[kMissedNodes].integer(), "node"));
  if (effect_of(fault) != Effect::kCut) return MissedFault{why, kAdviceForMissedSignals};
  return MissedFault{why + " from the other side",
                     "run the server in the network of its host: partitions do not affect packets that the host "
                     "forwards, as it does for a port that Docker publishes"};
}

}  // namespace checkers
