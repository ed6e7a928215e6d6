// How the harness reaches a store: by connections of its own, and by programs that it starts. They are real
// (event_loop.h), or live in the simulated world (harness/simulation/linux/). The descriptors are real in both.
#pragma once

#include <netinet/in.h>

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/base/subprocess.h"

namespace harness {

class Io {
 public:
  virtual ~Io() = default;
  virtual Loop& loop() = 0;

  // As long as the Watch lives, the loop calls `call` whenever the descriptor is ready. `call` may destroy the Watch,
  // which must end before its descriptor.
  struct Watch {
    virtual ~Watch() = default;
  };
  enum class Ready { kToRead, kToWrite };
  virtual std::unique_ptr<Watch> watch(int descriptor, Ready ready, Loop::Call call) = 0;

  // Begins a TCP connection, whose socket never blocks. When that is ready to write, connect_error() tells the outcome.
  // Errors are values of errno.
  virtual std::expected<Fd, int> connect(const sockaddr_in& address) = 0;
  virtual int connect_error(const Fd& socket) = 0;

  // A program and its descendants, which end with this object.
  struct Program {
    virtual ~Program() = default;
    virtual bool has_ended() = 0;
    virtual Subprocess::End kill() = 0;
    virtual std::string why_not_executed() = 0;  // "" if it was
    virtual void wake() {}                       // call it after using one of the program's streams
  };
  using Started = std::expected<std::unique_ptr<Program>, std::string>;
  virtual Started start(const std::vector<std::string>& argv, const Subprocess::Options& options) = 0;
};

}  // namespace harness
