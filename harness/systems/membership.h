// An optional interface of a store: queries and changes the membership of the cluster.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/systems/reply.h"

namespace harness {

class Membership {
 public:
  virtual ~Membership() = default;

  // Returns the request for a node's view of the membership. The next three functions parse its reply.
  virtual Request status_request() const = 0;
  // The state of `node`: member, joining, leaving, lost or left. Empty if the node that answered does not know `node`.
  virtual std::string state_of(const Reply& status, const std::string& node) const = 0;
  // The epoch, a number that grows with each change of the members.
  virtual uint64_t epoch(const Reply& status) const = 0;
  // A digest of the node's routing table. Nodes at the same epoch must report the same digest.
  virtual std::string digest(const Reply& status) const = 0;

  // The request that takes `node` out of the cluster. `what` is "leave" or "remove". There is no request for joining,
  // because a new node asks to join by itself.
  virtual Request change_request(std::string_view what, const std::string& node) const = 0;
  // True if the node has considered the change and refuses it, as opposed to being busy or running out of time.
  virtual bool is_refusal(const Reply& reply) const = 0;
};

}  // namespace harness
