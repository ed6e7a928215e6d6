// What runs on a machine of the world: the core of a node (node/node.h), or anything else with the same inputs and
// effects. Destroying the object kills the program.
#pragma once

#include "node/wire/effects.h"

namespace harness::sim {

class Program {
 public:
  virtual ~Program() = default;
  virtual node::Effects step(node::Instant now, node::WallTime wall, node::Input&& input) = 0;
  // Whether this input goes into the hash of the run's trace. The timers inside a language's runtime are left out: they
  // differ between versions of the runtime, and show in the trace only by the messages that they cause.
  virtual bool is_hashed(node::Instant /*now*/, const node::Input& /*input*/) const { return true; }
  // How many messages the program has sent since the last call that the world does not carry, for example messages to
  // services.
  virtual uint64_t take_unseen_messages() { return 0; }
  // A paused program gets no inputs. A program that has processes of its own must stop them in this call.
  virtual void pause(bool /*paused*/) {}
};

}  // namespace harness::sim
