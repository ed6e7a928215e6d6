#include "harness/hosts/agent/listeners.h"

#include <fmt/format.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "harness/hosts/agent/network.h"

namespace harness {
namespace {

// Sockets go by the text of their links in /proc/PID/fd, such as "socket:[1204]".
using SocketNames = std::set<std::string>;

std::string name_of_socket(uint64_t inode) { return fmt::format("socket:[{}]", inode); }

// The TCP sockets that listen at `port` in our network namespace; none if the kernel lacks sock_diag(7). The tables in
// /proc have them too, but reading those takes ten times as long as a pause.
SocketNames listening_at(uint16_t port) {
  SocketNames sockets;
  for (const uint8_t family : {uint8_t{AF_INET}, uint8_t{AF_INET6}}) {
    struct {
      nlmsghdr header;
      inet_diag_req_v2 wanted;
    } request = {{sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0},
                 {family, IPPROTO_TCP, 0, 0, 1U << TCP_LISTEN, {}}};
    request.wanted.id.idiag_sport = htons(port);
    const Fd kernel(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    if (!kernel || send(kernel.get(), &request, sizeof request, 0) < 0) continue;
    alignas(nlmsghdr) char answer[8192];  // holds dozens of sockets, and one of a node's is enough
    ssize_t size = recv(kernel.get(), answer, sizeof answer, MSG_DONTWAIT);
    for (auto* each = reinterpret_cast<nlmsghdr*>(answer); NLMSG_OK(each, size); each = NLMSG_NEXT(each, size)) {
      if (each->nlmsg_type == SOCK_DIAG_BY_FAMILY)
        sockets.insert(name_of_socket(static_cast<const inet_diag_msg*>(NLMSG_DATA(each))->idiag_inode));
    }
  }
  return sockets;
}

// All TCP sockets that listen in the network namespace of `process`.
SocketNames listening_beside(pid_t process) {
  constexpr std::string_view kListening = "0A";
  SocketNames sockets;
  for (const char* family : {"tcp", "tcp6"}) {
    std::ifstream table(fmt::format("/proc/{}/net/{}", process, family));
    for (std::string line; std::getline(table, line);) {
      std::string state, other;
      uint64_t inode = 0;
      std::istringstream(line) >> other >> other >> other >> state >> other >> other >> other >> other >> other >>
          inode;
      if (state == kListening) sockets.insert(name_of_socket(inode));
    }
  }
  return sockets;
}

// Also true if the descriptors of the process are hidden from us. Each thread is tried until one has descriptors,
// because a first thread that has ended shows none.
bool may_hold_any(pid_t process, const SocketNames& sockets) {
  namespace fs = std::filesystem;
  std::error_code gone;
  for (fs::directory_iterator thread(fmt::format("/proc/{}/task", process), gone), end; thread != end;
       thread.increment(gone)) {
    std::error_code error;
    fs::directory_iterator link(thread->path() / "fd", error);
    const bool has_descriptors = link != end;
    for (; link != end; link.increment(error)) {
      if (sockets.contains(fs::read_symlink(link->path(), error)) || error == std::errc::permission_denied) return true;
    }
    if (error == std::errc::permission_denied) return true;
    if (has_descriptors) break;
  }
  return false;
}

bool may_serve(std::span<const pid_t> processes, uint16_t port) {
  if (processes.empty()) return false;
  const SocketNames at_port = listening_at(port);
  // Without a socket at the port, a firewall rule may pass connections on to any other port or network namespace.
  return std::ranges::any_of(processes, [&at_port](pid_t process) {
    return may_hold_any(process, at_port.empty() ? listening_beside(process) : at_port);
  });
}

}  // namespace

Machine::Listener find_listener(const std::string& ip, uint16_t port, std::span<const pid_t> node,
                                std::span<const pid_t> storage) {
  using enum Machine::Listener;
  constexpr std::chrono::milliseconds kLimit{200};  // the kernel answers at once, unless a firewall drops the packet
  if (may_serve(node, port)) return kNode;
  // With `ip` as its source, the connection stays on this machine, where no fault of the network affects it.
  if (try_routes({{ip, ip}}, port, kLimit).front() != 0) return kNone;
  return may_serve(storage, port) ? kStorage : kOther;
}

}  // namespace harness
