#include "harness/simulation/linux/udp.h"

#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <utility>

namespace harness::servers {
namespace {

// Linux counts the bookkeeping of each datagram against the buffer too.
constexpr size_t kReceiveBuffer = 212'992, kOverhead = 768;

Endpoint source_of(const Socket& socket, Endpoint remote) {
  const uint32_t chosen = remote.is_loopback() ? INADDR_LOOPBACK : socket.user->host;
  return {socket.local.ip == INADDR_ANY ? chosen : socket.local.ip, socket.local.port};
}

}  // namespace

UdpSocket& Udp::open(const Fd& near, std::shared_ptr<SocketUser> user) {
  const auto is_closed = [](const Shared& each) { return !each->far; };
  std::erase_if(sockets_, is_closed);
  std::erase_if(by_inode_, [&](const auto& each) { return is_closed(each.second); });
  UdpSocket& socket = *(by_inode_[inode_of_socket(near)] = sockets_.emplace_back(std::make_shared<UdpSocket>()));
  socket.user = std::move(user);
  socket.far = sandbox_.far_end_of(near);
  if (!socket.far) world_.refuse(errno_text("the harness cannot create another socket"));
  socket.watch = world_.watch(socket.far.get(), EPOLLIN | EPOLLET, [this, &socket](uint32_t events) {
    collect(socket);
    if ((events & EPOLLHUP) == 0) return;
    socket.watch.reset();
    socket.far.close();
  });
  return socket;
}

UdpSocket* Udp::find(ino_t near) {
  const auto found = by_inode_.find(near);
  return found == by_inode_.end() ? nullptr : found->second.get();
}

int Udp::bind(UdpSocket& socket, Endpoint local) {
  if (const int error = socket.why_not_bound_to(local)) return error;
  const auto collides = [&](const Shared& other) {
    return other->is_bound_to(socket.user->host, local) && other->is_held() &&
           !socket.shares_flag(*other, SO_REUSEADDR) && !socket.shares_flag(*other, SO_REUSEPORT);
  };
  if (local.port != 0 && std::ranges::any_of(sockets_, collides)) return EADDRINUSE;
  if (local.port == 0) local.port = ephemeral_port(ports_used_[socket.user->host]++);
  socket.local = local;
  return 0;
}

int Udp::route(UdpSocket& socket, Endpoint& remote) {
  collect(socket);
  if (remote.ip == INADDR_ANY) remote.ip = INADDR_LOOPBACK;
  if (!network_.reaches(remote)) return ENETUNREACH;
  bind(socket, {.takes_ipv6 = socket.is_ipv6});
  return 0;
}

int Udp::connect(UdpSocket& socket, Endpoint remote) {
  if (const int error = route(socket, remote)) return error;
  socket.local = source_of(socket, remote);
  socket.remote = remote;
  socket.state = Socket::State::kOpen;
  return 0;
}

int Udp::send(UdpSocket& socket, Endpoint remote, std::string bytes) {
  if (const int error = route(socket, remote)) return error;
  transmit(socket, remote, std::move(bytes));
  return 0;
}

// Sends what has reached the near end unseen, as by sendfile(2).
void Udp::collect(UdpSocket& socket) {
  static char written[kLargest];
  for (ssize_t size = 0; (size = ::recv(socket.far.get(), written, sizeof written, MSG_DONTWAIT)) > 0;) {
    if (socket.state == Socket::State::kOpen) transmit(socket, socket.remote, std::string(written, written + size));
  }
}

void Udp::transmit(UdpSocket& socket, Endpoint remote, std::string bytes) {
  const Network::Link link = Network::link_to(remote, socket.user->host);
  world_.note(socket.user->name, fmt::format("{}:{} UDP", network_.name_of(link.second), remote.port), bytes);
  socket.user->has_sent = true;
  const uint64_t flow = world_.draw({hash_of(socket.user->name), remote.ip, remote.port, IPPROTO_UDP});
  const uint64_t drawn = sim::mix(flow + sent_[flow]++);
  const Instant due = std::max(world_.time(), socket.user->busy_until) + network_.latency(link, drawn);
  const auto own = std::ranges::find(sockets_, &socket, &Shared::get);
  const std::string_view type = network_.interception.note_message(link, world_.time());
  auto arrive = [this, link, remote, drawn, sender = *own,
                 datagram = Datagram{source_of(socket, remote), std::move(bytes)}] {
    if (!network_.passes(link, sim::mix(drawn)) || deliver(link.second, remote, datagram)) return;
    // Only a socket that is connected to the port learns that it is closed.
    if (sender->state != Socket::State::kOpen || sender->remote != remote ||
        !network_.passes({link.second, link.first}, Network::kNeverLost))
      return;
    signal(*sender);
    sender->error = ECONNREFUSED;
  };
  world_.at(due, [this, link, type, arrive = std::move(arrive)] {
    const Interception::Fate fate = network_.interception.fate_of(link, type);
    if (fate == Interception::Fate::kHold) return network_.interception.hold(arrive);
    if (fate != Interception::Fate::kLose) arrive();
  });
}

// Returns false if no socket has the address.
bool Udp::deliver(uint32_t host, Endpoint address, Datagram datagram) {
  const auto found = std::ranges::find_if(sockets_, [&](const Shared& each) {
    return each->is_bound_to(host, address) && each->is_held() &&
           (each->state != Socket::State::kOpen || each->remote == datagram.sender);
  });
  if (found == sockets_.end()) return false;
  UdpSocket& socket = **found;
  if (socket.buffered >= kReceiveBuffer) return true;
  signal(socket);
  socket.buffered += datagram.bytes.size() + kOverhead;
  socket.inbox.push_back(std::move(datagram));
  return true;
}

// Call before a socket gets a datagram or an error.
void Udp::signal(UdpSocket& socket) const {
  if (socket.inbox.empty() && socket.error == 0) ::send(socket.far.get(), "", 1, MSG_NOSIGNAL);
  if (socket.user->wake_by) socket.user->wake_by(world_.time());
}

int Udp::take(UdpSocket& socket, const Fd& near) {
  const int error = std::exchange(socket.error, 0);
  if (error == 0) {
    socket.buffered -= socket.inbox.front().bytes.size() + kOverhead;
    socket.inbox.pop_front();
  }
  if (char byte = 0; socket.inbox.empty()) ::recv(near.get(), &byte, 1, MSG_DONTWAIT);
  return error;
}

}  // namespace harness::servers
