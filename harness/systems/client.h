// One connection of one client to one node: RESP over TCP on the harness's event loop, or another protocol (wire.h).
// One request at a time, each with a deadline. After a timeout the connection is closed, because RESP has no request
// ids and a late reply would answer the next request.
#pragma once

#include <memory>
#include <string>

#include "harness/base/io.h"
#include "harness/systems/connection.h"
#include "harness/systems/wire.h"

namespace harness {

class Client : public Connection {
 public:
  Client(Io& io, std::string ip, uint16_t port, const std::vector<Request>& greeting, const Wire& wire = resp_wire());
  ~Client() override;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void send(const Request& request, std::chrono::milliseconds timeout, Done done) override;
  void cancel() override;
  bool busy() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Makes TCP connections that share one event loop.
class SocketConnector : public Connector {
 public:
  explicit SocketConnector(Io& io, Wire wire = resp_wire()) : io_(io), wire_(std::move(wire)) {}
  std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting,
                                      uint64_t /*client*/) override {
    return std::make_unique<Client>(io_, host.ip, host.port, greeting, wire_);
  }

 private:
  Io& io_;
  const Wire wire_;
};

}  // namespace harness
