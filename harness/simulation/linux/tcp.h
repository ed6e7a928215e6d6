// TCP between the hosts of a simulated run. A program's socket is really a Unix socket, the "near end", whose far end
// the harness holds. So reads, writes, epoll, dup, fork and close need no emulation.
//
// Modelled: latency, refused connections, resets, half-closed connections, flow control, retransmission, and Linux's
// time-outs and keep-alive. Not modelled: bandwidth, congestion, and limits of the backlog.
#pragma once

#include <sys/stat.h>
#include <sys/time.h>

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/simulation/linux/network.h"
#include "harness/simulation/linux/sandbox.h"
#include "harness/simulation/linux/world.h"

namespace harness::servers {

// Whoever holds near ends: a program, or the harness.
struct SocketUser {
  std::string name;
  uint32_t host = 0;                               // its address
  Instant busy_until{0};                           // what it has written leaves then
  std::function<void(Instant)> wake_by = nullptr;  // null if nobody needs waking
  bool has_sent = false;                           // since the program last ran
};

struct Socket {
  enum class State { kNew, kListening, kConnecting, kOpen, kClosed };
  struct Segment {
    enum class Kind { kSyn, kData, kFin, kReset } kind;
    std::string bytes = {};
    Instant due{0};
    bool arrived = false;        // but its acknowledgement has not
    std::string_view type = {};  // of its message (interception.h); empty if no further rule may apply to it
  };

  std::shared_ptr<SocketUser> user;
  State state = State::kNew;
  bool is_ipv6 = false;
  Endpoint local, remote;
  int error = 0;                               // why it was closed; see Tcp::take_error()
  bool is_spent = false;                       // connect() has reported a failure
  bool owes_result = false;                    // connect() has not yet said how it went
  std::map<std::pair<int, int>, int> options;  // by level and name
  std::list<Socket*> backlog;                  // the near end is readable unless it is empty

  uint64_t identity = 0, segments = 0;
  Socket* peer = nullptr;
  Fd far;  // none until it is accepted, and after either side has closed it
  std::unique_ptr<Io::Watch> watch, room;
  uint32_t events = 0;  // all that epoll has reported
  std::list<Segment> unacknowledged;
  size_t in_flight = 0;  // their bytes
  int retries = 0;
  Instant failing_since{0}, last_heard{0};
  Instant time_wait_until{0};   // the side that closes first keeps its port for a minute
  std::string received;         // what the near end had no room for
  bool is_intercepted = false;  // none of its segments passes for now
  bool is_reset_at_write = false;
  bool is_shut = false;  // by shutdown(2), for writing
  unsigned writes = 0;
  bool sent_fin = false, got_fin = false, is_stalled = false, is_kept_alive = false;

  int option(int level, int name, int otherwise = 0) const;
  timeval timeout(int name) const;  // SO_RCVTIMEO or SO_SNDTIMEO, which `options` holds in milliseconds
  bool shares_flag(const Socket& other, int name) const;  // both have set this option of SOL_SOCKET
  bool is_held() const;  // false once the near end is closed, which the running program may have done just now
  bool is_connected() const { return state == State::kOpen && !(is_shut && got_fin); }
  bool is_bound_to(uint32_t host, Endpoint address) const { return user->host == host && local.overlaps(address); }
  int why_not_bound_to(Endpoint address) const;  // an errno or 0, whatever other sockets there are
};

// Both return 0 for a file that is no socket.
inline ino_t inode_of_socket(const struct stat& near) { return S_ISSOCK(near.st_mode) ? near.st_ino : 0; }
ino_t inode_of_socket(const Fd& near);
// Which of poll(2)'s `events` a descriptor has now, and whether it has a hang-up or an error. The result of poll()
// itself would depend on real time: with nothing ready it is -1 if a tick of the supervisor comes
// (harness/virtual_time/watchdog.h).
short events_of(const Fd& descriptor, short events = 0);
inline uint16_t ephemeral_port(uint32_t number) { return static_cast<uint16_t>(32'768 + number % 28'232); }

class Tcp {
 public:
  Tcp(World& world, const Sandbox& sandbox, Network& network) : world_(world), sandbox_(sandbox), network_(network) {}

  // ---- The calls of programs. An int is 0 or an errno.
  Socket& open(const Fd& near, std::shared_ptr<SocketUser> user);
  Socket* find(ino_t near);  // null if it is no socket of this network
  int bind(Socket& socket, Endpoint local);
  int listen(Socket& socket);
  // The socket gets writable when it is connected, or has an error.
  int connect(Socket& socket, const Fd& near, Endpoint remote);
  Socket& accept(Socket& listener, const Fd& near_of_listener, const Fd& near);
  void set_option(Socket& socket, int level, int name, int value);
  // Returns the error of a failed socket once, and then 0. The near end remembers whether a call has reported it.
  static int take_error(const Socket& socket, const Fd& near);
  // Takes what the near end has written, and notices that it was closed. Between turns that happens by itself.
  void collect(Socket& socket);
  void before_write(Socket& socket);  // a fault may close it at this moment
  std::vector<Endpoint> listening(uint32_t host) const;

  // ---- Faults
  // Call it before the host's programs are killed: their peers then hear nothing of that.
  void cut_power(uint32_t host);
  uint64_t reset_connections(uint32_t host);

 private:
  using Segment = Socket::Segment;
  using State = Socket::State;
  using Link = Network::Link;

  void attach(Socket& socket, const Fd& near);
  Socket* listener_at(uint32_t host, Endpoint address);
  bool is_in_use(const Socket& by, Endpoint address);
  void send(Socket& socket, Segment segment);
  void transmit(Socket& socket);
  void transmit_ahead(Socket& socket);
  void retry(Socket& socket);
  bool intercept(Socket& socket, uint64_t drawn);
  void split_first_segment(Socket& socket, uint64_t drawn);
  void reset_before_accept(Socket& socket);
  void reset_soon(Socket& socket);
  bool arrive(Socket& from, Segment& segment);
  void establish(Socket& socket);
  void hand_over(Socket& socket);
  void keep_alive(Socket& socket);
  void fail(Socket& socket, int error);
  void wake(const Socket& socket, Duration within = {}) const;

  World& world_;
  const Sandbox& sandbox_;
  Network& network_;
  std::deque<Socket> sockets_;         // closed ones too, since nothing tells when a near end is gone
  std::map<ino_t, Socket*> by_inode_;  // of the near end; their order differs between runs
  std::vector<Socket*> listeners_;
  std::map<uint32_t, uint32_t> ports_used_;   // by host
  std::map<uint64_t, uint64_t> connections_;  // by a hash of the user and the address that it called
};

}  // namespace harness::servers
