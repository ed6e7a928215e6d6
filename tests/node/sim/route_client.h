// A client that routes its own requests, using only what node/commands.md documents. The client asks any node for a
// key's ROUTE and tries the listed nodes in order, skipping nodes that are unreachable or have an older table. Routes
// are cached for some seconds.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/node/sim/cluster.h"

namespace node::sim {

class RouteClient {
 public:
  // `contacts` are the nodes to ask for routes, in this order.
  RouteClient(Cluster& cluster, Nodes contacts) : cluster_(cluster), contacts_(std::move(contacts)) {}

  // One attempt to send the request to a node.
  struct Attempt {
    int node;
    std::string outcome;  // "unreachable", "answered", or the first word of an error
    friend bool operator==(const Attempt&, const Attempt&) = default;
  };
  // Sends a single-key command to the nodes of the key's route. If no node accepts the command, retries up to kRetries
  // times.
  Answer ask(const Words& words);
  const std::vector<Attempt>& attempts() const { return attempts_; }  // the attempts of the last ask(), in order
  uint64_t epoch() const { return epoch_; }                           // the newest epoch seen in a route
  int routes_asked() const { return routes_asked_; }

  static constexpr Duration kKept{std::chrono::seconds(10)};
  static constexpr int kRetries = 3;

 private:
  struct Route {
    Nodes nodes;
    Instant until;
  };
  const Route* route_of(const std::string& key);  // null if no contact supplied a route
  bool try_route(const Route& route, const Words& words, Answer& answer);

  Cluster& cluster_;
  Nodes contacts_;
  std::map<std::string, Route> routes_;  // the cached route of each key
  uint64_t epoch_ = 0;
  int routes_asked_ = 0;
  std::vector<Attempt> attempts_;
};

}  // namespace node::sim
