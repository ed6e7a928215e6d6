// UDP between the hosts of a simulated run. As in tcp.h, a program's socket is really a Unix socket. What arrives waits
// here, with its sender's address, and the near end only holds one byte meanwhile, so that it is readable.
//
// Modelled: latency, and so reordering; loss; a full buffer; and the refusal by a closed port. Not modelled: broadcast,
// multicast, fragments, and control messages.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/simulation/linux/tcp.h"

namespace harness::servers {

struct Datagram {
  Endpoint sender;
  std::string bytes;
};

// Its state is kOpen while it is connected.
struct UdpSocket : Socket {
  std::deque<Datagram> inbox;
  size_t buffered = 0;
};

class Udp {
 public:
  static constexpr size_t kLargest = 65'507;

  Udp(World& world, const Sandbox& sandbox, Network& network) : world_(world), sandbox_(sandbox), network_(network) {}

  // The calls of programs. An int is 0 or an errno.
  UdpSocket& open(const Fd& near, std::shared_ptr<SocketUser> user);
  UdpSocket* find(ino_t near);
  int bind(UdpSocket& socket, Endpoint local);
  int connect(UdpSocket& socket, Endpoint remote);
  int send(UdpSocket& socket, Endpoint remote, std::string bytes);
  // Removes the socket's error and returns it, or else removes its first datagram and returns 0.
  static int take(UdpSocket& socket, const Fd& near);

 private:
  using Shared = std::shared_ptr<UdpSocket>;

  int route(UdpSocket& socket, Endpoint& remote);
  void collect(UdpSocket& socket);
  void transmit(UdpSocket& socket, Endpoint remote, std::string bytes);
  bool deliver(uint32_t host, Endpoint address, Datagram datagram);
  void signal(UdpSocket& socket) const;

  World& world_;
  const Sandbox& sandbox_;
  Network& network_;
  std::vector<Shared> sockets_;              // by age
  std::map<ino_t, Shared> by_inode_;         // of the near end
  std::map<uint32_t, uint32_t> ports_used_;  // by host
  std::map<uint64_t, uint64_t> sent_;        // by a hash of the user and the address that it sent to
};

}  // namespace harness::servers
