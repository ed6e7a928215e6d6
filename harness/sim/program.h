// What runs on a machine of the world: the core of a node (node/node.h), or anything else that takes the same inputs
// and has the same effects. To destroy it is to kill it.
#pragma once

#include "node/wire/effects.h"

namespace harness::sim {

class Program {
 public:
  virtual ~Program() = default;
  virtual node::Effects step(node::Instant now, node::WallTime wall, node::Input&& input) = 0;
  // How many messages it has sent since the last call that are no effects, because the world does not carry them.
  virtual uint64_t take_unseen_messages() { return 0; }
  // While it is paused it gets no inputs. What has a life of its own must be stopped, too.
  virtual void pause(bool /*paused*/) {}
};

}  // namespace harness::sim
