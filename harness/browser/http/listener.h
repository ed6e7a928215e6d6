// A listening socket. It is opened before the process enters the nodes' network namespace, so that the user's browser
// can still reach the socket.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <utility>

#include "harness/base/system_calls.h"
#include "harness/browser/http/peer_users.h"

namespace harness::http {

class Listener {
 public:
  // Listens at an address such as "127.0.0.1:8420" or "[::1]:8420". Port 0 means any free port. An empty address means
  // 127.0.0.1 with kPort, or with the next port that is free. The error names the address and the reason.
  static std::expected<Listener, std::string> open(const std::string& address);

  static constexpr int kPort = 8420;

  const std::string& address() const { return address_; }  // includes the port that is actually used
  std::string url() const;                                 // the URL to open in a browser on this machine
  // True if a request with this Host header (such as "127.0.0.1:8420") may be served: localhost and numeric
  // addresses, with any port, since that may be forwarded. Other names are looked up in the DNS, where another site
  // could rebind its own to this machine and then read these pages.
  static bool answers_to(const std::string& host);
  // True if the client at the other end of this accepted socket may be served. An address that the user has named
  // admits everybody. The default address admits only this user, the one who called sudo, and root.
  bool admits(int connection) const;
  int release() { return fd_.release(); }  // the caller now owns the socket

 private:
  Listener(Fd fd, std::string address) : fd_(std::move(fd)), address_(std::move(address)) {}
  Fd fd_;
  std::string address_;
  std::optional<PeerUsers> peers_;  // only at the default address
};

}  // namespace harness::http
