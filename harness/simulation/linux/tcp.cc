#include "harness/simulation/linux/tcp.h"

#include <fmt/format.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <utility>

#include "nemesis/connections.h"

namespace harness::servers {
namespace {

using namespace std::chrono_literals;
using Kind = Socket::Segment::Kind;

// The kernel doubles this size. A Unix socket is writable until a quarter of that is used, so the filling keeps a
// connecting socket from being writable.
constexpr int kSendBuffer = 100'000;
constexpr size_t kFilling = 51'000;
constexpr size_t kWindow = 2 << 20;
constexpr Duration kAfterReceiver = 200us;  // by then an idle program has read what has arrived
constexpr uint64_t kNeverLost = Network::kNeverLost;
char scratch[8 * kSendBuffer];

Network::Link link_of(const Socket& socket) { return Network::link_to(socket.remote, socket.user->host); }

void skip(const Fd& socket, size_t bytes) { ::recv(socket.get(), scratch, bytes, MSG_DONTWAIT); }

void close_far_end(Socket& socket) {
  socket.watch.reset();
  socket.room.reset();
  if (!socket.far) return;  // what has arrived waits for accept(2)
  socket.far.close();
  std::string().swap(socket.received);
}

}  // namespace

int Socket::option(int level, int name, int otherwise) const {
  const auto found = options.find({level, name});
  return found == options.end() ? otherwise : found->second;
}

timeval Socket::timeout(int name) const {
  const long milliseconds = option(SOL_SOCKET, name);
  return {milliseconds / 1000, milliseconds % 1000 * 1000};
}

bool Socket::shares_flag(const Socket& other, int name) const {
  return option(SOL_SOCKET, name) != 0 && other.option(SOL_SOCKET, name) != 0;
}

bool Socket::is_held() const { return far && events_of(far) == 0; }

int Socket::why_not_bound_to(Endpoint address) const {
  if (local.port != 0) return EINVAL;
  return address.ip == INADDR_ANY || address.ip == user->host || address.is_loopback() ? 0 : EADDRNOTAVAIL;
}

ino_t inode_of_socket(const Fd& near) {
  struct stat status {};
  return ::fstat(near.get(), &status) == 0 ? inode_of_socket(status) : 0;
}

short events_of(const Fd& descriptor, short events) {
  pollfd asked{descriptor.get(), events, 0};
  return ::poll(&asked, 1, 0) > 0 ? asked.revents : short{0};
}

// ---- The calls of programs

Socket& Tcp::open(const Fd& near, std::shared_ptr<SocketUser> user) {
  Socket& socket = sockets_.emplace_back();
  socket.user = std::move(user);
  attach(socket, near);
  return socket;
}

// The far end always keeps one byte unread. Closing it then is a reset for the near end, and no end of file.
void Tcp::attach(Socket& socket, const Fd& near) {
  by_inode_[inode_of_socket(near)] = &socket;
  socket.far = sandbox_.far_end_of(near);
  if (!socket.far) return world_.refuse(errno_text("the harness cannot create another socket"));
  for (const int end : {near.get(), socket.far.get()})
    ::setsockopt(end, SOL_SOCKET, SO_SNDBUF, &kSendBuffer, sizeof kSendBuffer);
  ::send(near.get(), scratch, 1, MSG_DONTWAIT);
  socket.watch = world_.watch(socket.far.get(), EPOLLIN | EPOLLRDHUP | EPOLLET, [this, &socket](uint32_t events) {
    socket.events |= events;
    collect(socket);
  });
}

Socket* Tcp::find(ino_t near) {
  const auto found = by_inode_.find(near);
  return found == by_inode_.end() ? nullptr : found->second;
}

Socket* Tcp::listener_at(uint32_t host, Endpoint address) {
  const auto found = std::ranges::find_if(
      listeners_, [&](const Socket* each) { return each->is_bound_to(host, address) && each->is_held(); });
  return found == listeners_.end() ? nullptr : *found;
}

std::vector<Endpoint> Tcp::listening(uint32_t host) const {
  std::vector<Endpoint> found;
  for (const Socket* each : listeners_) {
    if (each->user->host == host && each->is_held()) found.push_back(each->local);
  }
  return found;
}

// Two sockets share an address only if both allow it. With SO_REUSEADDR that must not be one that listens.
bool Tcp::is_in_use(const Socket& by, Endpoint address) {
  return std::ranges::any_of(sockets_, [&](const Socket& other) {
    if (&other == &by || other.state == State::kClosed || !other.is_bound_to(by.user->host, address)) return false;
    if (by.shares_flag(other, SO_REUSEPORT) ||
        (by.shares_flag(other, SO_REUSEADDR) && other.state != State::kListening))
      return false;
    const bool closes_first = other.far && other.state == State::kOpen && !other.got_fin;
    return closes_first || other.is_held() || world_.time() < other.time_wait_until;
  });
}

int Tcp::bind(Socket& socket, Endpoint local) {
  if (const int error = socket.why_not_bound_to(local)) return error;
  if (local.port != 0 && is_in_use(socket, local)) return EADDRINUSE;
  while (local.port == 0) {
    local.port = ephemeral_port(ports_used_[socket.user->host]++);
    if (listener_at(socket.user->host, local) != nullptr) local.port = 0;
  }
  socket.local = local;
  return 0;
}

int Tcp::listen(Socket& socket) {
  if (socket.state != State::kNew) return socket.state == State::kListening ? 0 : EINVAL;
  if (socket.local.port != 0 && is_in_use(socket, socket.local)) return EADDRINUSE;
  bind(socket, {.takes_ipv4 = socket.option(IPPROTO_IPV6, IPV6_V6ONLY) == 0, .takes_ipv6 = socket.is_ipv6});
  socket.state = State::kListening;
  listeners_.push_back(&socket);
  return 0;
}

int Tcp::connect(Socket& socket, const Fd& near, Endpoint remote) {
  assert(socket.state == State::kNew && "a socket connects at most once");
  if (remote.ip == INADDR_ANY) remote.ip = INADDR_LOOPBACK;
  if (!network_.reaches(remote)) return ENETUNREACH;
  bind(socket, {});
  if (socket.local.ip == INADDR_ANY)
    socket.local = {remote.is_loopback() ? INADDR_LOOPBACK : socket.user->host, socket.local.port};
  socket.remote = remote;
  socket.state = State::kConnecting;
  socket.owes_result = true;
  const uint64_t call = world_.draw({hash_of(socket.user->name), remote.ip, remote.port});
  socket.identity = sim::mix(call + connections_[call]++);
  ::send(near.get(), scratch, kFilling, MSG_DONTWAIT | MSG_NOSIGNAL);
  send(socket, {Kind::kSyn});
  return EINPROGRESS;
}

Socket& Tcp::accept(Socket& listener, const Fd& near_of_listener, const Fd& near) {
  assert(listener.state == State::kListening && !listener.backlog.empty() && "the caller waits for a connection");
  Socket& socket = *listener.backlog.front();
  listener.backlog.pop_front();
  if (listener.backlog.empty()) skip(near_of_listener, sizeof scratch);
  attach(socket, near);
  hand_over(socket);
  if (socket.state == State::kClosed) close_far_end(socket);
  keep_alive(socket);
  return socket;
}

void Tcp::set_option(Socket& socket, int level, int name, int value) {
  socket.options[{level, name}] = value;
  keep_alive(socket);
}

int Tcp::take_error(const Socket& socket, const Fd& near) {
  int unreported = 0;
  socklen_t size = sizeof unreported;
  ::getsockopt(near.get(), SOL_SOCKET, SO_ERROR, &unreported, &size);
  return unreported == 0 ? 0 : socket.error;
}

// ---- From one near end to the other

void Tcp::collect(Socket& socket) {
  if (!socket.far) return;
  const bool closed = (socket.events & EPOLLHUP) != 0;
  if (socket.state != State::kOpen) return closed ? fail(socket, ECONNABORTED) : void();
  socket.is_stalled = !closed && socket.in_flight + socket.peer->received.size() >= kWindow;
  if (socket.is_stalled) return;
  if (const ssize_t seen = ::recv(socket.far.get(), scratch, sizeof scratch, MSG_PEEK); seen > 1) {
    send(socket, {Kind::kData, std::string(scratch + 1, scratch + seen)});
    skip(socket.far, static_cast<size_t>(seen - 1));
    wake(socket, seen > 4096 ? 0ms : 100ms);  // it may wait for room, if hardly after so little
  }
  if ((socket.events & EPOLLRDHUP) == 0) return;
  const bool drops_input = (socket.events & EPOLLERR) != 0 || !socket.received.empty();
  const bool aborts = closed && socket.is_connected() && (drops_input || socket.option(SOL_SOCKET, SO_LINGER, -1) == 0);
  if (aborts && socket.retries > 0) return fail(socket, ECONNABORTED);
  if (!aborts && !socket.sent_fin && !socket.got_fin) socket.time_wait_until = world_.time() + 60s;
  if ((socket.is_shut || !aborts) && !std::exchange(socket.sent_fin, true)) send(socket, {Kind::kFin});
  if (aborts) send(socket, {Kind::kReset});
  if (!closed) return;
  skip(socket.far, 1);
  close_far_end(socket);
  if (socket.peer->is_stalled) collect(*socket.peer);
}

void Tcp::send(Socket& socket, Segment segment) {
  assert(socket.state == (segment.kind == Kind::kSyn ? State::kConnecting : State::kOpen) &&
         "only a SYN is sent before the connection is open, and nothing after it is closed");
  constexpr std::string_view kNames[] = {" SYN", "", " FIN", " RST"};
  const Link link = link_of(socket);
  const std::string host = network_.name_of(link.second);
  world_.note(socket.user->name,
              fmt::format("{}:{}{}", host, socket.remote.port, kNames[static_cast<int>(segment.kind)]), segment.bytes);
  const uint64_t drawn = sim::mix(socket.identity + socket.segments++);
  segment.due = std::max(world_.time(), socket.user->busy_until) + network_.latency(link, drawn);
  if (segment.kind == Kind::kSyn) segment.due += network_.latency({link.second, link.first}, sim::mix(drawn));
  if (socket.unacknowledged.empty()) world_.at(segment.due, [this, &socket] { transmit(socket); });
  if (socket.retries == 1) world_.at(segment.due, [this, &socket] { transmit_ahead(socket); });
  if (segment.kind == Kind::kData && link.first != link.second)
    segment.type = network_.interception.note_message(link, world_.time());
  socket.user->has_sent = true;
  socket.in_flight += segment.bytes.size();
  socket.unacknowledged.push_back(std::move(segment));
}

// An acknowledgement takes no time, but it needs the way back.
void Tcp::transmit(Socket& socket) {
  const Link there = link_of(socket);
  while (!socket.unacknowledged.empty() && !socket.is_intercepted) {
    Segment& segment = socket.unacknowledged.front();
    if (segment.due > world_.time()) {
      world_.at(segment.due, [this, &socket] { transmit(socket); });
      break;
    }
    const uint64_t drawn =
        sim::draw(socket.identity, {static_cast<uint64_t>(segment.due.count()), static_cast<uint64_t>(socket.retries)});
    if (!network_.passes(there, drawn)) return retry(socket);
    const bool answered = network_.passes({there.second, there.first}, kNeverLost),
               connects = segment.kind == Kind::kSyn;
    if (connects && answered && network_.interception.breaks(there, nemesis::kAtConnect))
      return fail(socket, ECONNREFUSED);
    if (!segment.arrived && intercept(socket, drawn)) return;
    if (answered || !connects) segment.arrived = segment.arrived || arrive(socket, segment);
    if (!answered) {
      retry(socket);
      return transmit_ahead(socket);
    }
    if (!segment.arrived) return fail(socket, connects ? ECONNREFUSED : ECONNRESET);
    socket.retries = 0;
    socket.last_heard = world_.time();
    assert(socket.in_flight >= segment.bytes.size() && "a segment is acknowledged only once");
    socket.in_flight -= segment.bytes.size();
    socket.unacknowledged.pop_front();
    if (connects && network_.interception.breaks(there, nemesis::kAtAccept)) reset_before_accept(socket);
    if (connects) return establish(socket);
  }
  if (socket.is_stalled) collect(socket);
}

// Until its first retransmission, a sender without acknowledgements goes on as far as Linux's initial window allows.
void Tcp::transmit_ahead(Socket& socket) {
  constexpr int kInitialWindow = 10;
  if (socket.is_intercepted) return;
  if (socket.retries != 1 || socket.unacknowledged.empty() || !socket.unacknowledged.front().arrived) return;
  for (int sent = 0; Segment & segment : socket.unacknowledged) {
    if (++sent > kInitialWindow) return;
    if (segment.arrived) continue;
    if (segment.due > world_.time()) return world_.at(segment.due, [this, &socket] { transmit_ahead(socket); });
    segment.arrived = network_.passes(link_of(socket), kNeverLost) && arrive(socket, segment);
    if (!segment.arrived) return;
  }
}

// Linux lets the pause grow to two minutes, unless tcp_rto_max_ms is set. A connection would then stay cut long after
// the last fault, and the store be blamed for that.
void Tcp::retry(Socket& socket) {
  assert(!socket.unacknowledged.empty() && "only an unacknowledged segment is sent again");
  const Kind kind = socket.unacknowledged.front().kind;
  if (socket.retries == 0) socket.failing_since = world_.time();
  std::chrono::milliseconds limit(socket.option(IPPROTO_TCP, TCP_USER_TIMEOUT));
  if (limit <= 0ms) limit = kind == Kind::kSyn ? 127s : socket.far ? 924s : 102s;
  const Duration usual = (kind == Kind::kSyn ? 1s : 200ms) * (1 << std::min(socket.retries++, 3));
  const Duration pause = std::min<Duration>({usual, 1s, socket.failing_since + limit - world_.time()});
  if (kind == Kind::kReset || pause <= 0ms) return fail(socket, ETIMEDOUT);
  world_.at(world_.time() + pause, [this, &socket] { transmit(socket); });
}

// Returns false if the other host answers with a reset.
bool Tcp::arrive(Socket& from, Segment& segment) {
  if (segment.kind == Kind::kSyn) {
    assert(from.peer == nullptr && "a repeated SYN opens no second connection");
    Socket* listener = listener_at(link_of(from).second, from.remote);
    if (listener == nullptr) return false;
    Socket& made = *listener->backlog.emplace_back(from.peer = &sockets_.emplace_back());
    made.user = listener->user;
    made.is_ipv6 = listener->is_ipv6;
    made.options = listener->options;
    made.state = State::kOpen;
    made.local = from.remote;
    made.remote = from.local;
    made.identity = ~from.identity;
    made.peer = &from;
    made.last_heard = world_.time();
    ::send(listener->far.get(), scratch, 1, MSG_NOSIGNAL);
    wake(made);
    return true;
  }
  assert(from.peer != nullptr && from.peer->peer == &from && "the ends of a connection are each other's peer");
  Socket& to = *from.peer;
  if (segment.kind == Kind::kReset) fail(to, ECONNRESET);
  if (to.state == State::kClosed) return false;
  if ((to.events & EPOLLHUP) != 0) {  // nobody will read it; what that side still has to say comes first
    if (segment.kind == Kind::kData) send(to, {Kind::kReset});
    return true;
  }
  to.last_heard = world_.time();
  to.received += segment.bytes;
  to.got_fin = segment.kind == Kind::kFin;
  hand_over(to);
  return true;
}

void Tcp::establish(Socket& socket) {
  assert(socket.state == State::kConnecting && socket.unacknowledged.empty() && "no data overtakes the handshake");
  socket.state = State::kOpen;
  skip(socket.far, kFilling);
  wake(socket);
  keep_alive(socket);
  collect(socket);
}

// Passes what has arrived to the near end, as far as that has room.
void Tcp::hand_over(Socket& socket) {
  if (!socket.far) return;
  const ssize_t taken = ::send(socket.far.get(), socket.received.data(), socket.received.size(), MSG_NOSIGNAL);
  if (taken >= 0 || errno != EAGAIN) socket.received.erase(0, static_cast<size_t>(taken));  // all, after SHUT_RD
  wake(socket);
  if (socket.received.empty()) {
    socket.room.reset();
    if (socket.got_fin) ::shutdown(socket.far.get(), SHUT_WR);
  } else if (!socket.room) {
    socket.room = world_.watch(socket.far.get(), EPOLLOUT | EPOLLET, [this, &socket](uint32_t) { hand_over(socket); });
  }
  if (Socket& peer = *socket.peer; peer.is_stalled) world_.at(world_.time(), [this, &peer] { collect(peer); });
}

// Looks at an idle connection once a second.
void Tcp::keep_alive(Socket& socket) {
  if (socket.state != State::kOpen || socket.peer == nullptr || !socket.far ||
      socket.option(SOL_SOCKET, SO_KEEPALIVE) == 0)
    return;
  if (std::exchange(socket.is_kept_alive, true)) return;
  world_.at(world_.time() + 1s, [this, &socket] {
    socket.is_kept_alive = false;
    keep_alive(socket);
    const int64_t overdue = (world_.time() - socket.last_heard) / 1s - socket.option(IPPROTO_TCP, TCP_KEEPIDLE, 7200);
    const int interval = std::max(1, socket.option(IPPROTO_TCP, TCP_KEEPINTVL, 75));
    if (!socket.is_kept_alive || !socket.unacknowledged.empty() || overdue < 0 || overdue % interval != 0) return;
    if (overdue / interval >= socket.option(IPPROTO_TCP, TCP_KEEPCNT, 9)) return fail(socket, ETIMEDOUT);
    const Link link = link_of(socket);
    if (!network_.passes(link, kNeverLost) || !network_.passes({link.second, link.first}, kNeverLost)) return;
    if (socket.peer->state == State::kClosed) return fail(socket, ECONNRESET);
    socket.last_heard = world_.time();
  });
}

// Ends the socket without a word to its peer, who learns of it when it next sends.
void Tcp::fail(Socket& socket, int error) {
  assert((socket.backlog.empty() || socket.state == State::kListening) && "only a listener has a backlog");
  if (socket.state == State::kListening) std::erase(listeners_, &socket);
  for (Socket* waiting : std::exchange(socket.backlog, {})) {
    if (waiting->state == State::kOpen) send(*waiting, {Kind::kReset});
  }
  // A peer that has sent its FIN may have read all that it wanted, so Linux reports its reset as a broken pipe.
  if (std::exchange(socket.state, State::kClosed) != State::kClosed)
    socket.error = error == ECONNRESET && socket.got_fin && !socket.is_shut ? EPIPE : error;
  socket.unacknowledged.clear();
  if (socket.far) wake(socket);
  close_far_end(socket);
  if (Socket* peer = socket.peer; peer != nullptr && peer->is_stalled)
    world_.at(world_.time(), [this, peer] { collect(*peer); });
}

void Tcp::wake(const Socket& socket, Duration within) const {
  if (socket.user->wake_by) socket.user->wake_by(world_.time() + within);
}

// ---- Faults

// Applies the rules to the first segment, which is about to arrive. Returns true if it must not go on as usual.
bool Tcp::intercept(Socket& socket, uint64_t drawn) {
  using Fate = Interception::Fate;
  Interception& rules = network_.interception;
  const Link link = link_of(socket);
  Segment& segment = socket.unacknowledged.front();
  if (segment.type.empty()) return false;
  const bool has_middle = segment.bytes.size() > 1;
  const bool is_cut = has_middle && rules.breaks(link, nemesis::kMidMessage);
  if (is_cut || rules.breaks(link, nemesis::kAfterSend)) {
    if (is_cut) split_first_segment(socket, drawn);
    arrive(socket, segment);
    reset_soon(socket);
    return true;
  }
  const Fate fate = rules.fate_of(link, segment.type);
  if (fate == Fate::kSplit && has_middle) split_first_segment(socket, drawn);
  segment.type = {};
  if (fate == Fate::kLose) reset_soon(socket);  // a stream cannot go on without it
  if (fate == Fate::kHold) {
    socket.is_intercepted = true;
    rules.hold([this, &socket] {
      socket.is_intercepted = false;
      transmit(socket);
    });
  }
  return socket.is_intercepted;
}

// A header or a terminator is short, so half of the cuts are near an end. The receiver runs before the rest arrives.
void Tcp::split_first_segment(Socket& socket, uint64_t drawn) {
  constexpr size_t kNear = 8;
  Segment& first = socket.unacknowledged.front();
  const size_t places = first.bytes.size() - 1, near = sim::mix(drawn) % std::min(places, kNear);
  const size_t size = drawn % 4 == 0 ? 1 + near : drawn % 4 == 1 ? places - near : 1 + sim::mix(drawn) % places;
  socket.unacknowledged.insert(std::next(socket.unacknowledged.begin()),
                               {.kind = Kind::kData,
                                .bytes = first.bytes.substr(size),
                                .due = world_.time() + kAfterReceiver,
                                .type = drawn / 4 % 2 == 0 ? first.type : ""});
  first.bytes.resize(size);
}

// The listener accepts a dead connection. The other side still sees it established, but not for its first write.
void Tcp::reset_before_accept(Socket& socket) {
  fail(*socket.peer, ECONNRESET);
  socket.is_reset_at_write = true;
  reset_soon(socket);
}

void Tcp::before_write(Socket& socket) {
  if (std::exchange(socket.is_reset_at_write, false)) fail(socket, ECONNRESET);
}

// Both ends get a reset, as from a proxy between them.
void Tcp::reset_soon(Socket& socket) {
  socket.is_intercepted = true;
  world_.at(world_.time() + kAfterReceiver, [this, &socket] {
    fail(socket, ECONNRESET);
    fail(*socket.peer, ECONNRESET);
  });
}

void Tcp::cut_power(uint32_t host) {
  network_.without_power.insert(host);
  for (Socket& socket : sockets_) {
    if (socket.user->host == host) fail(socket, ECONNABORTED);
  }
}

uint64_t Tcp::reset_connections(uint32_t host) {
  uint64_t count = 0;
  for (Socket& socket : sockets_) {
    const auto [from, to] = link_of(socket);
    const bool is_open = socket.state == State::kOpen && (socket.events & EPOLLHUP) == 0;  // also if not yet accepted
    if (from != host || to == host || to == Network::kClients || !is_open) continue;
    fail(socket, ECONNRESET);
    if (network_.passes({from, to}, kNeverLost)) fail(*socket.peer, ECONNRESET);
    ++count;
  }
  return count;
}

}  // namespace harness::servers
