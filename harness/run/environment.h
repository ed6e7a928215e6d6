// What a run needs from the outside: time, hosts, and connections to their nodes. The environment is real or simulated;
// the phases of a run (phases.h) are the same in both cases.
#pragma once

#include "harness/base/loop.h"
#include "harness/hosts/hosts.h"
#include "harness/run/hosts_worker.h"
#include "harness/systems/connection.h"

namespace harness {

struct Environment {
  Loop& loop;
  Connector& connector;
  Hosts& hosts;
  HostsWorker& worker;   // while the loop runs, use the hosts only through this worker
  bool audited = false;  // enforce time limits that a slow real machine could break
};

}  // namespace harness
