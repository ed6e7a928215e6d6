// Messages between the harness and an agent, over any pair of byte streams: a socket, pipes, or those of ssh.
//
// A message is a list of byte strings. On the wire: their number, then the length and the bytes of each. Numbers have
// four bytes, the most significant first.
#pragma once

#include <chrono>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

using Message = std::vector<std::string>;

class Channel {
 public:
  enum class Failure { kClosed, kSilent, kGarbled };
  // A timeout: how long to wait for the other end to send or accept bytes. Empty means no limit.
  using Timeout = std::optional<std::chrono::milliseconds>;

  static constexpr size_t kLargestMessage = 64 << 20;  // bytes

  // The channel does not close the descriptors. If `output` is not a socket, the caller must ignore SIGPIPE.
  Channel(int input, int output) : input_(input), output_(output) {}

  std::expected<void, Failure> send(const Message& message, Timeout timeout = {}) const;
  std::expected<Message, Failure> receive(Timeout timeout = {}) const;
  bool readable() const;  // a message has begun to arrive, or the other end is gone
  int input() const { return input_; }

  // These send and receive raw bytes, for the handshake before the first message.
  std::expected<void, Failure> send_bytes(std::string_view bytes, Timeout timeout) const;
  std::expected<std::string, Failure> receive_bytes(size_t count, Timeout timeout) const;

 private:
  int input_;
  int output_;
};

}  // namespace harness
