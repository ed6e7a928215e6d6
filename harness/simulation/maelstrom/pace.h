// How the programs of a cluster keep in step with the simulated world's time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/simulation/maelstrom/node_process.h"
#include "harness/simulation/world/simulation.h"
#include "harness/virtual_time/supervisor.h"

namespace harness::maelstrom {

class Cluster;

class Pace {
 public:
  virtual ~Pace() = default;

  // Adds what this pace needs to a simulation of `cluster`.
  virtual void set_up(Cluster& cluster, sim::WorldSetup& world, sim::NodePrograms& programs) const = 0;
  // Lets a program work on the input that it has just been given, and appends its output to `lines`.
  virtual vtime::Supervisor::Rest run(NodeProcess& process, const vtime::Clocks& clocks,
                                      std::vector<std::string>& lines) const = 0;
  // Whether the programs are started under the supervisor, which makes their clocks, thread scheduling and random
  // numbers deterministic.
  virtual bool supervises() const { return false; }
  // Whether a second run should give the same output, so that the output is worth keeping.
  virtual bool is_repeatable() const { return true; }
};

// The programs run freely, and the world's time follows the wall clock.
std::unique_ptr<Pace> in_real_time();
// A program gets one input at a time, and runs until it is idle. It runs under the supervisor if this machine allows
// that. Otherwise its own timers do not fire (own_timers.h), and its clocks come from preloaded_clocks.h.
std::unique_ptr<Pace> on_virtual_time();

}  // namespace harness::maelstrom
