// The capabilities of a kind of hosts (real or simulated). Settings are checked against them before any host exists.
#pragma once

#include <string>

#include "nemesis/action.h"

namespace harness {

struct HostsKind {
  // Returns why this kind of hosts never supports the action, or "" if it does. Particular hosts may still refuse a
  // supported action, for example for lack of a firewall (Hosts::why_not).
  std::string (*why_not)(nemesis::FaultEvent::Action);
};

extern const HostsKind kSimulatedHosts;  // harness/sim/sim_hosts.h
extern const HostsKind kServerHosts;     // harness/servers/server_hosts.h
extern const HostsKind kRealHosts;       // real_hosts.h

}  // namespace harness
