#include "harness/simulation/linux/socket_call.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/syscall.h>

#include <cerrno>
#include <chrono>
#include <cstddef>
#include <utility>

namespace harness::servers {
namespace {

// The error is EADDRNOTAVAIL for an address that is really one of IPv6.
std::expected<Endpoint, int> endpoint_at(const SocketCall& it, vtime::Address place, size_t size) {
  const auto family = it.tracee.get<sa_family_t>(place);
  const bool takes_ipv4 = it.socket.option(IPPROTO_IPV6, IPV6_V6ONLY) == 0;
  if (!it.socket.is_ipv6 || (family == AF_INET && !it.is_tcp() && it.tracee.call() != SYS_bind)) {
    if (size < sizeof(sockaddr_in)) return std::unexpected(EINVAL);
    if (family != AF_INET && family != AF_UNSPEC) return std::unexpected(EAFNOSUPPORT);
    return Endpoint::of(it.tracee.get<sockaddr_in>(place));
  }
  if (size < offsetof(sockaddr_in6, sin6_scope_id)) return std::unexpected(EINVAL);
  if (family != AF_INET6) return std::unexpected(EAFNOSUPPORT);
  const auto given = it.tracee.get<sockaddr_in6>(place);
  if (IN6_IS_ADDR_UNSPECIFIED(&given.sin6_addr)) return Endpoint{INADDR_ANY, ntohs(given.sin6_port), takes_ipv4, true};
  if (IN6_IS_ADDR_V4MAPPED(&given.sin6_addr))
    return Endpoint{ntohl(given.sin6_addr.s6_addr32[3]), ntohs(given.sin6_port), takes_ipv4};
  it.kernel.withhold("an IPv6 address");
  return std::unexpected(EADDRNOTAVAIL);
}

}  // namespace

int flags_of_message(const vtime::Tracee& tracee) {
  const long call = tracee.call();
  if (call == SYS_read || call == SYS_readv || call == SYS_write || call == SYS_writev) return 0;
  return tracee.int_argument(call == SYS_sendmsg || call == SYS_recvmsg ? 2 : 3);
}

Message name_of_message(const vtime::Tracee& tracee, size_t index) {
  const long call = tracee.call();
  if (call == SYS_sendto || call == SYS_recvfrom)
    return {tracee.argument(4), static_cast<socklen_t>(tracee.argument(5)), tracee.argument(5)};
  if (call != SYS_sendmsg && call != SYS_recvmsg && call != SYS_sendmmsg && call != SYS_recvmmsg) return {};
  const vtime::Address place = tracee.argument(1) + index * sizeof(mmsghdr);
  const auto header = tracee.get<msghdr>(place);
  return {reinterpret_cast<vtime::Address>(header.msg_name), header.msg_namelen, place + offsetof(msghdr, msg_namelen),
          place};
}

Message message_of(const vtime::Tracee& tracee, size_t index) {
  Message message = name_of_message(tracee, index);
  message.flags = flags_of_message(tracee);
  const auto given = message.header == 0 ? vtime::Buffer{tracee.argument(1), tracee.argument(2)}
                                         : tracee.get<vtime::Buffer>(message.header + offsetof(msghdr, msg_iov));
  const bool is_array = message.header != 0 || tracee.call() == SYS_readv || tracee.call() == SYS_writev;
  message.buffers = is_array ? vtime::buffers_in(tracee, given) : std::vector{given};
  return message;
}

bool SocketCall::blocks(int flags) const {
  return (flags & MSG_DONTWAIT) == 0 && (::fcntl(near.get(), F_GETFL) & O_NONBLOCK) == 0;
}

vtime::Outcome SocketCall::repeat_when(short events, int timeout, int error, int argument) const {
  const std::chrono::milliseconds limit(socket.option(SOL_SOCKET, timeout));
  vtime::Wait wait{.what = vtime::Wait::For::kDescriptors};
  if (limit.count() > 0) wait.until = kernel.waiting_until.try_emplace(tracee.id(), call.after(limit)).first->second;
  if (wait.until <= call.scheduler.now) return call.answer(-error);
  wait.add_descriptor(call.process, tracee.int_argument(argument), events);
  wait.signals_end_call = limit.count() == 0;
  call.run_instead(SYS_getpid, {});  // takes the thread to the exit of its call
  return call.repeat_after(std::move(wait));
}

Handled SocketCall::ends(Handled outcome) const {
  if (outcome && outcome != vtime::Outcome::kLeft) kernel.waiting_until.erase(tracee.id());
  return outcome;
}

vtime::Outcome SocketCall::deny(const std::string& what, int error) const {
  kernel.withhold(what);
  return call.answer(-error);
}

std::expected<Endpoint, int> SocketCall::own_address() const {
  const auto own = endpoint_at(*this, tracee.argument(1), static_cast<socklen_t>(tracee.argument(2)));
  return own && !own->takes_ipv4 && !own->takes_ipv6 ? std::unexpected(EINVAL) : own;
}

std::expected<Endpoint, int> SocketCall::destination(vtime::Address address, size_t size) const {
  const auto other = endpoint_at(*this, address, static_cast<socklen_t>(size));
  if (!other) return other;
  if (!other->takes_ipv4) return std::unexpected(ENETUNREACH);
  return Endpoint{other->ip, other->port};
}

int SocketCall::noting_outside(int error) const {
  if (error == ENETUNREACH) kernel.withhold("UDP to other machines");
  return error;
}

void SocketCall::report(Endpoint end, vtime::Address to, vtime::Address size_at) const {
  const auto write = [&](const auto& address) {
    tracee.write(to, &address, std::min<size_t>(sizeof address, tracee.get<socklen_t>(size_at)));
    tracee.put(size_at, socklen_t{sizeof address});
  };
  if (to == 0) return;
  if (!socket.is_ipv6) return write(end.address());
  sockaddr_in6 mapped{AF_INET6, htons(end.port), 0, {}, 0};
  if (end.ip != INADDR_ANY) mapped.sin6_addr.s6_addr32[2] = htonl(0xffff);
  mapped.sin6_addr.s6_addr32[3] = htonl(end.ip);
  write(mapped);
}

}  // namespace harness::servers
