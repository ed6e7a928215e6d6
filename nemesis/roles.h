// The programs of an application, such as its database, its servers and a worker (docs/guides/applications.md). The
// nodes of a store that has no roles are all alike.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "nemesis/action.h"

namespace nemesis {

struct Role {
  enum class Survives { kNothing, kKill, kPowerLoss };

  std::string name;
  std::vector<std::string> nodes = {};  // none for a job, which runs once and has no faults
  std::vector<std::string> after = {};  // the roles that must be ready, or have done their job, before it starts
  bool serves_clients = false;
  bool is_supervised = false;  // it is restarted whenever it exits, and that is no crash
  bool has_files = false;
  Survives survives = Survives::kPowerLoss;

  // Whether a generated fault may do this to its nodes.
  bool tolerates(FaultEvent::Action action) const;
};

const Role* role_of(std::span<const Role> roles, const std::string& node);  // null if there is no such node

// Takes out of generated faults what their victims do not tolerate. A power cut becomes a kill if that helps.
void fit_to_roles(std::vector<FaultEvent>& faults, std::span<const Role> roles);

}  // namespace nemesis
