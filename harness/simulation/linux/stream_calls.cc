// The calls that move bytes through a TCP socket. The kernel does that on the near end (tcp.h), but its errors would be
// those of a Unix socket. Programs decide by them whether a request may have been sent, so these are made here.
#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <string>

#include "harness/simulation/linux/socket_call.h"

namespace harness::servers {
namespace {

using vtime::Call;
using vtime::Outcome;
using SocketState = Socket::State;

// ---- Writing

// Handles a write to a socket that is not open, which `argument` names.
Handled unless_open(const SocketCall& it, int flags, int argument = 0) {
  it.kernel.tcp.before_write(it.socket);
  if (it.socket.state == SocketState::kOpen) return {};
  if (it.socket.state == SocketState::kConnecting) {
    return it.blocks(flags) ? it.repeat_when(POLLOUT, SO_SNDTIMEO, EAGAIN, argument) : it.call.answer_in_vain(-EAGAIN);
  }
  if (const int error = Tcp::take_error(it.socket, it.near); error != 0 && error != EPIPE)
    return it.call.answer(-error);
  if ((flags & MSG_NOSIGNAL) == 0) ::tgkill(it.call.process.id, it.tracee.id(), SIGPIPE);
  return it.call.answer(-EPIPE);
}

Outcome on_stream_write(const SocketCall& it) {
  constexpr unsigned kWritesPerCollection = 64;  // each write uses at least 1/260 of the near end's buffer
  const int flags = flags_of_message(it.tracee);
  if ((flags & MSG_OOB) != 0) return it.kernel.refuse("sends urgent data by MSG_OOB");
  if (const Handled not_open = unless_open(it, flags)) return *not_open;
  if (const Message named = name_of_message(it.tracee); named.name != 0 && named.name_size != 0)
    return it.kernel.refuse("names an address in a write to a TCP socket");
  if (++it.socket.writes % kWritesPerCollection == 0) it.kernel.tcp.collect(it.socket);
  return Outcome::kPassed;
}

Outcome on_shutdown(const SocketCall& it) {
  const int how = it.tracee.int_argument(1);
  if (how < SHUT_RD || how > SHUT_RDWR) return it.call.answer(-EINVAL);
  if (it.socket.state == SocketState::kListening || it.socket.state == SocketState::kConnecting) {
    if (how != SHUT_WR || it.socket.state == SocketState::kConnecting) ::shutdown(it.near.get(), SHUT_RDWR);
    return it.call.answer(0);
  }
  // Linux also shuts a socket down that is not connected. Programs wake the reader of a UDP socket in that way.
  const bool is_connected = it.socket.is_connected();
  if (is_connected || !it.is_tcp()) ::shutdown(it.near.get(), how);
  if (is_connected && how != SHUT_RD) it.socket.is_shut = true;
  return it.call.answer(is_connected ? 0 : -ENOTCONN);
}

// SIOCOUTQ counts the bytes that the peer has not acknowledged.
Handled on_ioctl(Kernel& kernel, const Call& call) {
  if (call.tracee.int_argument(1) != SIOCOUTQ) return {};
  const Socket* socket = kernel.tcp.find(inode_of_socket(call.first_status()));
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
  while (copied < size && events_of(near, POLLOUT) == POLLOUT && events_of(source, POLLIN) != 0) {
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
  Socket* socket = kernel.tcp.find(inode_of_socket(near));
  if (socket == nullptr || !source) return {};
  const SocketCall it{kernel, call, near, *socket};
  if (const Handled not_open = unless_open(it, 0, kSocket)) return it.ends(not_open);
  if (events_of(source, POLLIN) == 0) {
    const bool hurries = call.tracee.call() == SYS_splice && (call.tracee.argument(5) & SPLICE_F_NONBLOCK) != 0;
    if (hurries || (::fcntl(source.get(), F_GETFL) & O_NONBLOCK) != 0) return call.answer_in_vain(-EAGAIN);
    return it.repeat_when(POLLIN, 0, EAGAIN, kSource);
  }
  kernel.tcp.collect(*socket);
  const short room = events_of(near, POLLOUT);
  if (room == 0) {
    return it.ends(it.blocks() ? it.repeat_when(POLLOUT, SO_SNDTIMEO, EAGAIN, kSocket) : call.answer_in_vain(-EAGAIN));
  }
  kernel.waiting_until.erase(call.tracee.id());
  if (room != POLLOUT) return Outcome::kPassed;  // the kernel reports the error
  const vtime::Address place = call.tracee.argument(kOffset);
  auto offset = call.tracee.get<off_t>(place);
  const long copied =
      copy_to_socket(kernel.tcp, *socket, near, source, place == 0 ? nullptr : &offset, call.tracee.argument(kSize));
  call.tracee.put(place, offset);
  return call.answer(copied);
}

// ---- Reading

// For a read that does not have to wait any more. It is left to the kernel if that gives TCP's answer.
void finish_read(const Socket& socket, vtime::Tracee& tracee, const Fd& near) {
  if (static_cast<long>(tracee.registers.rax) > 0) return;  // MSG_WAITALL has moved bytes
  const Message named = name_of_message(tracee);
  long result = 0;
  if (int unread = 0;
      socket.state == SocketState::kClosed && ::ioctl(near.get(), FIONREAD, &unread) == 0 && unread == 0) {
    tracee.answer(result = socket.got_fin ? 0 : -Tcp::take_error(socket, near));
  } else if (named.name != 0) {
    result = tracee.run_instead(tracee);
  }
  if (named.name != 0 && result >= 0) tracee.put(named.name_size_at, socklen_t{0});  // TCP names no sender
}

Outcome on_stream_read(const SocketCall& it) {
  const Call& call = it.call;
  const int flags = flags_of_message(it.tracee);
  if (it.tracee.call() == SYS_read && it.tracee.argument(2) == 0) return Outcome::kPassed;
  if ((flags & MSG_ERRQUEUE) != 0) return call.answer(-EAGAIN);
  if (it.socket.state == SocketState::kListening) return call.answer(-ENOTCONN);
  if ((flags & MSG_OOB) != 0) return call.answer(-EINVAL);  // nobody can send any
  if (it.socket.state == SocketState::kNew) return call.answer(-ENOTCONN);
  if ((flags & MSG_TRUNC) != 0) return it.kernel.refuse("discards the input of a TCP socket by MSG_TRUNC");
  const Outcome outcome = vtime::handle_call(call);  // it takes `it.near` over
  if (outcome == Outcome::kLeft && call.thread.wait.what == vtime::Wait::For::kDescriptors) {
    call.thread.wait.on_ready = [&socket = it.socket](vtime::Tracee& tracee, const Fd& near) {
      finish_read(socket, tracee, near);
    };
  } else if (outcome == Outcome::kPassed) {
    finish_read(it.socket, call.tracee, it.socket.state == SocketState::kClosed ? call.descriptor(0) : Fd());
  }
  return outcome;
}

// Programs read many files before they make a socket.
template <Outcome (*kHandle)(const SocketCall&)>
Handled on_stream(Kernel& kernel, const Call& call) {
  Socket* socket = kernel.uses_tcp ? kernel.tcp.find(inode_of_socket(call.first_status())) : nullptr;
  if (socket == nullptr) return {};
  const SocketCall it{kernel, call, call.first_descriptor(), *socket};
  return it.ends(kHandle(it));
}

constexpr KernelHandler kStreamHandlers[] = {
    {SYS_write, on_stream<on_stream_write>},
    {SYS_writev, on_stream<on_stream_write>},
    {SYS_sendto, on_stream<on_stream_write>},
    {SYS_sendmsg, on_stream<on_stream_write>},
    {SYS_sendmmsg, on_stream<on_stream_write>},
    {SYS_sendfile, on_transfer<0, 1, 2, 3>},
    {SYS_splice, on_transfer<2, 0, 1, 4>},
    {SYS_shutdown, on_network<on_shutdown>},
    {SYS_ioctl, on_ioctl},
    {SYS_read, on_stream<on_stream_read>},
    {SYS_readv, on_stream<on_stream_read>},
    {SYS_recvfrom, on_stream<on_stream_read>},
    {SYS_recvmsg, on_stream<on_stream_read>},
};

}  // namespace

std::span<const KernelHandler> stream_handlers() { return kStreamHandlers; }

}  // namespace harness::servers
