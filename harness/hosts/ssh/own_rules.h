// Removes the harness's firewall rules from a machine, and no others.
#pragma once

#include <string>

#include "harness/hosts/posix.h"

namespace harness {

// From the output of iptables-save, makes the input for `iptables-restore --noflush` that deletes the chains whose
// names begin with DYNAMOCS, and the jumps to them. Empty if there are none.
std::string removal_of_own_rules(const std::string& saved);

// Succeeds without doing anything where iptables is not installed.
Status remove_own_rules();

}  // namespace harness
