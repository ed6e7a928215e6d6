// What the model test sends its requests to: a cluster of simulated or of real nodes, and a real Redis.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/testing/bugs.h"
#include "node/wire/effects.h"
#include "tests/node/sim/answer.h"

struct redisContext;

namespace node::model {

// A cluster with the default quorums. Each call returns once the nodes are at rest.
class Store {
 public:
  virtual ~Store() = default;
  virtual int nodes() const = 0;
  // Sends all requests over one connection without waiting for replies, and returns the replies.
  virtual std::vector<sim::Answer> ask(int node, const std::vector<Words>& requests) = 0;
  virtual void restart(const std::vector<int>& nodes) = 0;  // after a kill
  virtual void replace() = 0;                               // by a new, empty cluster
  virtual std::string stored_file(size_t choice) = 0;       // bytes that a node has on its disk
  virtual Words last_options() const { return {}; }         // every data command ends with these

  // ---- Only a simulated cluster has these faults. Real nodes stay healthy.
  virtual int max_quorum() const { return 3; }  // the largest R or W that can be reached now
  // Whether a node may be missing, so that a write with an ID in MODE lin may find no coordinator.
  virtual bool is_degraded() const { return false; }
  virtual void kill_for_long(int /*node*/) {}  // until the next restart; its requests go to another node meanwhile
  // Sends the requests, and closes the connection at once.
  virtual void abandon(int node, const std::vector<Words>& requests) { ask(node, requests); }
  // Sends the second request through another node, as soon as the first is answered. The link between the two is slow.
  virtual std::vector<sim::Answer> ask_in_turn(int node, const Words& first, const Words& second) {
    return ask(node, {first, second});
  }
  // If the cluster grew from one node, restarts that node on an image of its disk from then, and sends it the requests.
  virtual std::vector<sim::Answer> ask_old_image(const std::vector<Words>& requests) { return ask(0, requests); }

  int64_t epoch() { return ask(0, {{"ROUTE", "key"}}).front().elements.at(0).number; }
};

std::unique_ptr<Store> simulated_store(uint64_t seed, Bug bug);
std::unique_ptr<Store> real_store();  // processes of dynamo-node that store in LMDB

// A connection made by hiredis, a client that we did not write.
class Hiredis {
 public:
  explicit Hiredis(redisContext* connected);
  // A request gets Answer::Kind::kNone if the connection has failed.
  std::vector<sim::Answer> ask(const std::vector<Words>& requests);

 private:
  std::unique_ptr<redisContext, void (*)(redisContext*)> context_;
};

}  // namespace node::model
