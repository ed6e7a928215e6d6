// The calls by which a program could tell that its sockets are Unix sockets (tcp.h).
#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string>
#include <utility>

#include "harness/servers/socket_call.h"
#include "harness/vtime/injection.h"

namespace harness::servers {
namespace {

using vtime::Call;
using vtime::Outcome;

// Other sockets, such as Unix sockets, are real.
Handled on_other_socket(Kernel& kernel, const Call& call) {
  kernel.listens_on_unix |= call.tracee.call() == SYS_listen;
  if (call.tracee.call() != SYS_connect) return {};
  kernel.connects_to_unix = true;
  return Outcome::kPassed;
}

// It serves UDP sockets too, in the calls that datagram_calls.cc leaves to it.
template <Outcome (*kHandle)(const SocketCall&)>
Handled on_tcp(Kernel& kernel, const Call& call) {
  const Fd near = call.descriptor(0);
  Socket* socket = kernel.tcp.find(near);
  if (socket == nullptr) socket = kernel.udp.find(near);
  if (socket == nullptr) return on_other_socket(kernel, call);
  const SocketCall it{kernel, call, near, *socket};
  return it.ends(kHandle(it));
}

Handled on_socket(Kernel& kernel, const Call& call) {
  constexpr int kFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;
  const int family = call.tracee.int_argument(0), type = call.tracee.int_argument(1),
            protocol = call.tracee.int_argument(2);
  if (family == AF_INET6) {
    kernel.withhold("IPv6");
    return call.answer(-EAFNOSUPPORT);
  }
  if (family == AF_INET && (type & ~kFlags) == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP)) {
    kernel.uses_udp = true;
    if (const Fd near = return_unix_socket(call, type & kFlags, SOCK_SEQPACKET)) kernel.udp.open(near, kernel.user);
    return Outcome::kAnswered;
  }
  if (family != AF_INET || (type & ~kFlags) != SOCK_STREAM) return {};
  if (protocol != 0 && protocol != IPPROTO_TCP) return call.answer(-EPROTONOSUPPORT);
  if (const Fd near = return_unix_socket(call, type & kFlags)) kernel.tcp.open(near, kernel.user);
  return Outcome::kAnswered;
}

Outcome on_bind(const SocketCall& it) {
  return it.call.answer(-it.kernel.tcp.bind(it.socket, Endpoint::of(it.address())));
}

Outcome on_listen(const SocketCall& it) { return it.call.answer(-it.kernel.tcp.listen(it.socket)); }

Outcome on_connect(const SocketCall& it) {
  Socket& socket = it.socket;
  const bool is_new = socket.state == Socket::State::kNew;
  if (is_new || socket.state == Socket::State::kConnecting) {
    const int error = is_new ? it.kernel.tcp.connect(socket, it.near, Endpoint::of(it.address())) : EALREADY;
    return socket.state == Socket::State::kConnecting && it.blocks() ? it.repeat_when(POLLOUT, SO_SNDTIMEO, EINPROGRESS)
                                                                     : it.call.answer(-error);
  }
  const bool is_first = std::exchange(socket.owes_result, false);
  if (socket.state != Socket::State::kClosed) return it.call.answer(is_first ? 0 : -EISCONN);
  if (!is_first) return it.kernel.refuse("connects a socket again whose connection has failed");
  return it.call.answer(socket.error != 0 ? -std::exchange(socket.error, 0) : -ECONNABORTED);
}

Outcome on_accept(const SocketCall& it) {
  pollfd shut_down{it.near.get(), POLLRDHUP, 0};
  if (it.socket.state != Socket::State::kListening || ::poll(&shut_down, 1, 0) > 0) return it.call.answer(-EINVAL);
  if (it.socket.backlog.empty())
    return it.blocks() ? it.repeat_when(POLLIN, SO_RCVTIMEO, EAGAIN) : it.call.answer_in_vain(-EAGAIN);
  const int flags = it.tracee.call() == SYS_accept4 ? it.tracee.int_argument(3) : 0;
  if (const Fd near = return_unix_socket(it.call, flags))
    it.report(it.kernel.tcp.accept(it.socket, it.near, near).remote);
  return Outcome::kAnswered;
}

Outcome on_getsockname(const SocketCall& it) {
  it.report(it.socket.local);
  return it.call.answer(0);
}

Outcome on_getpeername(const SocketCall& it) {
  if (it.socket.state != Socket::State::kOpen) return it.call.answer(-ENOTCONN);
  it.report(it.socket.remote);
  return it.call.answer(0);
}

Outcome on_setsockopt(const SocketCall& it) {
  const int level = it.tracee.int_argument(1), name = it.tracee.int_argument(2);
  const auto is = [&](int option) { return level == SOL_SOCKET && name == option; };
  int value = it.tracee.get<int>(it.tracee.argument(3));
  if (is(SO_LINGER)) value = value == 0 ? -1 : it.tracee.get<linger>(it.tracee.argument(3)).l_linger;
  if (is(SO_RCVTIMEO) || is(SO_SNDTIMEO)) {  // kept in milliseconds
    const auto time = it.tracee.get<timeval>(it.tracee.argument(3));
    value = static_cast<int>(std::clamp(time.tv_sec, 0L, 1'000'000L) * 1000 + (time.tv_usec % 1'000'000 + 999) / 1000);
  }
  it.kernel.tcp.set_option(it.socket, level, name, value);
  return is(SO_LINGER) || is(SO_RCVTIMEO) ? Outcome::kPassed : it.call.answer(0);
}

Outcome on_getsockopt(const SocketCall& it) {
  const int level = it.tracee.int_argument(1), name = it.tracee.int_argument(2);
  const auto is = [&](auto... options) { return level == SOL_SOCKET && ((name == options) || ...); };
  if (is(SO_TYPE, SO_SNDBUF, SO_RCVBUF, SO_LINGER, SO_RCVTIMEO)) return Outcome::kPassed;
  if (is(SO_SNDTIMEO)) {
    const long milliseconds = it.socket.option(level, name);
    it.report(3, timeval{milliseconds / 1000, milliseconds % 1000 * 1000});
    return it.call.answer(0);
  }
  it.report(3, is(SO_ERROR)        ? std::exchange(it.socket.error, 0)
               : is(SO_DOMAIN)     ? AF_INET
               : is(SO_ACCEPTCONN) ? int{it.socket.state == Socket::State::kListening}
                                   : it.socket.option(level, name));
  return it.call.answer(0);
}

// SIOCOUTQ counts the bytes that the peer has not acknowledged.
Handled on_ioctl(Kernel& kernel, const Call& call) {
  if (call.tracee.int_argument(1) != SIOCOUTQ) return {};
  const Socket* socket = kernel.tcp.find(call.descriptor(0));
  if (socket == nullptr) return Outcome::kPassed;
  int unread = 1;  // the far end always keeps one byte
  ::ioctl(socket->far.get(), FIONREAD, &unread);
  call.tracee.put(call.tracee.argument(2), std::max(0, unread - 1) + static_cast<int>(socket->in_flight));
  return call.answer(0);
}

// The kernel would pass whole pages to the Unix socket. The one byte that the far end keeps would then pin so much of
// the buffer that the socket is never writable again. So the harness copies the bytes, as far as the window allows.
long copy_to_socket(Tcp& tcp, Socket& socket, const Fd& near, const Fd& source, off_t* offset, uint64_t size) {
  uint64_t copied = 0;
  std::string piece(64 << 10, '\0');  // a writable socket has room for so much
  std::array<pollfd, 2> ends = {{{near.get(), POLLOUT, 0}, {source.get(), POLLIN, 0}}};
  while (copied < size && ::poll(ends.data(), ends.size(), 0) == 2 && ends[0].revents == POLLOUT) {
    const size_t most = std::min(piece.size(), size - copied);
    const ssize_t got = offset == nullptr ? ::read(source.get(), piece.data(), most)
                                          : ::pread(source.get(), piece.data(), most, *offset);
    if (got < 0 && copied == 0) return -errno;
    if (got <= 0) break;
    if (::send(near.get(), piece.data(), static_cast<size_t>(got), MSG_DONTWAIT | MSG_NOSIGNAL) < 0) return -errno;
    copied += static_cast<size_t>(got);
    if (offset != nullptr) *offset += got;
    tcp.collect(socket);
  }
  return static_cast<long>(copied);
}

// sendfile(2) and splice(2), by the places of their arguments.
template <int kSocket, int kSource, int kOffset, int kSize>
Handled on_transfer(Kernel& kernel, const Call& call) {
  const Fd near = call.descriptor(kSocket), source = call.descriptor(kSource);
  Socket* socket = kernel.tcp.find(near);
  if (socket == nullptr || !source) return {};
  const SocketCall it{kernel, call, near, *socket};
  pollfd room{near.get(), POLLOUT, 0}, input{source.get(), POLLIN, 0};
  if (::poll(&input, 1, 0) <= 0) {
    const bool hurries = call.tracee.call() == SYS_splice && (call.tracee.argument(5) & SPLICE_F_NONBLOCK) != 0;
    if (hurries || (::fcntl(source.get(), F_GETFL) & O_NONBLOCK) != 0) return call.answer_in_vain(-EAGAIN);
    return it.repeat_when(POLLIN, 0, EAGAIN, kSource);
  }
  kernel.tcp.collect(*socket);
  if (::poll(&room, 1, 0) <= 0) {  // -1 if nothing is ready and a tick of the supervisor comes
    return it.ends(it.blocks() ? it.repeat_when(POLLOUT, SO_SNDTIMEO, EAGAIN, kSocket) : call.answer_in_vain(-EAGAIN));
  }
  kernel.waiting_until.erase(call.tracee.id());
  if (room.revents != POLLOUT) return Outcome::kPassed;  // the kernel reports the error
  const vtime::Address place = call.tracee.argument(kOffset);
  auto offset = call.tracee.get<off_t>(place);
  const long copied =
      copy_to_socket(kernel.tcp, *socket, near, source, place == 0 ? nullptr : &offset, call.tracee.argument(kSize));
  call.tracee.put(place, offset);
  return call.answer(copied);
}

constexpr KernelHandler kSocketHandlers[] = {
    {SYS_socket, on_socket},
    {SYS_sendfile, on_transfer<0, 1, 2, 3>},
    {SYS_splice, on_transfer<2, 0, 1, 4>},
    {SYS_ioctl, on_ioctl},
    {SYS_bind, on_tcp<on_bind>},
    {SYS_listen, on_tcp<on_listen>},
    {SYS_connect, on_tcp<on_connect>},
    {SYS_accept, on_tcp<on_accept>},
    {SYS_accept4, on_tcp<on_accept>},
    {SYS_getsockname, on_tcp<on_getsockname>},
    {SYS_getpeername, on_tcp<on_getpeername>},
    {SYS_setsockopt, on_tcp<on_setsockopt>},
    {SYS_getsockopt, on_tcp<on_getsockopt>},
};

}  // namespace

std::span<const KernelHandler> socket_handlers() { return kSocketHandlers; }

Fd return_unix_socket(const Call& call, int flags, int type) {
  const long made = call.run_instead(SYS_socket, {AF_UNIX, static_cast<uint64_t>(type | flags), 0});
  return made < 0 ? Fd() : vtime::borrow_descriptor(call.process.pidfd, static_cast<int>(made));
}

}  // namespace harness::servers
