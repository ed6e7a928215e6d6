// An outgoing TCP connection to a peer. It reconnects whenever it breaks. Messages sent while it is down are
// dropped. The core tolerates lost messages, and is told when the connection breaks.
//
// Nodes must reconnect quickly after a partition heals, so the link does not rely on TCP's exponential back-off. It
// abandons a connection attempt after `connect_timeout`, and a connection with unacknowledged data after
// `user_timeout`. Each attempt uses a new socket.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "node/node.h"
#include "node/runtime/address.h"
#include "node/runtime/fd.h"
#include "node/runtime/loop.h"
#include "node/runtime/out_buffer.h"

namespace node {

struct PeerLinkOptions {
  std::chrono::milliseconds connect_timeout{300};
  // The time between the starts of two connection attempts is drawn at random between retry_min and retry_max.
  std::chrono::milliseconds retry_min{100};
  std::chrono::milliseconds retry_max{200};
  // How long sent data may stay unacknowledged before the connection is abandoned. 0 means the kernel's default, which
  // is several minutes.
  std::chrono::milliseconds user_timeout{600};
  // Limit on the bytes queued while connecting or for a slow peer. Beyond the limit, the oldest messages are dropped.
  // It has room for the answers to a whole pipeline of reads (ConnectionLimits::max_open_reads) of the largest values.
  size_t queue_bytes = 160u << 20;
};

class PeerLink {
 public:
  struct Ends {
    std::string self;  // name of this node
    std::string peer;  // name of the peer
    Address to;
    std::optional<Address> from;  // the local IP address to bind to; the port is ignored
    std::string greeting;         // the encoded handshake, sent first on every connection
  };
  // Called when the connection comes up or breaks. `refusal` is the peer's reason if it rejected the greeting
  // (wire/greeting.h). A link without this function also logs nothing.
  using Tell = std::function<void(bool up, const std::string& refusal)>;
  PeerLink(event_base* base, Ends ends, PeerLinkOptions options, Tell tell);  // begins to connect at once

  const Ends& ends() const { return ends_; }
  // Sets the handshake message (wire/greeting.h) for future connections.
  void set_greeting(const std::string& greeting) { ends_.greeting = greeting; }
  bool up() const { return state_ == State::kUp; }
  bool is_settled() const;                       // it has been up for a while, so the peer has accepted it
  uint64_t dropped() const { return dropped_; }  // messages dropped since the start

  void send(const Packet& packet);
  // Sends the queued messages with one write. Called at the end of each iteration of the event loop.
  void flush();

 private:
  enum class State { kDown, kConnecting, kUp };

  static void on_socket(evutil_socket_t, short what, void* self);
  static void on_retry(evutil_socket_t, short, void* self);
  void connect();
  void connected();
  void read_and_discard();
  void fail(const std::string& reason);
  void log(const std::string& text) const;

  event_base* base_;
  Ends ends_;
  const PeerLinkOptions options_;
  const Tell tell_;
  State state_ = State::kDown;
  Fd fd_;
  EventPtr readable_;
  EventPtr writable_;
  EventPtr retry_;
  OutBuffer out_;
  std::string remark_;  // the peer's last reply; a peer replies only just before it closes the connection
  uint64_t dropped_ = 0;
  uint64_t dropped_before_ = 0;  // the value of dropped_ when the link last broke
  std::chrono::steady_clock::time_point attempt_at_;
  std::chrono::steady_clock::time_point state_since_;
  bool told_down_ = false;  // the outage has been logged
  std::string told_refusal_;
};

}  // namespace node
