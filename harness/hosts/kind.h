// The capabilities of a kind of hosts (real or simulated). Settings are checked against them before any host exists.
#pragma once

#include <string>

#include "nemesis/nemesis.h"

namespace harness {

struct HostsKind {
  // Returns why this kind of hosts never supports the action, or "" if it does. Particular hosts may still refuse a
  // supported action, for example for lack of a firewall (Hosts::why_not).
  std::string (*why_not)(nemesis::FaultEvent::Action);
  // --nemesis all considers the nemeses of this level, and of those before it.
  nemesis::Nemesis::InAll in_all = nemesis::Nemesis::InAll::kOnRealHosts;
};

extern const HostsKind kSimulatedHosts;  // harness/simulation/world/sim_hosts.h
extern const HostsKind kServerHosts;     // harness/simulation/linux/server_hosts.h
extern const HostsKind kRealHosts;       // real_hosts.h

}  // namespace harness
