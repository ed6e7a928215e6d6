#include "harness/hosts/injector/probe.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <ctime>

#include "harness/base/privileges.h"
#include "harness/hosts/injector/clock_tracer.h"
#include "harness/hosts/injector/mount.h"
#include "harness/hosts/injector/packet_queue.h"
#include "harness/hosts/injector/wrong_clock.h"

namespace harness::faults {
namespace {

// Enters a new network namespace. An ordinary user first becomes root of a user namespace, as in a real run.
Status enter_own_network() {
  const uid_t user = geteuid();
  const gid_t group = getegid();
  if (may_make_networks() && unshare(CLONE_NEWNET) == 0) return {};
  if (unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0) return std::unexpected(why_no_namespaces(errno));
  return become_root_inside(user, group);
}

Status reset_own_connection() {
  const Fd listener(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const Fd client(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  ifreq loopback = {};
  std::string_view("lo").copy(loopback.ifr_name, IFNAMSIZ);
  loopback.ifr_flags = IFF_UP;
  const sockaddr_in address = {AF_INET, htons(1024), {htonl(INADDR_LOOPBACK)}, {}};
  const auto* where = reinterpret_cast<const sockaddr*>(&address);
  if (ioctl(listener.get(), SIOCSIFFLAGS, &loopback) != 0 || bind(listener.get(), where, sizeof address) != 0 ||
      listen(listener.get(), 1) != 0 || connect(client.get(), where, sizeof address) != 0) {
    return errno_error("connecting over the loopback device");
  }
  const auto count = reset_connections({address.sin_addr.s_addr});
  if (!count) return std::unexpected(count.error());
  if (*count > 0) return {};
  return std::unexpected(std::string("this kernel cannot reset connections (CONFIG_INET_DIAG_DESTROY)"));
}

}  // namespace

Status probe_disk() {
  return enter_own_network().and_then([] { return mount_over("/dev"); }).transform([](const Fd&) {});
}

Status probe_cuts() { return enter_own_network().and_then(try_firewall); }

Status probe_packet_queue() {
  return enter_own_network()
      .and_then([] { return PacketQueue::create(0); })
      .and_then([](const auto& queue) { return queue->set("probe", {.from = {htonl(INADDR_LOOPBACK)}}); })
      .transform([](uint64_t) {});
}

Status probe_resets() { return enter_own_network().and_then(reset_own_connection); }

// Sets a clock a day ahead, and asks `date` for the time.
Status probe_clock() {
  auto clock = WrongClock::create();
  if (!clock) return std::unexpected(clock.error());
  clock->set({.skew = std::chrono::hours(24)});
  const std::string is_ahead = fmt::format("[ $(PATH=$PATH:/usr/bin:/bin date +%s) -gt {} ]", time(nullptr) + 86'000);
  const auto status = run_with_clock(clock->file(), [&is_ahead] {
    execl("/bin/sh", "sh", "-c", is_ahead.c_str(), nullptr);
    return EXIT_FAILURE;
  });
  if (!status) return std::unexpected("programs cannot be traced: " + status.error() + tracing_remedy(status.error()));
  if (*status != 0) return std::unexpected(std::string("the program `date` does not see a wrong clock"));
  return {};
}

}  // namespace harness::faults
