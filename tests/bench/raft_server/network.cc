#include "tests/bench/raft_server/network.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "tests/bench/raft_server/check.h"

namespace raft_server {
namespace {

// A new connection gets through sooner after a partition than one that has backed off.
constexpr int kUnacknowledgedMillis = 1000;

void set_option(int socket, int level, int name, int value) {
  check(setsockopt(socket, level, name, &value, sizeof value), "setsockopt");
}

int open_socket() {
  const int opened = check(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), "socket");
  set_option(opened, IPPROTO_TCP, TCP_NODELAY, 1);
  return opened;
}

sockaddr_in parse_address(const std::string& text) {
  const size_t colon = text.find(':');
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = inet_addr(text.substr(0, colon).c_str());
  address.sin_port = htons(to_number(text.substr(colon + 1)));
  return address;
}

}  // namespace

Network::Network(int64_t self, Words addresses) : addresses_(std::move(addresses)), listener_(open_socket()) {
  const sockaddr_in own = parse_address(address(self));
  set_option(listener_, SOL_SOCKET, SO_REUSEADDR, 1);
  check(bind(listener_, reinterpret_cast<const sockaddr*>(&own), sizeof own), "bind");
  check(listen(listener_, SOMAXCONN), "listen");
}

std::vector<Request> Network::receive(std::chrono::milliseconds timeout) {
  std::vector<pollfd> polled;
  std::vector<ConnectionId> ids;
  for (const auto& [id, connection] : connections_) {
    polled.push_back({connection.socket, static_cast<short>(POLLIN | (connection.is_blocked ? POLLOUT : 0)), 0});
    ids.push_back(id);
  }
  polled.push_back({listener_, POLLIN, 0});
  std::vector<Request> requests;
  if (poll(polled.data(), polled.size(), static_cast<int>(timeout.count())) <= 0) return requests;

  for (size_t i = 0; i < ids.size(); ++i) {
    if (polled[i].revents & POLLOUT) connections_[ids[i]].is_blocked = false;
    if ((polled[i].revents & ~POLLOUT) && !read_requests(ids[i], requests)) drop(ids[i]);
  }
  if (polled.back().revents != 0) {
    const int accepted = accept4(listener_, nullptr, nullptr, SOCK_NONBLOCK);
    if (accepted >= 0) connections_[++last_id_].socket = accepted;
  }
  return requests;
}

// Returns false if the connection has ended.
bool Network::read_requests(ConnectionId id, std::vector<Request>& requests) {
  Connection& connection = connections_[id];
  std::array<char, 65536> buffer;
  const ssize_t size = read(connection.socket, buffer.data(), buffer.size());
  if (size <= 0) return size < 0 && errno == EAGAIN;
  connection.input.append(buffer.data(), size);
  std::string_view rest = connection.input;
  while (auto words = take_words(rest)) requests.push_back({id, std::move(*words)});
  connection.input.erase(0, connection.input.size() - rest.size());
  return true;
}

void Network::send_to(int64_t node, const Words& words) {
  Connection& connection = connections_[-node];
  connection.output += encode(words);
  if (connection.socket >= 0) return;
  connection.socket = open_socket();
  connection.is_blocked = true;
  set_option(connection.socket, IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMillis);
  const sockaddr_in peer = parse_address(address(node));
  const int result = connect(connection.socket, reinterpret_cast<const sockaddr*>(&peer), sizeof peer);
  if (result < 0 && errno != EINPROGRESS) drop(-node);
}

void Network::answer(ConnectionId client, const std::string& bytes) {
  if (const auto found = connections_.find(client); found != connections_.end()) found->second.output += bytes;
}

void Network::flush() {
  std::vector<ConnectionId> broken;
  for (auto& [id, connection] : connections_) {
    if (connection.output.empty() || connection.is_blocked) continue;
    const ssize_t size = send(connection.socket, connection.output.data(), connection.output.size(), MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN) broken.push_back(id);
    if (size > 0) connection.output.erase(0, size);
    connection.is_blocked = !connection.output.empty();
  }
  for (const ConnectionId id : broken) drop(id);
}

void Network::drop(ConnectionId id) {
  close(connections_[id].socket);
  connections_.erase(id);
}

}  // namespace raft_server
