// What the handlers of calls on TCP and UDP sockets share.
#pragma once

#include <sys/socket.h>

#include <algorithm>
#include <expected>
#include <string>
#include <vector>

#include "harness/simulation/linux/kernel.h"
#include "harness/virtual_time/calls.h"
#include "harness/virtual_time/transfers.h"

namespace harness::servers {

// What a call that reads or writes says about one message, in whichever form.
struct Message {
  vtime::Address name = 0;          // the place of the other side's address
  size_t name_size = 0;             // its size, for a call that sends
  vtime::Address name_size_at = 0;  // the place of its size, for a call that receives
  vtime::Address header = 0;        // of the calls that have a msghdr
  int flags = 0;
  std::vector<vtime::Buffer> buffers = {};
};
// `index` chooses among the messages of sendmmsg(2).
Message message_of(const vtime::Tracee& tracee, size_t index = 0);
Message name_of_message(const vtime::Tracee& tracee, size_t index = 0);  // without flags and buffers, which is quicker
int flags_of_message(const vtime::Tracee& tracee);

// A call on a socket of the simulated network. An int is an errno.
struct SocketCall {
  Kernel& kernel;
  const vtime::Call& call;
  const Fd& near;
  Socket& socket;
  const vtime::Tracee& tracee = call.tracee;

  bool is_tcp() const { return socket.option(SOL_SOCKET, SO_TYPE) == SOCK_STREAM; }
  bool blocks(int flags = 0) const;
  // Waits as long as the option `timeout` allows, and then fails with `error`.
  vtime::Outcome repeat_when(short events, int timeout, int error, int argument = 0) const;
  Handled ends(Handled outcome) const;  // forgets the deadline of repeat_when(), unless the thread waits
  vtime::Outcome deny(const std::string& what, int error) const;  // fails the call, and notes that on the time line

  std::expected<Endpoint, int> own_address() const;  // that of bind(2)
  std::expected<Endpoint, int> destination(vtime::Address address, size_t size) const;
  // Returns the errno of a call that sends a datagram, or prepares to. A program may miss what is outside the world.
  int noting_outside(int error) const;
  void report(Endpoint end, vtime::Address to, vtime::Address size_at) const;

  template <typename T>
  vtime::Outcome answer_option(const T& value) const {
    const auto size = std::min<socklen_t>(sizeof value, tracee.get<socklen_t>(tracee.argument(4)));
    tracee.write(tracee.argument(3), &value, size);
    tracee.put(tracee.argument(4), size);
    return call.answer(0);
  }
};

// A handler for calls whose first argument is a TCP or UDP socket.
template <vtime::Outcome (*kHandle)(const SocketCall&)>
Handled on_network(Kernel& kernel, const vtime::Call& call) {
  const Fd& near = call.first_descriptor();
  Socket* socket = kernel.tcp.find(inode_of_socket(call.first_status()));
  if (socket == nullptr) socket = kernel.udp.find(inode_of_socket(call.first_status()));
  if (socket == nullptr) return {};
  const SocketCall it{kernel, call, near, *socket};
  return it.ends(kHandle(it));
}

}  // namespace harness::servers
