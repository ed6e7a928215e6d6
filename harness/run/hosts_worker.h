// Runs work on the hosts outside the loop. Cutting, pausing, killing and restarting block for milliseconds, and clients
// must not wait for that. Work is done in order, and its end is reported by a call on the loop.
#pragma once

#include <functional>

#include "harness/base/loop.h"
#include "harness/hosts/hosts.h"

namespace harness {

class HostsWorker {
 public:
  using Work = std::function<void(Hosts&)>;

  virtual ~HostsWorker() = default;
  // `work` is done, then `done` is called on the loop.
  virtual void run(Work work, Loop::Call done) = 0;
  // Like run(), but keeps the loop running and returns when the work is done.
  virtual void run_and_wait(Work work) = 0;
};

}  // namespace harness
