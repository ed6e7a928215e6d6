#include "node/runtime/server.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "node/options.h"
#include "node/runtime/log.h"

namespace node {

namespace {

constexpr int kBacklog = 1024;
constexpr int kAcceptsPerTurn = 64;
// Connections reserved for each peer, so that peers can connect when max_clients is reached.
constexpr size_t kReservedPerPeer = 4;
constexpr auto kComplainEvery = std::chrono::seconds(10);
constexpr auto kAcceptPause = std::chrono::milliseconds(100);

std::expected<Fd, std::string> open_listener(const Address& address) {
  Fd fd(socket(address.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd) return std::unexpected(fmt::format("cannot open a socket: {}", strerror(errno)));
  set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
  if (bind(fd.get(), address.get(), address.length()) != 0 || ::listen(fd.get(), kBacklog) != 0) {
    return std::unexpected(fmt::format("cannot listen on {}: {}", address.text(), strerror(errno)));
  }
  return fd;
}

std::expected<Fd, std::string> adopt_listener(int inherited) {
  const auto trouble = [inherited](const std::string& why) {
    return std::unexpected(fmt::format("inherited file descriptor {}: {}", inherited, why));
  };
  int type = 0;
  socklen_t length = sizeof type;
  if (getsockopt(inherited, SOL_SOCKET, SO_TYPE, &type, &length) != 0) return trouble(strerror(errno));
  if (type != SOCK_STREAM) return trouble("not a TCP socket");
  if (const auto address = Address::of_socket(inherited); !address) return trouble(address.error());
  // Calling listen() on a socket that already listens is harmless.
  if (::listen(inherited, kBacklog) != 0) return trouble(fmt::format("cannot listen: {}", strerror(errno)));
  if (fcntl(inherited, F_SETFD, FD_CLOEXEC) != 0 ||
      fcntl(inherited, F_SETFL, fcntl(inherited, F_GETFL) | O_NONBLOCK) != 0) {
    return trouble(strerror(errno));
  }
  return Fd(inherited);
}

}  // namespace

Server::Server(event_base* base, ServerOptions options, Inbox* inbox) : base_(base), options_(std::move(options)) {
  host_.inbox = inbox;
  host_.wants_flush = [this](Connection& connection) { to_flush_.push_back(&connection); };
  host_.is_gone = [this](Connection& connection) { gone_.push_back(connection.id()); };
  host_.admit_peer = [this](Connection& newcomer, const Greeting& greeting) { return admit_peer(newcomer, greeting); };
  host_.name = options_.name;
  host_.limits = options_.limits;
}

Server::~Server() = default;

std::expected<void, std::string> Server::listen() {
  std::expected<Fd, std::string> listener = open_listener(options_.listen);
  if (!listener) return std::unexpected(listener.error());
  const auto bound = Address::of_socket(listener->get());
  if (!bound) return std::unexpected(bound.error());
  options_.listen = *bound;
  add_listener(std::move(*listener));
  if (options_.inherited_fd < 0) return {};
  std::expected<Fd, std::string> inherited = adopt_listener(options_.inherited_fd);
  if (!inherited) return std::unexpected(inherited.error());
  add_listener(std::move(*inherited));
  return {};
}

std::string Server::inherited_address() const {
  if (listeners_.size() < 2) return "";
  const auto address = Address::of_socket(listeners_[1]->fd.get());
  return address ? address->text() : "";
}

void Server::add_listener(Fd fd) {
  auto listener = std::make_unique<Listener>();
  listener->readable.reset(event_new(base_, fd.get(), EV_READ | EV_PERSIST, &Server::on_accept, this));
  const auto resume = [](evutil_socket_t, short, void* readable) { event_add(static_cast<event*>(readable), nullptr); };
  listener->resume.reset(evtimer_new(base_, resume, listener->readable.get()));
  event_add(listener->readable.get(), nullptr);
  listener->fd = std::move(fd);
  listeners_.push_back(std::move(listener));
}

void Server::on_accept(evutil_socket_t fd, short, void* self) { static_cast<Server*>(self)->accept_some(fd); }

void Server::accept_some(int listening_fd) {
  const int listener = listeners_.size() > 1 && listeners_[1]->fd.get() == listening_fd ? 1 : 0;
  const size_t all_seats = options_.max_clients + kReservedPerPeer * (expected_peers_ + 1);  // one may join
  for (int i = 0; i < kAcceptsPerTurn; ++i) {
    Fd fd(accept4(listening_fd, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!fd) {
      if (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM) pause_accepting(listening_fd);
      return;
    }
    std::string refusal;
    if (connections_.size() >= options_.max_clients) {
      const size_t seated = std::ranges::count_if(connections_, [](auto& each) { return !each.second->is_surplus(); });
      if (seated >= options_.max_clients || connections_.size() >= all_seats)
        refusal = fmt::format("ERR max number of clients reached: {} are connected", seated);
    }
    if (connections_.size() >= all_seats) {
      // Even the seats for peers are in use. The newcomer may be a peer, so the silent client that has waited longest
      // gives way. Accept no more in this turn: a peer's greeting must be read before its connection is the oldest.
      const auto age = [](const auto& entry) { return entry.second->is_surplus() ? entry.first : UINT64_MAX; };
      Connection& oldest = *std::ranges::min_element(connections_, {}, age)->second;
      const std::string error = "-" + refusal + "\r\n";
      send(oldest.is_surplus() ? oldest.fd() : fd.get(), error.data(), error.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (!oldest.is_surplus()) continue;
      oldest.drop();
      i = kAcceptsPerTurn;
    }
    set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    // Enable TCP keepalive, to detect within about two minutes a client that vanished without closing its connection.
    set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, 60);
    set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, 15);
    set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, 4);
    const ClientId id = next_client_++;
    if (refusal.empty()) {
      const auto text = [](const auto& address) { return address ? address->text() : ""; };
      host_.inbox->first.emplace_back(
          ClientCame{id, text(Address::of_other_end(fd.get())), text(Address::of_socket(fd.get()))});
    }
    connections_.emplace(id,
                         std::make_unique<Connection>(base_, std::move(fd), id, listener, host_, std::move(refusal)));
  }
}

void Server::pause_accepting(int listening_fd) {
  const auto now = std::chrono::steady_clock::now();
  if (now >= complain_again_at_) {
    log_line(options_.name, fmt::format("cannot accept connections: {}", strerror(errno)));
    complain_again_at_ = now + kComplainEvery;
  }
  for (const auto& listener : listeners_) {
    if (listener->fd.get() != listening_fd) continue;
    event_del(listener->readable.get());
    const timeval pause = to_timeval(kAcceptPause);
    event_add(listener->resume.get(), &pause);
  }
}

std::string Server::refusal_of(const std::string& name, const Origin& origin) const {
  if (!good_name(name) || (name == options_.name && origin.disk.is_null())) {
    return fmt::format("ERR PEER {} is not the name of another node", name);
  }
  return known_.self.disk.is_null() ? "" : refusal(known_, options_.name, name, origin);
}

std::string Server::admit_peer(Connection& newcomer, const Greeting& greeting) {
  std::string why = refusal_of(greeting.name, greeting.origin);
  std::vector<Connection*> older;
  for (const auto& [id, connection] : connections_) {
    const Greeting& theirs = connection->greeting();
    if (connection.get() == &newcomer || theirs.name != greeting.name) continue;
    const bool same_process = theirs.life == greeting.life;
    // If another process of that name is alive, two nodes have the same name.
    if (why.empty() && !same_process && connection->is_alive())
      why = refusal_of_second(greeting.name, theirs.origin, greeting.origin);
    if (!same_process || theirs.for_heartbeats == greeting.for_heartbeats) older.push_back(connection.get());
  }
  // Close the connections that the new one replaces, because a partition can leave them half open for hours.
  if (why.empty()) std::ranges::for_each(older, &Connection::drop);
  if (!why.empty()) log_refusal(why);
  return why;
}

void Server::know(const KnownPeers& known) {
  if (known_ == known) return;
  known_ = known;
  for (const auto& entry : connections_) {
    Connection& connection = *entry.second;
    if (connection.peer().empty() || connection.gone()) continue;
    const std::string why = refusal_of(connection.peer(), connection.greeting().origin);
    if (why.empty()) continue;
    log_refusal(why);
    connection.drop();  // the peer is told why it was rejected when it reconnects
  }
}

// Logs each distinct refusal at most once in ten minutes, because a rejected peer retries several times per second.
void Server::log_refusal(const std::string& refusal) {
  constexpr auto kAgainAfter = std::chrono::minutes(10);
  constexpr size_t kMost = 1000;
  const auto now = std::chrono::steady_clock::now();
  if (refusals_.size() == kMost) refusals_.clear();
  const auto [told, first] = refusals_.try_emplace(refusal, now);
  if (!first && now - told->second < kAgainAfter) return;
  told->second = now;
  log_line(options_.name, fmt::format("refused: {}", refusal));
}

void Server::reply(Reply&& reply) {
  const auto found = connections_.find(reply.client);
  if (found != connections_.end()) found->second->reply(std::move(reply));
  limit_unread_replies();
}

void Server::limit_unread_replies() {
  const auto unsent = [](const auto& entry) { return entry.second->unsent_bytes(); };
  while (host_.unsent_bytes > options_.limits.all_unsent_bytes) {
    Connection& slowest = *std::ranges::max_element(connections_, {}, unsent)->second;
    const std::string why = fmt::format("clients have left more than {} bytes of replies unread, and this one {}",
                                        options_.limits.all_unsent_bytes, slowest.unsent_bytes());
    log_line(options_.name, "a client is disconnected: " + why);
    slowest.cut_off("TIMEOUT " + why + "; its unanswered requests may have happened");
  }
}

void Server::flush() {
  limit_unread_replies();
  // Iterate by index, because to_flush_ may grow: a connection that resumes reading may produce a reply, and append
  // itself to to_flush_.
  for (size_t i = 0; i < to_flush_.size(); ++i) to_flush_[i]->flush();
  to_flush_.clear();
  for (const ClientId id : gone_) {
    if (connections_.at(id)->known_to_core()) host_.inbox->clients.emplace_back(ClientGone{id});
    connections_.erase(id);
  }
  gone_.clear();
}

void Server::stop_accepting() {
  listeners_.clear();
  for (const auto& entry : connections_) entry.second->stop_reading();
}

void Server::flush_finally(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (true) {
    flush();
    std::vector<pollfd> waiting;
    for (const auto& entry : connections_) {
      if (entry.second->has_unsent()) waiting.push_back({entry.second->fd(), POLLOUT, 0});
    }
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    if (waiting.empty() || left.count() <= 0) return;
    poll(waiting.data(), waiting.size(), static_cast<int>(left.count()));
    for (const auto& entry : connections_) {
      if (entry.second->has_unsent()) entry.second->flush();
    }
  }
}

}  // namespace node
