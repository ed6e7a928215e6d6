// The table of the faults that can be injected on real hosts.
#include <algorithm>

#include "harness/hosts/real_fault.h"

namespace harness {

RealFaultInfo process_faults();
RealFaultInfo lost_disk_faults();
RealFaultInfo firewall_faults();
RealFaultInfo bad_link_faults();
RealFaultInfo bad_disk_faults();
RealFaultInfo damage_faults();
RealFaultInfo clock_faults();

const std::vector<RealFaultInfo>& all_real_faults() {
  static const std::vector<RealFaultInfo> all = {process_faults(),  lost_disk_faults(), firewall_faults(),
                                                 bad_link_faults(), bad_disk_faults(),  damage_faults(),
                                                 clock_faults()};
  return all;
}

const RealFaultInfo* find_real_fault(nemesis::FaultEvent::Action action) {
  for (const RealFaultInfo& info : all_real_faults()) {
    if (std::find(info.actions.begin(), info.actions.end(), action) != info.actions.end()) return &info;
  }
  return nullptr;
}

}  // namespace harness
