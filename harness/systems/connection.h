// One connection of one client to one node: over TCP (client.h), or simulated.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "harness/systems/system.h"

namespace harness {

class Connection {
 public:
  struct Outcome {
    bool answered = false;
    Reply reply;                                 // valid only if the request was answered
    Script::Loss loss = Script::Loss::kNotSent;  // valid only if the request was not answered
    std::string why;
  };
  using Done = std::function<void(Outcome)>;

  virtual ~Connection() = default;

  // One request at a time, each with a deadline. `done` is called exactly once, from the loop, never from inside this
  // call. The connection must not be destroyed while a request is open unless `cancel` was called.
  virtual void send(const Request& request, std::chrono::milliseconds timeout, Done done) = 0;
  // Pipelining: makes the next send() write `request` too, right behind the request of that send(). When that send() is
  // answered, call await_behind() next; otherwise the answer to `request` is dropped. Returns false if the connection
  // cannot pipeline.
  virtual bool send_behind(const Request& /*request*/) { return false; }
  // Waits for the answer to the request that was given to send_behind(). Call this only after the request ahead of the
  // pipelined one was answered.
  virtual void await_behind(std::chrono::milliseconds /*timeout*/, const Done& /*done*/) {}
  virtual void cancel() = 0;  // closes the connection; `done` of an open request is not called
};

// Makes connections. A connection connects lazily, at its first request or at the first request after a loss, and then
// sends `greeting`. After a time-out a connection closes itself: RESP has no request ids, so a late reply would be
// taken for the answer to the next request.
class Connector {
 public:
  virtual ~Connector() = default;
  // `client` is the number of the client that owns the connection, or 0 for the harness itself. A simulated world uses
  // this number to tell which client sent a request.
  virtual std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting,
                                              uint64_t client) = 0;
  // A hint that this client will connect soon, so that a slow client program can be started early.
  virtual void expect(uint64_t /*client*/, const Host& /*host*/) {}
};

}  // namespace harness
