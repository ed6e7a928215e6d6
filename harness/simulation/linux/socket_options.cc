// The options of TCP and UDP sockets. One that has no row here is denied, as by a kernel that does not know it.
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <string>

#include "harness/simulation/linux/socket_call.h"

namespace harness::servers {
namespace {

using vtime::Outcome;

enum class OptionUse {
  kKept,      // it can be set and read
  kReadOnly,  //
  kNoted,     // kept but without effect, since programs give up if it fails; the time line says so
  kDenied,    // it keeps its initial value, and an attempt to change it fails; the time line says so
};

struct SocketOption {
  int level, number;
  const char* name;
  OptionUse use;
  int initial = 0, min = 0, max = 1;  // with a maximum of 1 it is a flag
};

#define SOCKET_OPTION(level, name, ...) \
  { level, name, #name, OptionUse::__VA_ARGS__ }
constexpr SocketOption kSocketOptions[] = {
    // These are simulated.
    SOCKET_OPTION(SOL_SOCKET, SO_REUSEADDR, kKept),
    SOCKET_OPTION(SOL_SOCKET, SO_REUSEPORT, kKept),
    SOCKET_OPTION(SOL_SOCKET, SO_KEEPALIVE, kKept),
    SOCKET_OPTION(SOL_SOCKET, SO_LINGER, kKept, -1, -1, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_RCVTIMEO, kKept, 0, 0, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_SNDTIMEO, kKept, 0, 0, INT_MAX),
    SOCKET_OPTION(IPPROTO_TCP, TCP_KEEPIDLE, kKept, 7200, 1, 32767),
    SOCKET_OPTION(IPPROTO_TCP, TCP_KEEPINTVL, kKept, 75, 1, 32767),
    SOCKET_OPTION(IPPROTO_TCP, TCP_KEEPCNT, kKept, 9, 1, 127),
    SOCKET_OPTION(IPPROTO_TCP, TCP_USER_TIMEOUT, kKept, 0, 0, INT_MAX),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_V6ONLY, kKept),
    SOCKET_OPTION(SOL_SOCKET, SO_DOMAIN, kReadOnly),
    SOCKET_OPTION(SOL_SOCKET, SO_TYPE, kReadOnly),
    SOCKET_OPTION(SOL_SOCKET, SO_PROTOCOL, kReadOnly),
    SOCKET_OPTION(SOL_SOCKET, SO_ERROR, kReadOnly),
    SOCKET_OPTION(SOL_SOCKET, SO_ACCEPTCONN, kReadOnly),
    SOCKET_OPTION(IPPROTO_TCP, TCP_INFO, kReadOnly),
    // These change only how soon bytes travel, or how many at once, which no program can rely on.
    SOCKET_OPTION(SOL_SOCKET, SO_SNDBUF, kKept, 212'992, 0, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_RCVBUF, kKept, 212'992, 0, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_PRIORITY, kKept, 0, INT_MIN, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_BUSY_POLL, kKept, 0, 0, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_INCOMING_CPU, kKept, -1, INT_MIN, INT_MAX),
    SOCKET_OPTION(SOL_SOCKET, SO_INCOMING_NAPI_ID, kReadOnly),
    SOCKET_OPTION(IPPROTO_TCP, TCP_NODELAY, kKept),
    SOCKET_OPTION(IPPROTO_TCP, TCP_CORK, kKept),
    SOCKET_OPTION(IPPROTO_TCP, TCP_QUICKACK, kKept, 1),
    SOCKET_OPTION(IPPROTO_TCP, TCP_MAXSEG, kKept, 536, 0, 32767),
    SOCKET_OPTION(IPPROTO_TCP, TCP_NOTSENT_LOWAT, kKept, 0, INT_MIN, INT_MAX),
    SOCKET_OPTION(IPPROTO_TCP, TCP_DEFER_ACCEPT, kKept, 0, INT_MIN, INT_MAX),
    SOCKET_OPTION(IPPROTO_TCP, TCP_FASTOPEN, kKept, 0, 0, INT_MAX),
    SOCKET_OPTION(IPPROTO_IP, IP_TOS, kKept, 0, INT_MIN, INT_MAX),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_TCLASS, kKept, 0, -1, 255),
    // These concern what never happens here: routers, fragments, urgent data, broadcast and multicast.
    SOCKET_OPTION(SOL_SOCKET, SO_DONTROUTE, kKept),
    SOCKET_OPTION(SOL_SOCKET, SO_OOBINLINE, kKept),
    SOCKET_OPTION(SOL_SOCKET, SO_BROADCAST, kKept),
    SOCKET_OPTION(IPPROTO_IP, IP_TTL, kKept, 64, -1, 255),
    SOCKET_OPTION(IPPROTO_IP, IP_MTU_DISCOVER, kKept, 1, 0, 5),
    SOCKET_OPTION(IPPROTO_IP, IP_MULTICAST_TTL, kKept, 1, -1, 255),
    SOCKET_OPTION(IPPROTO_IP, IP_MULTICAST_LOOP, kKept, 1),
    SOCKET_OPTION(IPPROTO_IP, IP_MULTICAST_ALL, kKept, 1),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_UNICAST_HOPS, kKept, 64, -1, 255),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_MULTICAST_HOPS, kKept, 1, -1, 255),
    // Any network may lose the ICMP messages that these would report. The resolver of glibc sets them.
    SOCKET_OPTION(IPPROTO_IP, IP_RECVERR, kKept),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_RECVERR, kKept),
    // There are no control messages.
    SOCKET_OPTION(SOL_SOCKET, SO_TIMESTAMP, kNoted),
    SOCKET_OPTION(IPPROTO_IP, IP_PKTINFO, kNoted),
    SOCKET_OPTION(IPPROTO_IP, IP_RECVTOS, kNoted),
    SOCKET_OPTION(IPPROTO_IP, IP_RECVTTL, kNoted),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_RECVPKTINFO, kNoted),
    SOCKET_OPTION(IPPROTO_IPV6, IPV6_RECVTCLASS, kNoted),
    // These would change what other calls do.
    SOCKET_OPTION(SOL_SOCKET, SO_RCVLOWAT, kDenied, 1),
    SOCKET_OPTION(SOL_SOCKET, SO_SNDLOWAT, kReadOnly, 1),
    SOCKET_OPTION(SOL_SOCKET, SO_ZEROCOPY, kDenied),
    SOCKET_OPTION(SOL_SOCKET, SO_TIMESTAMPING, kDenied),
    SOCKET_OPTION(SOL_SOCKET, SO_BINDTODEVICE, kDenied),
    SOCKET_OPTION(SOL_SOCKET, SO_MARK, kDenied),
    SOCKET_OPTION(IPPROTO_TCP, TCP_SYNCNT, kDenied, 6),
    SOCKET_OPTION(IPPROTO_TCP, TCP_CONGESTION, kDenied),
    SOCKET_OPTION(IPPROTO_TCP, TCP_FASTOPEN_CONNECT, kDenied),
    SOCKET_OPTION(IPPROTO_TCP, TCP_INQ, kDenied),
    SOCKET_OPTION(IPPROTO_IP, IP_FREEBIND, kDenied),
    SOCKET_OPTION(IPPROTO_IP, IP_TRANSPARENT, kDenied),
    SOCKET_OPTION(IPPROTO_IP, IP_ADD_MEMBERSHIP, kDenied),
};
#undef SOCKET_OPTION

// The option that a call names.
struct NamedOption {
  explicit NamedOption(const SocketCall& it)
      : level(it.tracee.int_argument(1)),
        number(it.tracee.int_argument(2)),
        is_of_other_protocol((level == IPPROTO_TCP && !it.is_tcp()) || (level == IPPROTO_IPV6 && !it.socket.is_ipv6)) {
    for (const SocketOption& each : kSocketOptions) {
      if (each.level == level && each.number == number) row = &each;
    }
  }

  bool is(int option) const { return level == SOL_SOCKET && number == option; }
  bool is_timeout() const { return is(SO_RCVTIMEO) || is(SO_SNDTIMEO); }
  std::string name() const { return row ? row->name : fmt::format("socket option {} of level {}", number, level); }

  const int level, number;
  const bool is_of_other_protocol;
  const SocketOption* row = nullptr;
};

// The value as Socket::options holds it, or an errno.
std::expected<int, int> value_to_set(const vtime::Tracee& tracee, const NamedOption& option) {
  const vtime::Address place = tracee.argument(3);
  const auto size = static_cast<socklen_t>(tracee.argument(4));
  const size_t needed = option.is_timeout() ? sizeof(timeval) : option.is(SO_LINGER) ? sizeof(linger) : sizeof(int);
  if (size < needed && option.level != IPPROTO_IP) return std::unexpected(EINVAL);
  if (option.is_timeout()) {
    const auto time = tracee.get<timeval>(place);
    if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return std::unexpected(EDOM);
    return static_cast<int>(std::clamp(time.tv_sec, 0L, 1'000'000L) * 1000 + (time.tv_usec + 999) / 1000);
  }
  const int value = size < needed ? tracee.get<unsigned char>(place) : tracee.get<int>(place);
  if (option.is(SO_LINGER)) return value == 0 ? -1 : tracee.get<linger>(place).l_linger & INT_MAX;
  if (option.is(SO_SNDBUF) || option.is(SO_RCVBUF)) return 2 * std::clamp(value, 2304, option.row->initial);
  if (option.row->use == OptionUse::kDenied) return value;
  if (option.row->max == 1) return int{value != 0};
  if (value < option.row->min || value > option.row->max) return std::unexpected(EINVAL);
  return value;
}

Outcome on_setsockopt(const SocketCall& it) {
  const NamedOption option(it);
  if (option.is_of_other_protocol) return it.call.answer(-ENOPROTOOPT);
  if (option.row == nullptr) return it.deny(option.name(), ENOPROTOOPT);
  if (option.row->use == OptionUse::kReadOnly) return it.call.answer(-ENOPROTOOPT);
  const auto value = value_to_set(it.tracee, option);
  if (!value) return it.call.answer(-value.error());
  if (option.level == IPPROTO_IPV6 && option.number == IPV6_V6ONLY && it.socket.local.port != 0)
    return it.call.answer(-EINVAL);
  if (*value != option.row->initial && option.row->use == OptionUse::kDenied)
    return it.deny(option.name(), ENOPROTOOPT);
  if (*value != option.row->initial && option.row->use == OptionUse::kNoted) it.kernel.withhold(option.name());
  it.kernel.tcp.set_option(it.socket, option.level, option.number, *value);
  return option.is(SO_RCVTIMEO) ? Outcome::kPassed
                                : it.call.answer(0);  // harness/virtual_time asks the near end for it
}

// The state is true, and the figures are those of a quiet network.
tcp_info info_of(const Socket& socket) {
  tcp_info info{};
  info.tcpi_state = socket.state == Socket::State::kListening    ? TCP_LISTEN
                    : socket.state == Socket::State::kConnecting ? TCP_SYN_SENT
                    : !socket.is_connected()                     ? TCP_CLOSE
                    : socket.is_shut                             ? TCP_FIN_WAIT2
                    : socket.got_fin                             ? TCP_CLOSE_WAIT
                                                                 : TCP_ESTABLISHED;
  info.tcpi_retransmits = static_cast<uint8_t>(std::min(socket.retries, UINT8_MAX));
  info.tcpi_unacked = static_cast<uint32_t>(socket.backlog.size() + socket.unacknowledged.size());
  info.tcpi_snd_mss = info.tcpi_rcv_mss = info.tcpi_advmss = 1448;
  info.tcpi_pmtu = 1500;
  info.tcpi_snd_cwnd = 10;
  info.tcpi_rtt = 1000;
  info.tcpi_rto = 200'000;
  return info;
}

Outcome on_getsockopt(const SocketCall& it) {
  const NamedOption option(it);
  if (option.is_of_other_protocol) return it.call.answer(-EOPNOTSUPP);
  if (option.row == nullptr) return it.deny(option.name(), ENOPROTOOPT);
  if (option.level == IPPROTO_TCP && option.number == TCP_INFO) return it.answer_option(info_of(it.socket));
  if (option.is_timeout()) return it.answer_option(it.socket.timeout(option.number));
  if (option.is(SO_ERROR)) return it.answer_option(Tcp::take_error(it.socket, it.near));
  if (option.is(SO_ACCEPTCONN)) return it.answer_option(int{it.socket.state == Socket::State::kListening});
  const int value = it.socket.option(option.level, option.number, option.row->initial);
  return option.is(SO_LINGER) ? it.answer_option(linger{value >= 0, std::max(0, value)}) : it.answer_option(value);
}

constexpr KernelHandler kOptionHandlers[] = {
    {SYS_setsockopt, on_network<on_setsockopt>},
    {SYS_getsockopt, on_network<on_getsockopt>},
};

}  // namespace

std::span<const KernelHandler> option_handlers() { return kOptionHandlers; }

}  // namespace harness::servers
