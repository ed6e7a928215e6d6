// What runs on a machine of the world: the core of a node (node/node.h), or anything else with the same inputs and
// effects. Destroying the object kills the program.
#pragma once

#include "node/wire/effects.h"

namespace harness::sim {

class Program {
 public:
  virtual ~Program() = default;
  virtual node::Effects step(node::Instant now, node::WallTime wall, node::Input&& input) = 0;
  // Whether this input goes into the hash of the run's trace. The timers inside a language's runtime do not: they
  // differ between its versions, and show in the trace only by the messages that they cause.
  virtual bool is_hashed(node::Instant /*now*/, const node::Input& /*input*/) const { return true; }
  // The messages since the last call that the world does not carry, for example those to services.
  virtual uint64_t take_unseen_messages() { return 0; }
  // A paused program gets no inputs. If it has processes of its own, it must stop them here.
  virtual void pause(bool /*paused*/) {}
};

}  // namespace harness::sim
