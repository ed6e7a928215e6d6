// Connections between the clients of a simulated run and its nodes. Partitions never separate clients from nodes. Each
// direction takes 50 to 500 microseconds, chosen by a hash of the client and the time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/simulation/world/sim_hosts.h"
#include "harness/systems/connection.h"

namespace harness::sim {

// Turns the bytes of one whole reply of a node into what a client's script reads. Returns nothing if they are
// malformed.
using ReadReply = std::function<std::optional<Reply>(const std::string& bytes)>;
ReadReply read_resp();

class SimConnector : public Connector {
 public:
  SimConnector(World& world, SimHosts& hosts, uint64_t seed, ReadReply read_reply)
      : world_(world), hosts_(hosts), seed_(seed), read_reply_(std::move(read_reply)) {}
  std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting, uint64_t client) override;

 private:
  World& world_;
  SimHosts& hosts_;
  uint64_t seed_;
  const ReadReply read_reply_;
  ClientId next_ = 1;  // the client id for the next new connection
};

}  // namespace harness::sim
