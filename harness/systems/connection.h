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
    Reply reply;                                 // if answered
    Script::Loss loss = Script::Loss::kNotSent;  // if not answered
    std::string why;
  };
  using Done = std::function<void(Outcome)>;

  virtual ~Connection() = default;

  // One request at a time, each with a deadline. `done` is called exactly once, from the loop, never from inside this
  // call. The connection must not be destroyed while a request is open unless `cancel` was called.
  virtual void send(const Request& request, std::chrono::milliseconds timeout, Done done) = 0;
  // Pipelining: makes the next send() also write this request, right behind its own. When that send() is answered, call
  // await_behind() next, or the answer to this request is dropped. Returns false if the connection cannot pipeline.
  virtual bool send_behind(const Request& /*request*/) { return false; }
  // Waits for the answer to the request of send_behind(). Call it only after the request before it was answered.
  virtual void await_behind(std::chrono::milliseconds /*timeout*/, const Done& /*done*/) {}
  virtual void cancel() = 0;  // closes the connection; `done` of an open request is not called
};

// Makes connections. They connect lazily: at the first request, or the first after a loss, and send `greeting` then.
// After a time-out a connection closes itself: RESP has no request ids, and a late reply would answer the next request.
class Connector {
 public:
  virtual ~Connector() = default;
  // `client`: the same number for all connections of one client of the run (0: the harness itself), so that a simulated
  // world can tell whose requests these are.
  virtual std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting,
                                              uint64_t client) = 0;
  // A hint that this client will connect soon, so that a slow client program can be started early.
  virtual void expect(uint64_t /*client*/, const Host& /*host*/) {}
};

}  // namespace harness
