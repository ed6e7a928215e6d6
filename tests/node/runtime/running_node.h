// Runs a Runtime with a FakeCore on its own thread, listening on 127.0.0.1. The destructor stops it.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "node/runtime/runtime.h"
#include "tests/node/runtime/fake_core.h"

namespace node {

class RunningNode {
 public:
  // The defaults are the name n1, any free port and memory storage. The core requests `links` at start-up.
  explicit RunningNode(RuntimeOptions options = {}, Links links = {});
  ~RunningNode();

  int port() const { return port_; }
  int stop();  // stops the runtime, and returns its exit code
  int wait();  // waits for the runtime to end by itself, and returns its exit code

 private:
  FakeCore core_;
  std::unique_ptr<Runtime> runtime_;
  int port_ = 0;
  int code_ = -1;
  std::thread thread_;
};

Address loopback_address(int port);

}  // namespace node
