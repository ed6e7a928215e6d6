// The names of all that the harness adds to a firewall, for the code that adds it and the code that removes it.
#pragma once

#include <array>

#include "harness/hosts/injector/network_tools.h"

namespace harness {

// The name of our table of nftables (family inet), and how the names of our chains of iptables begin.
inline constexpr char kOwnRules[] = "DYNAMOCS";

struct OwnChains {
  const char* entry;
  const char* counter;
};
// In the order of Firewall::Purpose.
inline constexpr std::array<OwnChains, 3> kOwnChains = {
    {{"DYNAMOCS", "DYNAMOCS-DROP"}, {"DYNAMOCS-REPLIES", "DYNAMOCS-LOST"}, {"DYNAMOCS-CLIENTS", "DYNAMOCS-BLOCKED"}}};

using faults::kQueueChain;
using faults::kQueueJump;

}  // namespace harness
