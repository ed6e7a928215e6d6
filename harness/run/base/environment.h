// What a run needs from the outside: time, hosts, and connections to their nodes. The environment is real or simulated;
// the phases of a run (phases.h) are the same in both cases.
#pragma once

#include <vector>

#include "harness/base/io.h"
#include "harness/hosts/hosts.h"
#include "harness/run/base/hosts_worker.h"
#include "harness/systems/connection.h"

namespace harness {

struct RunContext;

struct Environment {
  Loop& loop;
  Connector& connector;
  Hosts& hosts;
  HostsWorker& worker;  // while the loop runs, use the hosts only through this worker
  Io* io = nullptr;     // null if the nodes have no sockets
  // Further checks that are sound only in this world. They run when all faults are undone.
  std::vector<void (*)(RunContext&)> audits = {};
};

}  // namespace harness
