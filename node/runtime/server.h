// Owns the listening sockets and all accepted connections. It puts requests and peer messages into an inbox. It sends
// each reply to the client's connection, in the order of that client's requests.
#pragma once

#include <chrono>
#include <expected>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/node.h"
#include "node/runtime/address.h"
#include "node/runtime/connection.h"
#include "node/runtime/fd.h"
#include "node/runtime/loop.h"

namespace node {

struct ServerOptions {
  Address listen;
  int inherited_fd = -1;  // a second listening socket, opened by whoever started the process; -1: none
  size_t max_clients = 10'000;
  std::string name;  // this node's name
  ConnectionLimits limits;
};

class Server {
 public:
  // Inputs are appended to `inbox`, which must outlive the server.
  Server(event_base* base, ServerOptions options, Inbox* inbox);
  ~Server();

  // Opens the listening sockets. The error gives the address and the reason.
  std::expected<void, std::string> listen();
  const Address& listen_address() const { return options_.listen; }  // has the actual port after listen()
  std::string inherited_address() const;                             // empty if no socket was inherited

  // Updates the rules for accepting peers, and disconnects the peers that no longer pass them.
  void know(const KnownPeers& known);
  // Reserves connections for this many peers, beyond max_clients.
  void expect_peers(size_t count) { expected_peers_ = count; }
  void reply(Reply&& reply);
  // Sends each connection's output with one write. Called at the end of each iteration of the event loop. A paused
  // connection may resume reading as a result, so this call can add inputs to the inbox.
  void flush();

  void stop_accepting();
  // Sends the remaining output before the process exits. Waits at most `timeout` for slow readers.
  void flush_finally(std::chrono::milliseconds timeout);

  size_t connections() const { return connections_.size(); }

 private:
  struct Listener {
    Fd fd;
    EventPtr readable;
    EventPtr resume;  // timer that resumes accepting after file descriptors ran out
  };
  static void on_accept(evutil_socket_t fd, short, void* self);
  void accept_some(int listening_fd);
  void pause_accepting(int listening_fd);
  void add_listener(Fd fd);
  void limit_unread_replies();
  std::string refusal_of(const std::string& name, const Origin& origin) const;
  std::string admit_peer(Connection& newcomer, const Greeting& greeting);
  void log_refusal(const std::string& refusal);

  event_base* base_;
  ServerOptions options_;
  Connection::Host host_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::unordered_map<ClientId, std::unique_ptr<Connection>> connections_;
  std::vector<Connection*> to_flush_;
  std::vector<ClientId> gone_;
  ClientId next_client_ = 1;
  size_t expected_peers_ = 0;
  std::chrono::steady_clock::time_point complain_again_at_;
  KnownPeers known_;
  std::map<std::string, std::chrono::steady_clock::time_point> refusals_;  // when each refusal was last logged
};

}  // namespace node
