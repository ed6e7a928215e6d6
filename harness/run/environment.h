// Where a run plays: its time, its hosts, and the way to their nodes. Real, or simulated; the phases of a run
// (phases.h) are the same in both.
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
  HostsWorker& worker;   // once the loop runs, the hosts are touched through it alone
  bool audited = false;  // nodes are held to rules that a slow real machine could break by itself
};

}  // namespace harness
