// The TCP connections of a node. It sends to another node on a connection of its own, and may lose what it sends.
#pragma once

#include <chrono>
#include <map>

#include "tests/bench/raft_server/words.h"

namespace raft_server {

// Positive for a connection that was accepted, and never reused. The one to node N has the id -N.
using ConnectionId = int64_t;

struct Request {
  ConnectionId connection;
  Words words;
};

class Network {
 public:
  // Node N has the address IP:PORT at position N - 1.
  Network(int64_t self, Words addresses);

  int64_t nodes() const { return std::ssize(addresses_); }
  const std::string& address(int64_t node) const { return addresses_.at(node - 1); }

  std::vector<Request> receive(std::chrono::milliseconds timeout);

  // Nothing leaves the node before flush().
  void send_to(int64_t node, const Words& words);
  void answer(ConnectionId client, const std::string& bytes);
  void flush();

 private:
  struct Connection {
    int socket = -1;
    bool is_blocked = false;  // it is still connecting, or its buffer is full
    std::string input;
    std::string output;
  };

  bool read_requests(ConnectionId id, std::vector<Request>& requests);
  void drop(ConnectionId id);

  Words addresses_;
  int listener_;
  ConnectionId last_id_ = 0;
  std::map<ConnectionId, Connection> connections_;
};

}  // namespace raft_server
