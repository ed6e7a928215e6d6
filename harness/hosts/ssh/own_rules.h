// Removes the harness's firewall rules from a machine, and no others.
#pragma once

#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/ssh/nf_tables.h"

namespace harness {

// Returns the input for `iptables-restore --noflush` that deletes our chains (DYNAMOCS*) and the jumps to them. `saved`
// is the output of iptables-save. Returns an empty string if there are no such chains.
std::string removal_of_own_rules(const std::string& saved);

// Removes our table of nftables, and our chains of iptables and ip6tables, where there are any.
Status remove_own_rules();

// iptables-nft creates a table or a built-in chain when a rule first needs it, and never deletes it. This returns those
// that our rules could bring about and that do not exist now, each chain before its table.
std::vector<NfObject> absent_built_ins();

}  // namespace harness
