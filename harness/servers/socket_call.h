// What the handlers of calls on TCP and UDP sockets share.
#pragma once

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "harness/servers/kernel.h"
#include "harness/vtime/calls.h"

namespace harness::servers {

// A call whose first argument is a socket of the simulated network.
struct SocketCall {
  Kernel& kernel;
  const vtime::Call& call;
  const Fd& near;
  Socket& socket;
  const vtime::Tracee& tracee = call.tracee;

  sockaddr_in address() const { return tracee.get<sockaddr_in>(tracee.argument(1)); }
  // Returns the errno of a call that sends a datagram, or prepares to. A program may miss what is outside the world.
  int noting_outside(int error) const {
    if (error == ENETUNREACH) kernel.withhold("UDP to other machines");
    return error;
  }
  bool blocks() const { return (::fcntl(near.get(), F_GETFL) & O_NONBLOCK) == 0; }
  // Waits as long as the option `timeout` allows, and then fails with `error`.
  vtime::Outcome repeat_when(short events, int timeout, int error, int argument = 0) const {
    const std::chrono::milliseconds limit(socket.option(SOL_SOCKET, timeout));
    vtime::Wait wait{.what = vtime::Wait::For::kDescriptors};
    if (limit.count() > 0) wait.until = kernel.waiting_until.try_emplace(tracee.id(), call.after(limit)).first->second;
    if (wait.until <= call.scheduler.now) return call.answer(-error);
    wait.add_descriptor(call.process, tracee.int_argument(argument), events);
    wait.signals_end_call = limit.count() == 0;
    call.run_instead(SYS_getpid, {});  // takes the thread to the exit of its call
    return call.repeat_after(std::move(wait));
  }
  vtime::Outcome ends(vtime::Outcome outcome) const {
    if (outcome != vtime::Outcome::kLeft) kernel.waiting_until.erase(tracee.id());
    return outcome;
  }
  // Fills the buffer that an argument names. The next argument names its size.
  template <typename T>
  void report(int argument, const T& value) const {
    if (tracee.argument(argument) == 0) return;
    const auto size = std::min<socklen_t>(sizeof value, tracee.get<socklen_t>(tracee.argument(argument + 1)));
    tracee.write(tracee.argument(argument), &value, size);
    tracee.put(tracee.argument(argument + 1), size);
  }
  void report(Endpoint end) const { report(1, end.address()); }
};

}  // namespace harness::servers
