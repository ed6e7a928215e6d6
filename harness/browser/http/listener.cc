#include "harness/browser/http/listener.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

namespace harness::http {

namespace {

constexpr int kTriedPorts = 20;
constexpr int kBacklog = 64;

struct Address {
  sockaddr_storage bytes{};
  socklen_t size = 0;
  sockaddr* any() { return reinterpret_cast<sockaddr*>(&bytes); }
};

// Parses an address such as "10.0.0.1:80" or "[::1]:80".
std::optional<Address> parse(const std::string& text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string::npos) return std::nullopt;
  uint16_t port = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + colon + 1, end, port);
  if (error != std::errc() || rest != end) return std::nullopt;
  const std::string ip = text.substr(0, colon);
  Address address;
  if (ip.size() > 2 && ip.front() == '[' && ip.back() == ']') {
    auto& six = reinterpret_cast<sockaddr_in6&>(address.bytes);
    six.sin6_family = AF_INET6;
    six.sin6_port = htons(port);
    address.size = sizeof six;
    if (inet_pton(AF_INET6, ip.substr(1, ip.size() - 2).c_str(), &six.sin6_addr) == 1) return address;
  } else {
    auto& four = reinterpret_cast<sockaddr_in&>(address.bytes);
    four.sin_family = AF_INET;
    four.sin_port = htons(port);
    address.size = sizeof four;
    if (inet_pton(AF_INET, ip.c_str(), &four.sin_addr) == 1) return address;
  }
  return std::nullopt;
}

bool is_any(const Address& address) {
  if (address.bytes.ss_family == AF_INET) {
    return reinterpret_cast<const sockaddr_in&>(address.bytes).sin_addr.s_addr == htonl(INADDR_ANY);
  }
  return IN6_IS_ADDR_UNSPECIFIED(&reinterpret_cast<const sockaddr_in6&>(address.bytes).sin6_addr) != 0;
}

int port_of(const Address& address) {
  return ntohs(address.bytes.ss_family == AF_INET ? reinterpret_cast<const sockaddr_in&>(address.bytes).sin_port
                                                  : reinterpret_cast<const sockaddr_in6&>(address.bytes).sin6_port);
}

std::string text_of(const Address& address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  const bool six = address.bytes.ss_family == AF_INET6;
  const void* ip = six ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in6&>(address.bytes).sin6_addr)
                       : &reinterpret_cast<const sockaddr_in&>(address.bytes).sin_addr;
  inet_ntop(address.bytes.ss_family, ip, text.data(), text.size());
  return fmt::format(fmt::runtime(six ? "[{}]:{}" : "{}:{}"), text.data(), port_of(address));
}

}  // namespace

std::expected<Listener, std::string> Listener::open(const std::string& typed) {
  for (int tried = 0;; ++tried) {
    const std::string text = typed.empty() ? fmt::format("127.0.0.1:{}", kPort + tried) : typed;
    std::optional<Address> address = parse(text);
    if (!address) {
      return std::unexpected(
          fmt::format("\"{}\" is not an address: expected IP:PORT, such as 127.0.0.1:{}", text, kPort));
    }
    Fd fd(socket(address->bytes.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    const int on = 1;
    if (fd) setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);  // the port may still be in TIME_WAIT
    if (fd && bind(fd.get(), address->any(), address->size) == 0 && listen(fd.get(), kBacklog) == 0) {
      getsockname(fd.get(), address->any(), &address->size);
      Listener listener(std::move(fd), text_of(*address));
      if (typed.empty()) listener.peers_.emplace();
      return listener;
    }
    if (!typed.empty() || errno != EADDRINUSE || tried == kTriedPorts) return errno_error("cannot listen on " + text);
  }
}

std::string Listener::url() const {
  const Address own = *parse(address_);
  if (!is_any(own)) return fmt::format("http://{}/", address_);
  return fmt::format("http://{}:{}/", own.bytes.ss_family == AF_INET ? "127.0.0.1" : "[::1]", port_of(own));
}

bool Listener::admits(int connection) const { return !peers_ || peers_->is_trusted(connection); }

bool Listener::answers_to(const std::string& said) {
  const bool has_port = said.rfind(':') != std::string::npos && said.back() != ']';
  const std::string host = has_port ? said : said + ":80";  // browsers leave out port 80
  constexpr std::string_view kLocalhost = "localhost:";
  return parse(host.starts_with(kLocalhost) ? "127.0.0.1:" + host.substr(kLocalhost.size()) : host).has_value();
}

}  // namespace harness::http
