// Reads the sections [role.NAME] of a target file (docs/guides/applications.md).
#pragma once

#include <map>
#include <string>

#include "harness/systems/program/target_fields.h"

namespace harness {

inline constexpr size_t kMaxRoleName = 20;
std::string mistake_in_role_name(const std::string& name);  // "" if a role may have it

// `roles` has the table `role`. Returns the first error, or "".
std::string read_roles(Fields& roles, TargetFile& target);
// Refuses the fields and sections of `top` that treat all nodes alike.
void refuse_beside_roles(Fields& top);

// For ClusterSettings. Without roles, a node's program is the first file of the target's folder in its command, or else
// the first word.
std::map<std::string, std::string> programs_by_node(const TargetFile& target);

}  // namespace harness
