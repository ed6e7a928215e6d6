// The calls that send and receive on a UDP socket (udp.h). socket_calls.cc has those that it shares with TCP.
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "harness/servers/socket_call.h"
#include "harness/vtime/transfers.h"

namespace harness::servers {
namespace {

using vtime::Address;
using vtime::Buffer;

// What a call says about one datagram, in whichever form.
struct Message {
  std::vector<Buffer> buffers;
  int flags = 0;
  Address name = 0, name_size = 0;  // where the other side's address is, and the size of that place
  Address header = 0;               // of the calls that have a msghdr
};

// `index` chooses among those of sendmmsg(2).
Message message_of(const vtime::Tracee& tracee, size_t index = 0) {
  const Buffer given{tracee.argument(1), tracee.argument(2)};
  const long call = tracee.call();
  if (call == SYS_read) return {{given}};
  if (call == SYS_readv) return {vtime::buffers_in(tracee, given)};
  if (call == SYS_sendto || call == SYS_recvfrom)
    return {{given}, tracee.int_argument(3), tracee.argument(4), tracee.argument(5)};
  const Address header = given.begin + index * sizeof(mmsghdr);
  return {vtime::buffers_in(tracee, tracee.get<Buffer>(header + offsetof(msghdr, msg_iov))),
          tracee.int_argument(call == SYS_sendmsg || call == SYS_recvmsg ? 2 : 3),
          tracee.get<Address>(header + offsetof(msghdr, msg_name)), header + offsetof(msghdr, msg_namelen), header};
}

// Returns the number of bytes, or a negative errno.
long send_one(const SocketCall& it, UdpSocket& socket, const Message& message) {
  if (message.name == 0 && socket.state != Socket::State::kOpen) return -EDESTADDRREQ;
  if (socket.error != 0) return -Udp::take(socket, it.near);
  std::string bytes;
  for (const Buffer& buffer : message.buffers) {
    if (buffer.size > Udp::kLargest - bytes.size()) return -EMSGSIZE;
    bytes.resize(bytes.size() + buffer.size);
    if (!it.tracee.read(buffer.begin, bytes.data() + bytes.size() - buffer.size, buffer.size)) return -EFAULT;
  }
  const Endpoint to = message.name == 0 ? socket.remote : Endpoint::of(it.tracee.get<sockaddr_in>(message.name));
  const int error = it.noting_outside(it.kernel.udp.send(socket, to, bytes));
  return error != 0 ? -error : std::ssize(bytes);
}

Handled on_send(const SocketCall& it, UdpSocket& socket) {
  if (it.tracee.call() != SYS_sendmmsg) return it.call.answer(send_one(it, socket, message_of(it.tracee)));
  size_t sent = 0;
  for (; sent < std::min<size_t>(static_cast<unsigned>(it.tracee.int_argument(2)), UIO_MAXIOV); ++sent) {
    const Message message = message_of(it.tracee, sent);
    const long size = send_one(it, socket, message);
    if (size < 0) return it.call.answer(sent == 0 ? size : static_cast<long>(sent));
    it.tracee.put(message.header + offsetof(mmsghdr, msg_len), static_cast<unsigned>(size));
  }
  return it.call.answer(static_cast<long>(sent));
}

// Returns the result of the call.
long hand_over(const vtime::Tracee& tracee, const Message& message, const Datagram& datagram) {
  std::string_view rest = datagram.bytes;
  for (const Buffer& buffer : message.buffers) {
    const std::string_view part = rest.substr(0, buffer.size);
    tracee.write(buffer.begin, part.data(), part.size());
    rest.remove_prefix(part.size());
  }
  if (message.name != 0) {
    const sockaddr_in sender = datagram.sender.address();
    tracee.write(message.name, &sender, std::min<size_t>(sizeof sender, tracee.get<socklen_t>(message.name_size)));
    tracee.put(message.name_size, socklen_t{sizeof sender});
  }
  if (message.header != 0) {
    tracee.put(message.header + offsetof(msghdr, msg_controllen), size_t{0});
    tracee.put(message.header + offsetof(msghdr, msg_flags), rest.empty() ? 0 : int{MSG_TRUNC});
  }
  const long size = std::ssize(datagram.bytes) - ((message.flags & MSG_TRUNC) != 0 ? 0 : std::ssize(rest));
  if (tracee.call() != SYS_recvmmsg) return size;
  tracee.put(message.header + offsetof(mmsghdr, msg_len), static_cast<unsigned>(size));
  return 1;
}

Handled on_receive(const SocketCall& it, UdpSocket& socket) {
  const Message message = message_of(it.tracee);
  const bool blocks = it.blocks() && (message.flags & MSG_DONTWAIT) == 0;
  if ((message.flags & MSG_ERRQUEUE) != 0) return it.call.answer(-EAGAIN);
  if (it.tracee.call() == SYS_recvmmsg && blocks && (message.flags & MSG_WAITFORONE) == 0)
    return it.kernel.refuse("waits for several datagrams at once");
  if (socket.error != 0) return it.call.answer(-Udp::take(socket, it.near));
  if (socket.inbox.empty()) {
    if (pollfd shut_down{it.near.get(), POLLRDHUP, 0}; blocks && ::poll(&shut_down, 1, 0) > 0) return it.call.answer(0);
    return blocks ? it.repeat_when(POLLIN, SO_RCVTIMEO, EAGAIN) : it.call.answer_in_vain(-EAGAIN);
  }
  const long result = hand_over(it.tracee, message, socket.inbox.front());
  if ((message.flags & MSG_PEEK) == 0) Udp::take(socket, it.near);
  return it.call.answer(result);
}

Handled on_udp_bind(const SocketCall& it, UdpSocket& socket) {
  return it.call.answer(-it.kernel.udp.bind(socket, Endpoint::of(it.address())));
}

Handled on_udp_connect(const SocketCall& it, UdpSocket& socket) {
  if (it.address().sin_family != AF_UNSPEC)
    return it.call.answer(-it.noting_outside(it.kernel.udp.connect(socket, Endpoint::of(it.address()))));
  socket.state = Socket::State::kNew;
  return it.call.answer(0);
}

// The rest of getsockopt(2) is as for TCP.
Handled on_udp_option(const SocketCall& it, UdpSocket& socket) {
  const int name = it.tracee.int_argument(2);
  if (it.tracee.int_argument(1) != SOL_SOCKET || (name != SO_TYPE && name != SO_ERROR)) return {};
  it.report(3, name == SO_TYPE ? int{SOCK_DGRAM} : socket.error == 0 ? 0 : Udp::take(socket, it.near));
  return it.call.answer(0);
}

Handled on_stream_call(const SocketCall& it, UdpSocket& /*socket*/) { return it.call.answer(-EOPNOTSUPP); }

// Most programs never make such a socket, and their reads need not be looked at twice.
template <Handled (*kHandle)(const SocketCall&, UdpSocket&)>
Handled on_udp(Kernel& kernel, const vtime::Call& call) {
  const Fd near = kernel.uses_udp ? call.descriptor(0) : Fd();
  UdpSocket* socket = near ? kernel.udp.find(near) : nullptr;
  if (socket == nullptr) return {};
  const SocketCall it{kernel, call, near, *socket};
  const Handled handled = kHandle(it, *socket);
  return handled ? it.ends(*handled) : handled;
}

constexpr KernelHandler kDatagramHandlers[] = {
    {SYS_bind, on_udp<on_udp_bind>},         {SYS_connect, on_udp<on_udp_connect>},
    {SYS_getsockopt, on_udp<on_udp_option>}, {SYS_listen, on_udp<on_stream_call>},
    {SYS_accept, on_udp<on_stream_call>},    {SYS_accept4, on_udp<on_stream_call>},
    {SYS_sendto, on_udp<on_send>},           {SYS_sendmsg, on_udp<on_send>},
    {SYS_sendmmsg, on_udp<on_send>},         {SYS_read, on_udp<on_receive>},
    {SYS_readv, on_udp<on_receive>},         {SYS_recvfrom, on_udp<on_receive>},
    {SYS_recvmsg, on_udp<on_receive>},       {SYS_recvmmsg, on_udp<on_receive>},
};

}  // namespace

std::span<const KernelHandler> datagram_handlers() { return kDatagramHandlers; }

}  // namespace harness::servers
