#include "harness/hosts/agent/channel.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdint>

namespace harness {
namespace {

constexpr size_t kNumberBytes = 4;

void append_number(std::string& bytes, size_t number) {
  for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>((number >> shift) & 0xff);
}

size_t number_in(const std::string& bytes) {
  size_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

bool becomes_ready(int fd, int16_t events, Channel::Timeout timeout) {
  pollfd event{.fd = fd, .events = events, .revents = 0};
  int ready = 0;
  do {
    ready = poll(&event, 1, timeout ? static_cast<int>(timeout->count()) : -1);
  } while (ready < 0 && errno == EINTR);
  return ready != 0;
}

// Writes as many bytes as fit. It never blocks on a descriptor that poll(2) has found writable.
ssize_t write_some(int fd, std::string_view bytes) {
  const ssize_t sent = send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  return sent < 0 && errno == ENOTSOCK ? write(fd, bytes.data(), std::min<size_t>(bytes.size(), PIPE_BUF)) : sent;
}

}  // namespace

std::expected<void, Channel::Failure> Channel::send_bytes(std::string_view bytes, Timeout timeout) const {
  while (!bytes.empty()) {
    if (!becomes_ready(output_, POLLOUT, timeout)) return std::unexpected(Failure::kSilent);
    const ssize_t sent = write_some(output_, bytes);
    if (sent < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (sent < 0) return std::unexpected(Failure::kClosed);
    bytes.remove_prefix(static_cast<size_t>(sent));
  }
  return {};
}

std::expected<std::string, Channel::Failure> Channel::receive_bytes(size_t count, Timeout timeout) const {
  std::string bytes(count, '\0');
  for (size_t have = 0; have < count;) {
    if (!becomes_ready(input_, POLLIN, timeout)) return std::unexpected(Failure::kSilent);
    const ssize_t received = read(input_, bytes.data() + have, count - have);
    if (received < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (received <= 0) return std::unexpected(Failure::kClosed);
    have += static_cast<size_t>(received);
  }
  return bytes;
}

std::expected<void, Channel::Failure> Channel::send(const Message& message, Timeout timeout) const {
  std::string bytes;
  append_number(bytes, message.size());
  for (const std::string& part : message) {
    append_number(bytes, part.size());
    bytes += part;
  }
  return send_bytes(bytes, timeout);
}

std::expected<Message, Channel::Failure> Channel::receive(Timeout timeout) const {
  const auto count = receive_bytes(kNumberBytes, timeout).transform(number_in);
  if (!count) return std::unexpected(count.error());
  size_t total = *count * sizeof(std::string);
  if (*count == 0 || total > kLargestMessage) return std::unexpected(Failure::kGarbled);
  Message message;
  while (message.size() < *count) {
    const auto size = receive_bytes(kNumberBytes, timeout).transform(number_in);
    if (!size) return std::unexpected(size.error());
    total += *size;
    if (total > kLargestMessage) return std::unexpected(Failure::kGarbled);
    auto part = receive_bytes(*size, timeout);
    if (!part) return std::unexpected(part.error());
    message.push_back(std::move(*part));
  }
  return message;
}

bool Channel::readable() const { return becomes_ready(input_, POLLIN, std::chrono::milliseconds(0)); }

}  // namespace harness
