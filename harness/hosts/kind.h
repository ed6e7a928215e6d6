// What a kind of hosts can do, known before any host exists: settings are checked against it.
#pragma once

#include <string>
#include <string_view>

#include "nemesis/action.h"

namespace harness {

struct HostsKind {
  std::string_view name;
  // Why hosts of this kind can never do the action; empty if they can. Hosts that exist may still refuse it, for
  // example for lack of a firewall (Hosts::why_not).
  std::string (*why_not)(nemesis::FaultEvent::Action);
};

extern const HostsKind kSimulatedHosts;  // harness/sim/sim_hosts.h
extern const HostsKind kRealHosts;       // real_hosts.h

}  // namespace harness
