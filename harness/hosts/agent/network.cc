#include "harness/hosts/agent/network.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

namespace harness {
namespace {

union SocketAddress {
  sockaddr_in6 six;
  sockaddr_in four;
  sockaddr any;
};

// If the text is no address, the family is AF_UNSPEC, for which there is no socket.
SocketAddress socket_address(const std::string& text, uint16_t port) {
  SocketAddress address{};
  if (inet_pton(AF_INET, text.c_str(), &address.four.sin_addr) == 1) address.four.sin_family = AF_INET;
  if (inet_pton(AF_INET6, text.c_str(), &address.six.sin6_addr) == 1) address.six.sin6_family = AF_INET6;
  address.four.sin_port = htons(port);  // both families have it in the same place
  return address;
}

Fd socket_for(const SocketAddress& address) {
  return Fd(socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

int await_connection(const Fd& socket, std::chrono::steady_clock::time_point deadline) {
  pollfd done{.fd = socket.get(), .events = POLLOUT, .revents = 0};
  int ready = 0;
  do {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    ready = poll(&done, 1, static_cast<int>(std::max<int64_t>(0, left.count())));
  } while (ready < 0 && errno == EINTR);
  int error = ETIMEDOUT;
  socklen_t size = sizeof error;
  if (ready == 1) getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

}  // namespace

std::expected<std::vector<std::string>, std::string> own_addresses() {
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0) return errno_error("listing the addresses");
  std::vector<std::string> addresses;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    const int family = each->ifa_addr == nullptr ? AF_UNSPEC : each->ifa_addr->sa_family;
    char text[INET6_ADDRSTRLEN] = {};
    if (family == AF_INET)
      inet_ntop(family, &reinterpret_cast<sockaddr_in*>(each->ifa_addr)->sin_addr, text, sizeof text);
    if (family == AF_INET6)
      inet_ntop(family, &reinterpret_cast<sockaddr_in6*>(each->ifa_addr)->sin6_addr, text, sizeof text);
    if (text[0] != '\0' && !is_loopback(text)) addresses.emplace_back(text);
  }
  freeifaddrs(first);
  return addresses;
}

std::expected<Fd, std::string> listen_at(const std::string& address, uint16_t port) {
  const SocketAddress at = socket_address(address, port);
  Fd listener = socket_for(at);
  const int yes = 1;
  if (listener && setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
      bind(listener.get(), &at.any, sizeof at) == 0 && listen(listener.get(), SOMAXCONN) == 0)
    return listener;
  if (errno == EADDRNOTAVAIL) return Fd();
  return errno_error(fmt::format("listening at {}:{}", address, port));
}

std::vector<int> try_routes(const std::vector<std::pair<std::string, std::string>>& routes, uint16_t port,
                            std::chrono::milliseconds limit) {
  std::vector<Fd> sockets;
  std::vector<int> errors;
  for (const auto& [source, destination] : routes) {
    const SocketAddress from = socket_address(source, 0), to = socket_address(destination, port);
    const int probe = sockets.emplace_back(socket_for(to)).get();
    const linger reset{.l_onoff = 1, .l_linger = 0};  // so that no packet of this connection is sent again later
    const bool connected = probe >= 0 && setsockopt(probe, SOL_SOCKET, SO_LINGER, &reset, sizeof reset) == 0 &&
                           (source.empty() || bind(probe, &from.any, sizeof from) == 0) &&
                           connect(probe, &to.any, sizeof to) == 0;
    errors.push_back(connected ? 0 : errno);
  }
  const auto deadline = std::chrono::steady_clock::now() + limit;
  for (size_t i = 0; i < errors.size(); ++i) {
    if (errors[i] == EINPROGRESS) errors[i] = await_connection(sockets[i], deadline);
  }
  return errors;
}

}  // namespace harness
