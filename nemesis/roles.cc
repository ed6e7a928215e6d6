#include "nemesis/roles.h"

#include <algorithm>

namespace nemesis {

bool Role::tolerates(FaultEvent::Action action) const {
  using enum FaultEvent::Action;
  if (action == kSlowDisk || action == kHangDisk) return has_files;
  if (action == kTearDisk) return has_files && survives == Survives::kPowerLoss;
  if (action == kFailDisk || action == kFillDisk || action == kCopyDisk || wipes(action))
    return has_files && survives != Survives::kNothing;
  if (loses_unsynced(action)) return survives == Survives::kPowerLoss;
  return survives != Survives::kNothing || !(kills(action) || is_at_start(action));
}

const Role* role_of(std::span<const Role> roles, const std::string& node) {
  const auto role =
      std::ranges::find_if(roles, [&](const Role& each) { return std::ranges::contains(each.nodes, node); });
  return role == roles.end() ? nullptr : &*role;
}

void fit_to_roles(std::vector<FaultEvent>& faults, std::span<const Role> roles) {
  using enum FaultEvent::Action;
  if (roles.empty()) return;
  for (FaultEvent& fault : faults) {
    const auto drop_unless_tolerant = [&](FaultEvent::Action action) {
      std::erase_if(fault.nodes, [&](const std::string& node) { return !role_of(roles, node)->tolerates(action); });
    };
    const auto tolerates_it = [&](const std::string& node) { return role_of(roles, node)->tolerates(fault.action); };
    if (cuts_power(fault.action)) {
      drop_unless_tolerant(kKill);
      if (!std::ranges::all_of(fault.nodes, tolerates_it)) fault.action = *info(fault.action).with_power;
    }
    drop_unless_tolerant(fault.action);
  }
  std::erase_if(faults, [](const FaultEvent& fault) {
    return fault.nodes.empty() && info(fault.action).operands == Action::Operands::kNodes;
  });
}

}  // namespace nemesis
