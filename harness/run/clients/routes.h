// A cache of routes for client-driven coordination (section 6.4 of the Dynamo paper). A key's route lists the nodes
// that store the key. A client sends an operation straight to the first of them, which saves one hop.
//
// All clients of a run share this cache, as the threads of one program would. Routes are fetched in the background when
// a key is first used, and are refreshed from time to time. While a route is unknown, the operation goes to its
// client's usual node. No operation waits for a route, so a schedule replays the run exactly.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/systems/connection.h"
#include "harness/systems/routing.h"

namespace harness {

class Routes {
 public:
  Routes(Loop& loop, Connector& connector, const Routing& routing, const std::vector<Host>& hosts,
         std::chrono::milliseconds request_timeout);
  ~Routes();
  Routes(const Routes&) = delete;
  Routes& operator=(const Routes&) = delete;

  struct Choice {
    size_t node = 0;
    uint64_t epoch = 0;  // the epoch of the routing table that chose the node
  };
  // Chooses the first node of the key's route that is not in `asked`, and prefers one that has not failed recently.
  // Returns nothing if the route is unknown or has no node left.
  std::optional<Choice> choose(const std::string& key, const std::vector<size_t>& asked);
  // Reports the outcome of a request for this key. A failure or a refusal makes the cache fetch the route again.
  void learn(const std::string& key, size_t node, const Connection::Outcome& outcome);

  // A route is dropped at this age.
  static constexpr std::chrono::seconds kKept{10};
  // When a route older than this is used, it is refreshed in the background.
  static constexpr std::chrono::seconds kFresh{5};
  // A node that failed or refused a request is avoided for this long.
  static constexpr std::chrono::seconds kPassedOver{2};

 private:
  struct Entry {
    std::vector<size_t> nodes;  // the nodes of the key's route; empty if the route is unknown
    uint64_t epoch = 0;
    SteadyClock::time_point told;
    bool wanted = false;  // the key is queued in `wanted_`
  };

  void want(const std::string& key, Entry& entry);
  void ask();
  bool take(const std::string& key, const Connection::Outcome& outcome);

  Loop& loop_;
  Connector& connector_;
  const Routing& routing_;
  const std::vector<Host>& hosts_;
  const std::chrono::milliseconds timeout_;
  std::map<std::string, Entry> entries_;  // the cached route of each key
  std::deque<std::string> wanted_;        // keys whose routes are needed; the first is being fetched
  std::vector<std::unique_ptr<Connection>> connections_;
  std::vector<SteadyClock::time_point> passed_over_until_;  // for each node, until when it is avoided
  size_t contact_ = 0;                                      // the node to ask for routes; replaced when it fails
  size_t refusals_ = 0;  // how many nodes have failed to give the route being fetched
  uint64_t newest_ = 0;  // the newest epoch seen in any route
};

}  // namespace harness
