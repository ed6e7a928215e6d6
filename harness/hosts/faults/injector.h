// The program harness-faults (harness/faults/), as the faults of real hosts use it. One copy serves each node.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/hosts/posix.h"
#include "harness/hosts/real_hosts.h"
#include "nemesis/action.h"

namespace harness {

// Starts the servers that do not run yet.
Status start_injectors(RealHosts& hosts);
// The command line `harness-faults COMMAND FOLDER` for a node, and then `operands`.
Machine::Words injector_command(const RealHosts::Site& site, const std::string& command,
                                const Machine::Words& operands);
// Runs `harness-faults probe WHAT` on the machines of all nodes.
Status probe_injectors(const RealHosts& hosts, const std::string& what);

// tell_injectors() sends each node the order that `order_for` makes for that node, to all nodes at once. It returns the
// sum of the counts in their answers.
using OrderFor = std::function<Machine::Words(const std::string& node)>;
Machine::Result<uint64_t> tell_injectors(const RealHosts& hosts, const std::vector<std::string>& nodes,
                                         const OrderFor& order_for);
Machine::Result<uint64_t> tell_injectors(const RealHosts& hosts, const std::vector<std::string>& nodes,
                                         const Machine::Words& order);
std::vector<std::string> all_nodes(const RealHosts& hosts);

// For `harness list nemeses`: why the kernel of this machine does not allow the action; empty if it does.
std::string why_not_on_this_machine(nemesis::FaultEvent::Action action);

}  // namespace harness
