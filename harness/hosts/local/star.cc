#include "harness/hosts/local/star.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/rtnetlink.h>
#include <sched.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdint>

#include "harness/base/command.h"
#include "harness/base/privileges.h"

namespace harness {
namespace {

constexpr char kGateway[] = "169.254.0.1";  // the hub's address on every link

// Configures a new namespace before it has links. A kernel that lacks one of these settings still works, so errors are
// ignored.
void tune_namespace(bool hub) {
  const auto set = [](const char* name, const char* value) {
    write_proc(fmt::format("/proc/sys/net/{}", name), value);
  };
  // Disables IPv6. Partitions are IPv4 firewall rules, which IPv6 traffic would bypass.
  set("ipv6/conf/all/disable_ipv6", "1");
  set("ipv6/conf/default/disable_ipv6", "1");
  // Caps the retransmission backoff at 1 s. After a partition of 8 s, connections then resume at 8.8 s, not at 13.5 s.
  set("ipv4/tcp_rto_max_ms", "1000");
  if (!hub) return;
  // The hub has the same address on all links, so reverse path filtering would drop good packets.
  set("ipv4/conf/all/rp_filter", "0");
  set("ipv4/conf/default/rp_filter", "0");
}

std::string hub_link(size_t host) { return fmt::format("v{}", host + 1); }

// Lets the hub forward what arrives on a link. It asks by netlink, because containers have a read-only /proc/sys, and
// `ip` has no command for it.
Status forward_from(const std::string& link) {
  constexpr uint16_t kForwarding = 1;  // IPV4_DEVCONF_FORWARDING, whose header clashes with the C library's
  struct {
    nlmsghdr header = {0, RTM_SETLINK, NLM_F_REQUEST | NLM_F_ACK, 0, 0};
    ifinfomsg link = {};
    rtattr name_follows = {20, IFLA_IFNAME};
    char name[16] = {};
    rtattr nested[4] = {{20, IFLA_AF_SPEC}, {16, AF_INET}, {12, IFLA_INET_CONF}, {8, kForwarding}};  // length, type
    uint32_t value = 1;
  } request;
  request.header.nlmsg_len = sizeof request;
  link.copy(request.name, sizeof request.name - 1);
  struct {
    nlmsghdr header;
    nlmsgerr result;
  } answer = {};
  const Fd kernel(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  if (kernel && send(kernel.get(), &request, sizeof request, 0) > 0 &&
      recv(kernel.get(), &answer, sizeof answer, 0) > 0) {
    if (answer.result.error == 0) return {};
    errno = -answer.result.error;
  }
  return errno_error("enabling packet forwarding");
}

std::expected<Fd, std::string> this_namespace() {
  Fd fd(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
  if (!fd) return errno_error("/proc/self/ns/net");
  return fd;
}

std::expected<std::vector<Fd>, std::string> make_namespaces(size_t count) {
  const auto hub = this_namespace();
  if (!hub) return std::unexpected(hub.error());
  std::vector<Fd> made;
  for (size_t i = 0; i < count; ++i) {
    if (unshare(CLONE_NEWNET) != 0) return std::unexpected(why_no_namespaces(errno));
    tune_namespace(false);
    auto fd = this_namespace();
    if (!fd) return std::unexpected(fd.error());
    made.push_back(std::move(*fd));
  }
  if (setns(hub->get(), CLONE_NEWNET) != 0) return errno_error("returning to the hub's network namespace");
  return made;
}

std::string hub_side(const std::vector<std::string>& addresses, const std::vector<Fd>& namespaces) {
  std::string batch = "link set lo up\n";
  for (size_t i = 0; i < addresses.size(); ++i) {
    const std::string link = hub_link(i);
    // `ip` takes a netns argument that contains a slash as a path.
    batch += fmt::format("link add {} type veth peer name eth0 netns /proc/self/fd/{}\n", link, namespaces[i].get());
    batch += fmt::format("address add {}/32 dev {}\nlink set {} up\n", kGateway, link, link);
    batch += fmt::format("route add {}/32 dev {}\n", addresses[i], link);
  }
  return batch;
}

std::string host_side(const std::string& address) {
  return fmt::format(
      "link set lo up\naddress add {0}/32 dev eth0\nlink set eth0 up\n"
      "route add {1} dev eth0 scope link\nroute add default via {1}\n",
      address, kGateway);
}

}  // namespace

std::expected<std::vector<Fd>, std::string> build_star(const std::vector<std::string>& addresses) {
  const std::string ip = find_program("ip");
  if (ip.empty()) return std::unexpected("the program ip is not installed. Install the package iproute2");
  tune_namespace(true);
  auto namespaces = make_namespaces(addresses.size());
  if (!namespaces) return namespaces;

  Command::Options hub{.argv = {ip, "-batch", "-"}, .input = hub_side(addresses, *namespaces)};
  for (const Fd& fd : *namespaces) hub.inherited_fds.push_back(fd.get());
  if (const auto done = run_command(hub); !done) return std::unexpected(done.error());
  for (size_t i = 0; i < addresses.size(); ++i) {
    if (const Status forwards = forward_from(hub_link(i)); !forwards) return std::unexpected(forwards.error());
  }

  std::vector<Command> running;
  for (size_t i = 0; i < addresses.size(); ++i) {
    auto command = Command::start(
        {.argv = {ip, "-batch", "-"}, .input = host_side(addresses[i]), .network_namespace = (*namespaces)[i].get()});
    if (!command) return std::unexpected(command.error());
    running.push_back(std::move(*command));
  }
  for (Command& command : running) {
    if (const auto done = command.finish(); !done) return std::unexpected(done.error());
  }
  return namespaces;
}

}  // namespace harness
