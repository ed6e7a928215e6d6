// Runs operations on the hosts without blocking the event loop. Cutting links and pausing, killing or restarting nodes
// take milliseconds, and must not delay the clients. Tasks run in order, and each reports its completion by a callback
// on the loop.
#pragma once

#include <functional>

#include "harness/base/loop.h"
#include "harness/hosts/hosts.h"

namespace harness {

class HostsWorker {
 public:
  using Work = std::function<void(Hosts&)>;

  virtual ~HostsWorker() = default;
  // Runs `work`, then calls `done` on the event loop.
  virtual void run(Work work, Loop::Call done) = 0;
  // Like run(), but keeps the loop running and returns when the work is done.
  virtual void run_and_wait(Work work) = 0;
};

}  // namespace harness
