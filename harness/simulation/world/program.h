// The interface of whatever runs on a simulated machine: the node's state machine (node/node.h), or anything else with
// the same inputs and effects. Destroying the object kills the program.
#pragma once

#include <cstdint>
#include <string>

#include "harness/simulation/world/event_queue.h"
#include "node/wire/effects.h"

namespace harness::sim {

class Program {
 public:
  virtual ~Program() = default;
  virtual node::Effects step(node::Instant now, node::WallTime wall, node::Input&& input) = 0;
  // Returns true if this input is included in the hash of the run's trace. Internal timers of a language runtime are
  // excluded, because they differ between versions of the runtime. Any messages that they cause are still hashed.
  virtual bool is_hashed(node::Instant /*now*/, const node::Input& /*input*/) const { return true; }
  // What the run's trace records of a reply to a client.
  // Returns the number of messages sent since the last call that bypassed the simulated network, such as messages to
  // Maelstrom's services.
  virtual uint64_t take_unseen_messages() { return 0; }
  // The type of a message that this program has sent, as schedules name it.
  virtual std::string type_of(const node::Packet& /*packet*/) const { return ""; }
  // A paused program gets no inputs. A program that has processes of its own must stop them in this call.
  virtual void pause(bool /*paused*/) {}
};

}  // namespace harness::sim
