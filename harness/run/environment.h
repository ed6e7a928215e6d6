// What a run needs from the outside: time, hosts, and connections to their nodes. The environment is real or simulated;
// the phases of a run (phases.h) are the same in both cases.
#pragma once

#include "harness/base/io.h"
#include "harness/hosts/hosts.h"
#include "harness/run/hosts_worker.h"
#include "harness/systems/connection.h"

namespace harness {

struct Environment {
  Loop& loop;
  Connector& connector;
  Hosts& hosts;
  HostsWorker& worker;  // while the loop runs, use the hosts only through this worker
  // Report membership changes that time out as violations; false on real hosts, which may just be slow.
  bool audited = false;
  Io* io = nullptr;  // null if the nodes have no sockets
};

}  // namespace harness
