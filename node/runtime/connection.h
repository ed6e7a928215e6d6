// One accepted connection, from a client or from another node. It turns received bytes into Inputs, and sends the
// replies in the order of the requests, although the core may produce them in any order.
//
//   open        reads requests, until a closing reply, a protocol error or the end of the input
//   finishing   reads nothing more, and writes the outstanding replies
//   lingering   has shut down its sending side, and discards input: closing with unread input would lose the last reply
//   gone        waits for the Server, which owns it, to free it
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/node.h"
#include "node/runtime/fd.h"
#include "node/runtime/inbox.h"
#include "node/runtime/loop.h"
#include "node/runtime/out_buffer.h"
#include "node/wire/resp.h"

namespace node {

// How another node introduces itself.
struct Greeting {
  std::string name;
  std::string life;  // the ID of the sender's current process run (its incarnation)
  Origin origin;
  bool for_heartbeats = false;
};

struct ConnectionLimits {
  // Reading from a client pauses while it has this many unanswered requests or reads, or unread bytes of replies.
  size_t max_open_requests = 1024;
  size_t max_open_reads = 128;  // fewer, because the records that they read may turn out to be large
  size_t max_unsent_bytes = 2u << 20;
  // It also pauses while the open requests of all clients together are expected to move this many bytes. But each
  // client may always have requests open for `own_open_bytes`.
  size_t all_open_bytes = 8u << 20;
  size_t own_open_bytes = 256u << 10;
  // If the unread replies of all clients together exceed this size, the client with the most is disconnected.
  size_t all_unsent_bytes = 256u << 20;
  // A client that reads nothing for this long, and has more to send, is served in spite of max_unsent_bytes. It may be
  // one that sends its whole pipeline first.
  std::chrono::milliseconds wait_for_reader{500};
  resp::RespReader::Limits client;
  // A message from another node can hold any record, also one that merges have made larger than clients could.
  resp::RespReader::Limits peer{.max_words = 1u << 20, .max_word_bytes = 512u << 20, .max_request_bytes = 512u << 20};
};

class Connection {
 public:
  // The connection's interface to the server. Inputs for the core go into `inbox`.
  struct Host {
    Inbox* inbox;
    std::function<void(Connection&)> wants_flush;
    std::function<void(Connection&)> is_gone;  // called once, when the connection has closed
    // Returns why the peer is rejected, or an empty string. Accepting a peer closes its older connections.
    std::function<std::string(Connection&, const Greeting&)> admit_peer;
    std::string name;  // this node's name, for log lines
    ConnectionLimits limits;
    size_t open_bytes = 0, unsent_bytes = 0;  // the sums over all connections
  };
  // If `refusal` is not empty, the connection accepts only other nodes. A client gets `refusal` as an error and is
  // disconnected. `listener` is the index of the listening socket (see ClientRequest).
  Connection(event_base* base, Fd fd, ClientId id, int listener, Host& host, std::string refusal);

  ClientId id() const { return id_; }
  const std::string& peer() const { return greeting_.name; }  // empty for a client
  const Greeting& greeting() const { return greeting_; }
  // Whether the other end has sent something in the last second, and has not closed the connection.
  bool is_alive() const;
  bool gone() const { return state_ == State::kGone; }
  // Whether the node's state machine treats this connection as a client's. False for a refused connection, and for one
  // that has identified itself as another node.
  bool known_to_core() const { return peer().empty() && refusal_.empty(); }

  void reply(Reply&& reply);
  // Writes the pending replies. Then resumes reading, if reading was paused and the connection is within its limits
  // again.
  void flush();
  // Accepts no more requests. Requests that are already open will still be answered.
  void stop_reading();
  // Discards the replies that the client has not begun to read, and sends `error` in their place. Then closes.
  void cut_off(std::string_view error);
  // Closes at once, discarding unsent replies.
  void drop();

  bool has_unsent() const { return !out_.empty() && state_ != State::kGone; }
  size_t unsent_bytes() const { return counted_unsent_; }
  // Whether this is a connection beyond max_clients that has not shown itself to be another node's.
  bool is_surplus() const { return peer().empty() && !refusal_.empty() && !gone(); }
  int fd() const { return fd_.get(); }

 private:
  enum class State { kOpen, kFinishing, kLingering, kGone };
  struct Slot {
    std::optional<std::string> reply;
    bool close = false;
    bool refused = false;  // admission control refused the request, so the reply is -BUSY
    Answers answers = Answers::kAsBefore;
    size_t expected_bytes = 0;  // counted in open_bytes_ until the reply is there
    bool is_read = false;       // counted in open_reads_
    bool ready() const { return refused || reply; }
  };

  static void on_readable(evutil_socket_t, short what, void* self);
  static void on_writable(evutil_socket_t fd, short what, void* self);
  void read_some(short what);
  void take_requests();
  bool take_packets();
  bool crowds_the_queue() const;
  bool refuse_if_overloaded();
  void take_request(Words& words);
  void become_peer(const Words& words);
  void answer_here(std::string_view error, bool close);
  void emit_ready_replies();
  // Returns whether to send the next reply; a client can switch replies off with CLIENT REPLY. Also applies any change
  // of that mode given in `from_here_on`.
  bool should_send(Answers from_here_on);
  bool over_limits() const;
  void release(Slot& slot);  // takes a request out of open_bytes_ and open_reads_
  void discard_replies();
  void count_unsent();
  void finish();
  void want_flush();

  Fd fd_;
  const ClientId id_;
  const int listener_;
  Host& host_;
  std::string refusal_;
  Greeting greeting_;
  State state_ = State::kOpen;
  bool paused_ = false;         // reading is paused until replies have gone out
  bool sends_first_ = false;    // see ConnectionLimits::wait_for_reader
  bool ignores_input_ = false;  // after the first line of an HTTP request, and after cut_off()
  bool end_of_file_ = false;    // the other side sends nothing more
  bool refused_one_ = false;    // the latest request was refused instead of being passed to the core
  Answers answers_ = Answers::kAll;
  bool flush_wanted_ = false;
  resp::RespReader reader_;
  OutBuffer out_;
  std::deque<Slot> open_;      // requests without a reply, and replies that wait for an earlier one
  uint64_t first_ticket_ = 0;  // the sequence number of the request in open_.front()
  uint64_t next_ticket_ = 0;
  size_t held_bytes_ = 0;      // size of the replies waiting in open_
  size_t counted_unsent_ = 0;  // this connection's part of Host::unsent_bytes
  size_t open_bytes_ = 0, open_reads_ = 0;
  size_t reply_bytes_;  // how much the next request is expected to read, judging by the last few
  size_t discarded_bytes_ = 0;
  Instant read_at_{0};  // the time of the last read
  EventPtr readable_;
  EventPtr writable_;
};

}  // namespace node
