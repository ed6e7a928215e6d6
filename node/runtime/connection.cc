#include "node/runtime/connection.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <utility>

#include "node/runtime/log.h"
#include "node/wire/command.h"

namespace node {

namespace {

constexpr size_t kReadBytes = 128u << 10;
// Before a connection closes, it reads and discards remaining input ("lingers"). These constants limit how long it does
// so, and how much input it discards.
constexpr auto kLingerTime = std::chrono::seconds(1);
constexpr size_t kLingerBytes = 4u << 20;
constexpr auto kCutOffTime = std::chrono::seconds(10);  // how long a client that was cut off may be silent

constexpr std::string_view kGreeting = "PEER";

bool reads_replicas(const Words& words) {
  const Access access = access_of(words, Mode::kSloppy);
  return access == Access::kRead || access == Access::kReadThenWrite;
}

}  // namespace

Connection::Connection(event_base* base, Fd fd, ClientId id, int listener, Host& host, std::string refusal)
    : fd_(std::move(fd)),
      id_(id),
      listener_(listener),
      host_(host),
      refusal_(std::move(refusal)),
      reader_(host.limits.client),
      reply_bytes_(host.limits.own_open_bytes) {
  readable_.reset(event_new(base, fd_.get(), EV_READ | EV_PERSIST, &Connection::on_readable, this));
  writable_.reset(event_new(base, fd_.get(), EV_WRITE, &Connection::on_writable, this));
  event_add(readable_.get(), nullptr);
}

void Connection::on_readable(evutil_socket_t, short what, void* self) {
  auto& connection = *static_cast<Connection*>(self);
  if (!connection.gone()) connection.read_some(what);
}

void Connection::on_writable(evutil_socket_t fd, short what, void* self) {
  auto& connection = *static_cast<Connection*>(self);
  if (connection.gone()) return;
  char byte = 0;
  connection.sends_first_ = (what & EV_TIMEOUT) != 0 && recv(fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) > 0;
  connection.want_flush();
}

void Connection::read_some(short what) {
  if (what & EV_TIMEOUT) return drop();
  static thread_local std::array<char, kReadBytes> bytes;
  const ssize_t count = recv(fd_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
  if (count < 0) {
    if (errno != EAGAIN && errno != EWOULDBLOCK && errno != EINTR) drop();
    return;
  }
  if (state_ == State::kLingering) {
    discarded_bytes_ += static_cast<size_t>(count);
    if (count == 0 || (discarded_bytes_ > kLingerBytes && !ignores_input_)) drop();
    return;
  }
  if (count == 0) {
    end_of_file_ = true;
    stop_reading();
    event_del(readable_.get());
    return want_flush();
  }
  if (ignores_input_) return;
  read_at_ = std::chrono::steady_clock::now().time_since_epoch();
  reader_.feed({bytes.data(), static_cast<size_t>(count)});
  take_requests();
}

void Connection::take_requests() {
  Words words;
  std::string error;
  while (state_ == State::kOpen && !ignores_input_) {
    if (over_limits() || crowds_the_queue()) {
      paused_ = true;
      event_del(readable_.get());
      return;
    }
    if (peer().empty() ? refuse_if_overloaded() : take_packets()) continue;
    switch (reader_.next(words, error)) {
      case resp::RespReader::Result::kMore:
        return;
      case resp::RespReader::Result::kRequest:
        take_request(words);
        break;
      case resp::RespReader::Result::kTooBig:
        answer_here("TOOBIG " + error, false);
        break;
      case resp::RespReader::Result::kBroken:
        answer_here("ERR Protocol error: " + error, true);
        break;
    }
  }
}

// Takes a few of a peer's packets that are buffered as a whole, as one input. Returns false if there is none.
bool Connection::take_packets() {
  constexpr size_t kMaxPackets = 32, kUsualBytes = 2000;
  std::optional<std::string_view> packet = reader_.next_single_word();
  if (!packet) return false;
  PeerMessage message{Packet(*packet), read_at_};
  {
    Writer more(message.more, std::min(reader_.available(), kUsualBytes));
    for (size_t count = 1; count < kMaxPackets && (packet = reader_.next_single_word()); ++count) more.string(*packet);
  }
  host_.inbox->first.emplace_back(std::move(message));
  return true;
}

// Whether the request queue is full mostly because of this connection's requests. If so, the node stops reading from
// the connection instead of answering with -BUSY.
bool Connection::crowds_the_queue() const {
  const size_t waiting = host_.inbox->clients.size();
  return !host_.inbox->admission.admits(waiting) && peer().empty() && open_.size() > waiting / 2;
}

// Refuses the next request if the queue is full, and returns whether the request was refused. Only data commands are
// refused; cheap commands such as PING pass.
bool Connection::refuse_if_overloaded() {
  AdmissionControl& admission = host_.inbox->admission;
  if (admission.admits(host_.inbox->clients.size()) || !refusal_.empty()) return false;
  const auto unwanted = [](std::string_view name) { return is_data_command(to_upper(std::string(name))); };
  if (!reader_.pass_over(unwanted)) return false;
  admission.count_refused();
  refused_one_ = true;
  ++next_ticket_;
  open_.emplace_back().refused = true;
  emit_ready_replies();
  return true;
}

void Connection::take_request(Words& words) {
  if (!peer().empty()) {
    for (Packet& packet : words) host_.inbox->first.emplace_back(PeerMessage{std::move(packet), read_at_});
    return;
  }
  if (next_ticket_ == 0 && words.front() == kGreeting) return become_peer(words);
  if (!refusal_.empty()) return answer_here(refusal_, true);
  // Detect an HTTP request, so that its remaining lines are not executed as commands. Otherwise any web page could run
  // commands by making a browser send a request to this port.
  ignores_input_ = next_ticket_ == 0 && is_http(words);
  Slot& slot = open_.emplace_back();
  slot.expected_bytes = reply_bytes_;
  for (const std::string& word : words) slot.expected_bytes += word.size();
  constexpr size_t kShortPipeline = 16;  // most are, and their commands need not be looked up
  slot.is_read = open_.size() > kShortPipeline && reads_replicas(words);
  open_reads_ += slot.is_read;
  open_bytes_ += slot.expected_bytes;
  host_.open_bytes += slot.expected_bytes;
  host_.inbox->clients.emplace_back(
      ClientRequest{id_, next_ticket_++, std::move(words), listener_, read_at_, std::exchange(refused_one_, false)});
}

void Connection::become_peer(const Words& words) {
  const bool for_heartbeats = words.size() == 4 && words[3] == kHeartbeats;
  if (words.size() != 3 && !for_heartbeats) return answer_here("ERR PEER takes a name and a life", true);
  Greeting greeting{words[1], words[2].substr(0, words[2].find('/')), Origin::decode(words[2]), for_heartbeats};
  if (const std::string why = host_.admit_peer(*this, greeting); !why.empty()) return answer_here(why, true);
  greeting_ = std::move(greeting);
  if (refusal_.empty()) host_.inbox->first.emplace_back(ClientGone{id_});
  reader_.set_limits(host_.limits.peer);
}

bool Connection::is_alive() const {
  constexpr auto kLately = std::chrono::seconds(1);
  pollfd end{fd_.get(), POLLRDHUP, 0};
  const bool closed = gone() || (poll(&end, 1, 0) > 0 && (end.revents & (POLLRDHUP | POLLHUP | POLLERR)) != 0);
  return !closed && std::chrono::steady_clock::now().time_since_epoch() - read_at_ < kLately;
}

// Replies with an error without involving the node's state machine. If the sender is another node, logs the error and
// drops the message instead.
void Connection::answer_here(std::string_view error, bool close) {
  if (!peer().empty()) {
    log_line(host_.name, fmt::format("from {}: {}{}", peer(), error, close ? "; link closed" : "; message dropped"));
    if (close) drop();
    return;
  }
  std::string encoded;
  resp::error(encoded, error);
  open_.push_back({std::move(encoded), close});
  held_bytes_ += open_.back().reply->size();
  refused_one_ = true;
  ++next_ticket_;
  if (close) stop_reading();
  emit_ready_replies();
}

void Connection::reply(Reply&& reply) {
  const uint64_t ticket = reply.ticket;
  if (gone() || ticket < first_ticket_ || ticket - first_ticket_ >= open_.size()) return;
  release(open_[ticket - first_ticket_]);
  reply_bytes_ = std::max({reply.resp.size(), reply.moved, reply_bytes_ / 4});
  if (ticket == first_ticket_ && !reply.close) {  // fast path: the reply is next in order
    if (should_send(reply.answers)) out_.append(std::move(reply.resp));
    open_.pop_front();
    ++first_ticket_;
  } else {
    Slot& slot = open_[ticket - first_ticket_];
    if (slot.ready()) return;
    held_bytes_ += reply.resp.size();
    slot = {std::move(reply.resp), reply.close, false, reply.answers};
  }
  emit_ready_replies();
}

bool Connection::should_send(Answers from_here_on) {
  const Answers before = answers_;
  if (from_here_on == Answers::kAsBefore) {
    if (before == Answers::kNotTheNext) answers_ = Answers::kAll;
    return before == Answers::kAll;
  }
  const bool stays_silent = before == Answers::kNone && from_here_on == Answers::kNotTheNext;
  if (!stays_silent) answers_ = from_here_on;
  return from_here_on == Answers::kAll;
}

void Connection::emit_ready_replies() {
  while (!open_.empty() && open_.front().ready()) {
    Slot slot = std::move(open_.front());
    open_.pop_front();
    ++first_ticket_;
    const bool heard = should_send(slot.answers);
    if (slot.refused) {
      if (heard) out_.copy({host_.inbox->admission.reply()});
      continue;
    }
    held_bytes_ -= slot.reply->size();
    if (heard) out_.append(std::move(*slot.reply));
    if (!slot.close) continue;
    stop_reading();
    discard_replies();
  }
  count_unsent();
  want_flush();
}

void Connection::count_unsent() {
  host_.unsent_bytes -= std::exchange(counted_unsent_, out_.bytes() + held_bytes_);
  host_.unsent_bytes += counted_unsent_;
}

void Connection::release(Slot& slot) {
  open_reads_ -= std::exchange(slot.is_read, false);
  open_bytes_ -= slot.expected_bytes;
  host_.open_bytes -= std::exchange(slot.expected_bytes, 0);
}

// Forgets the open requests, and the replies that wait for an earlier one.
void Connection::discard_replies() {
  for (Slot& slot : open_) release(slot);
  open_.clear();
  first_ticket_ = next_ticket_;
  held_bytes_ = 0;
}

bool Connection::over_limits() const {
  const ConnectionLimits& limits = host_.limits;
  return open_.size() >= limits.max_open_requests || open_reads_ >= limits.max_open_reads ||
         (open_bytes_ >= limits.own_open_bytes && host_.open_bytes >= limits.all_open_bytes) ||
         (counted_unsent_ >= limits.max_unsent_bytes && !sends_first_);
}

void Connection::want_flush() {
  if (std::exchange(flush_wanted_, true)) return;
  host_.wants_flush(*this);
}

void Connection::flush() {
  flush_wanted_ = false;
  if (gone()) return;
  const size_t unsent = out_.bytes();
  const OutBuffer::Flush result = out_.flush(fd_.get());
  if (result == OutBuffer::Flush::kFailed) return drop();
  if (out_.bytes() < unsent) sends_first_ = false;  // the client reads
  if (result == OutBuffer::Flush::kBlocked && event_pending(writable_.get(), EV_WRITE, nullptr) == 0) {
    const timeval limit = to_timeval(host_.limits.wait_for_reader);
    event_add(writable_.get(), &limit);
  }
  count_unsent();
  if (paused_ && state_ == State::kOpen && !over_limits()) {
    paused_ = false;
    // The time for which reading was paused does not count as queueing delay.
    read_at_ = std::chrono::steady_clock::now().time_since_epoch();
    event_add(readable_.get(), nullptr);
    take_requests();
  }
  finish();
}

void Connection::stop_reading() {
  if (state_ != State::kOpen) return;
  state_ = State::kFinishing;
  event_del(readable_.get());
}

// Once a closing connection has written all replies, shuts down its sending side. Closes it fully if the input has
// ended too.
void Connection::finish() {
  if (state_ != State::kFinishing || !open_.empty() || !out_.empty()) return;
  if (end_of_file_) return drop();
  state_ = State::kLingering;
  shutdown(fd_.get(), SHUT_WR);
  const timeval limit = to_timeval(kLingerTime);
  event_add(readable_.get(), &limit);
}

// The client may still be sending. It reads the error only afterwards, so its input is discarded until then.
void Connection::cut_off(std::string_view error) {
  if (state_ != State::kOpen) return drop();
  stop_reading();
  discard_replies();
  out_.drop_unstarted();
  answer_here(error, true);
  ignores_input_ = true;
  const timeval limit = to_timeval(kCutOffTime);
  event_add(readable_.get(), &limit);
}

void Connection::drop() {
  if (gone()) return;
  state_ = State::kGone;
  readable_.reset();
  writable_.reset();
  fd_.reset();
  out_.clear();
  discard_replies();
  count_unsent();
  host_.is_gone(*this);
}

}  // namespace node
