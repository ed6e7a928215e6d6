// An optional part of a store: how clients find the nodes of a key themselves (client-driven coordination, section 6.4
// of the Dynamo paper). Like a script, it only builds requests and parses replies.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/systems/system.h"

namespace harness {

class Routing {
 public:
  struct Route {
    uint64_t epoch = 0;              // the epoch of the routing table from which the route was read
    std::vector<std::string> nodes;  // the nodes to try, in this order
  };
  virtual ~Routing() = default;
  // Asks for the route of an operation's key. All requests of that operation use this route, whatever keys they name.
  virtual Request route_request(const std::string& key) const = 0;
  virtual std::optional<Route> read_route(const Reply& reply) const = 0;
  // Adds `epoch` to the request. It is the epoch of the routing table by which the client chose the node.
  virtual Request with_table(Request request, uint64_t epoch) const = 0;

  // True if the request had no effect and another node may accept it: a routing table is outdated, or the node is busy,
  // reaches too few others, or is no longer a member.
  virtual bool refused(const Reply& reply) const = 0;
  // The address (ip:port) to which a refusal redirects the client, or "".
  virtual std::string moved_to(const Reply& reply) const = 0;
};

}  // namespace harness
