#include "harness/simulation/linux/interfaces.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string_view>

#include "harness/base/privileges.h"
#include "harness/simulation/linux/network.h"

namespace harness::servers {
namespace {

// An interface of the network namespace in which this object was made.
class Interface {
 public:
  explicit Interface(std::string_view name) { name.copy(request_.ifr_name, IFNAMSIZ - 1); }

  void set(unsigned long command, uint32_t ip) {
    const sockaddr_in address = Endpoint{ip}.address();
    std::memcpy(&request_.ifr_addr, &address, sizeof address);
    ask(command);
  }

  // The kernel would choose a random hardware address, and add an address of IPv6 at a time of its own.
  void bring_up(uint32_t identity) {
    constexpr int kTooSmallForIpv6 = 1279;
    request_.ifr_hwaddr = {ARPHRD_ETHER, {2}};
    std::memcpy(&request_.ifr_hwaddr.sa_data[2], &identity, sizeof identity);
    ask(SIOCSIFHWADDR);
    request_.ifr_mtu = kTooSmallForIpv6;
    ask(SIOCSIFMTU);
    request_.ifr_flags = IFF_UP | IFF_MULTICAST;
    ask(SIOCSIFFLAGS);
  }

  // The kernel notices the carrier a moment later, and a run must not depend on when.
  void await_carrier() {
    constexpr int kMaxLooks = 20'000, kIntervalMicroseconds = 100;
    for (int looks = 0; looks < kMaxLooks && ask(SIOCGIFFLAGS) && (request_.ifr_flags & IFF_RUNNING) == 0; ++looks)
      ::usleep(kIntervalMicroseconds);
  }

 private:
  bool ask(unsigned long command) { return ::ioctl(socket_.get(), command, &request_) == 0; }

  const Fd socket_{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  ifreq request_{};
};

// The kernel names the other end veth0.
void add_veth_pair(std::string_view name) {
  struct {
    nlmsghdr header = {0, RTM_NEWLINK, NLM_F_REQUEST | NLM_F_CREATE, 0, 0};
    ifinfomsg link = {};
    rtattr name_follows = {20, IFLA_IFNAME};
    char name[16] = {};
    rtattr nested[2] = {{16, IFLA_LINKINFO}, {12, IFLA_INFO_KIND}};  // length, type
    char kind[8] = "veth";
  } request;
  request.header.nlmsg_len = sizeof request;
  name.copy(request.name, sizeof request.name - 1);
  ::send(Fd(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE)).get(), &request, sizeof request, 0);
}

}  // namespace

std::expected<std::vector<Fd>, std::string> make_networks_of_hosts(size_t hosts) {
  const Fd of_clients = open_to_read("/proc/self/ns/net");
  Interface("lo").set(SIOCSIFADDR, kAddressOfLoopback);
  std::vector<Fd> networks;
  for (uint32_t ip = Network::kFirstNode; networks.size() < hosts; ++ip) {
    if (::unshare(CLONE_NEWNET) != 0) return std::unexpected(why_no_namespaces(errno));
    networks.push_back(open_to_read("/proc/self/ns/net"));
    Interface("lo").set(SIOCSIFADDR, kAddressOfLoopback);
    add_veth_pair(kInterfaceOfHost);
    Interface own(kInterfaceOfHost), far_end("veth0");
    own.set(SIOCSIFADDR, ip);
    own.set(SIOCSIFNETMASK, IN_CLASSC_NET);
    own.bring_up(htonl(ip));
    far_end.bring_up(0);
    own.await_carrier();
    far_end.await_carrier();
  }
  if (::setns(of_clients.get(), CLONE_NEWNET) != 0) return errno_error("returning to the network of the clients");
  return networks;
}

}  // namespace harness::servers
