// A numeric IP address and a port. Host names are not supported, because a resolver can hang for seconds, and a node
// must be able to start without one.
#pragma once

#include <sys/socket.h>

#include <expected>
#include <string>
#include <string_view>

namespace node {

class Address {
 public:
  // Parses "10.0.0.1:7000" or "[::1]:7000". The error says what is wrong with `text`.
  static std::expected<Address, std::string> parse(std::string_view text);
  // The local address of a bound socket, with the actual port if it was bound to port 0.
  static std::expected<Address, std::string> of_socket(int fd);
  // The remote address of a connected socket.
  static std::expected<Address, std::string> of_other_end(int fd);

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage_); }
  socklen_t length() const { return length_; }
  int family() const { return storage_.ss_family; }
  int port() const;
  bool is_wildcard() const;  // 0.0.0.0 or [::]
  Address with_port(int port) const;
  std::string text() const;
  std::string ip() const;

 private:
  static std::expected<Address, std::string> ask(int fd, int (*question)(int, sockaddr*, socklen_t*));

  sockaddr_storage storage_{};
  socklen_t length_ = 0;
};

}  // namespace node
