// Starts and controls the program harness-faults (harness/hosts/injector/) on real hosts. Each node has its own
// instance.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/real_hosts.h"
#include "nemesis/action.h"

namespace harness {

// Starts `harness-faults serve` for each node that does not have it running yet.
Status start_injectors(RealHosts& hosts);
// Returns the command line `harness-faults COMMAND FOLDER OPERANDS...` for a node.
Machine::Words injector_command(const RealHosts::Site& site, const std::string& command,
                                const Machine::Words& operands);
// Runs `harness-faults probe WHAT` on the machines of all nodes.
Status probe_injectors(const RealHosts& hosts, const std::string& what);

// tell_injectors() sends order_for(node) to the fault server of each node, in parallel. It returns the sum of the
// counts in the answers.
using OrderFor = std::function<Machine::Words(const std::string& node)>;
Machine::Result<uint64_t> tell_injectors(const RealHosts& hosts, const std::vector<std::string>& nodes,
                                         const OrderFor& order_for);
Machine::Result<uint64_t> tell_injectors(const RealHosts& hosts, const std::vector<std::string>& nodes,
                                         const Machine::Words& order);
std::vector<std::string> all_nodes(const RealHosts& hosts);

// For `harness list nemeses`: why the kernel of this machine does not allow the action; empty if it does.
std::string why_not_on_this_machine(nemesis::FaultEvent::Action action);

}  // namespace harness
