#include "harness/systems/client.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>
#include <utility>

namespace harness {

// A connection goes through its stages in order, and any failure resets it to kClosed. It first sends its setup
// commands (the "greeting"), and writes a request only after they are answered. So if the setup fails, the request was
// definitely not sent.
struct Client::Impl {
  enum class Stage { kClosed, kConnecting, kGreeting, kReady };

  Impl(Io& own_io, std::string ip, uint16_t port, const std::vector<Request>& greeting_requests, const Wire& format)
      : io(own_io), wire(format), where(fmt::format("{}:{}", ip, port)), greetings(greeting_requests.size()) {
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address_is_valid = ::inet_pton(AF_INET, ip.c_str(), &address.sin_addr) == 1;
    for (const Request& request : greeting_requests) wire.append(greeting, request, where);
  }

  // --- the request ---

  void send(const Request& request, std::chrono::milliseconds timeout, Done when_done) {
    done = std::move(when_done);
    open = true;
    written = false;
    timeout_of_request = timeout;
    request_bytes.clear();
    wire.append(request_bytes, request, where);
    deadline.arm(timeout);

    inside_send = true;
    if (stage == Stage::kClosed) {
      connect();
    } else {
      write_request();
    }
    inside_send = false;
  }

  void cancel() {
    deadline.disarm();
    deferred.disarm();
    disconnect();
    open = false;
    done = nullptr;
  }

  void on_deadline() {
    const char* missing = stage == Stage::kReady      ? "no answer"
                          : stage == Stage::kGreeting ? "no answer to the connection handshake"
                                                      : "no connection";
    lose(fmt::format("{} within {} ms", missing, timeout_of_request.count()));
  }

  // Closes the connection, and ends the open request as lost.
  void lose(std::string_view why, bool garbled = false) {
    disconnect();
    if (!open) return;
    Outcome outcome;
    outcome.loss = written ? Script::Loss::kNoAnswer : Script::Loss::kNotSent;
    outcome.why = fmt::format("{}: {}", where, why);
    outcome.garbled = written && garbled;
    finish(std::move(outcome));
  }
  void lose(int error_number) { lose(std::strerror(error_number)); }

  void finish(Outcome outcome) {
    deadline.disarm();
    result = std::move(outcome);
    if (inside_send) {
      // Reports from the event loop, so that the callback never runs inside send().
      deferred.arm({});
    } else {
      deliver();
    }
  }

  // The callback `done` may send the next request or destroy this client, so no member is used after calling it.
  void deliver() {
    open = false;
    const Done call = std::exchange(done, nullptr);
    call(std::move(result));
  }

  // --- the connection ---

  void connect() {
    if (!address_is_valid) return lose("not an IPv4 address");
    auto socket = io.connect(address);
    if (!socket) return lose(socket.error());
    fd = std::move(*socket);
    stage = Stage::kConnecting;
    reader = wire.reader();
    await_room();
  }

  void await_room() {
    writable = io.watch(fd.get(), Io::Ready::kToWrite, [this] { on_writable(); });
  }

  void connected() {
    readable = io.watch(fd.get(), Io::Ready::kToRead, [this] { on_readable(); });
    if (greetings == 0) {
      stage = Stage::kReady;
      return write_request();
    }
    stage = Stage::kGreeting;
    greetings_left = greetings;
    out = greeting;
    out_sent = 0;
    flush();
  }

  void disconnect() {
    stage = Stage::kClosed;
    readable.reset();
    writable.reset();
    reader.reset();
    fd.close();
  }

  void write_request() {
    out.swap(request_bytes);
    out_sent = 0;
    flush();
  }

  void flush() {
    while (out_sent < out.size()) {
      const ssize_t n = ::send(fd.get(), out.data() + out_sent, out.size() - out_sent, MSG_NOSIGNAL);
      if (n > 0) {
        out_sent += static_cast<size_t>(n);
        if (stage == Stage::kReady) written = true;
      } else if (errno == EAGAIN) {
        return await_room();
      } else if (errno != EINTR) {
        return lose(errno);
      }
    }
  }

  void on_writable() {
    writable.reset();
    if (stage != Stage::kConnecting) return flush();
    if (const int error = io.connect_error(fd)) return lose(error);
    connected();
  }

  void on_readable() {
    static thread_local std::array<char, 64 * 1024> buffer;
    const ssize_t n = ::recv(fd.get(), buffer.data(), buffer.size(), 0);
    if (n < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (n < 0) return lose(errno);
    if (n == 0) {
      std::optional<Reply> last = open && written ? reader->at_end() : std::nullopt;
      return last ? answered(std::move(*last)) : lose("connection closed by the node");
    }
    reader->feed({buffer.data(), static_cast<size_t>(n)});
    read_replies();
  }

  void read_replies() {
    while (stage != Stage::kClosed) {
      std::expected<std::optional<Reply>, std::string> next = reader->next();
      if (!next) return lose(next.error(), reader->is_garbled());
      if (!*next) return;
      Reply& reply = **next;
      if (stage == Stage::kGreeting) {
        if (reply.kind == Reply::Kind::kError) return lose("connection handshake refused: " + reply.text);
        if (--greetings_left > 0) continue;
        stage = Stage::kReady;
        if (open) write_request();
      } else if (open && written) {
        return answered(std::move(reply));
      } else {
        return lose("the node sent a reply when no request was pending");
      }
    }
  }

  void answered(Reply reply) {
    // Close the connection if extra bytes follow the reply, or if the request was not fully written. The leftover bytes
    // would corrupt the next exchange.
    if (reader->has_rest() || out_sent < out.size()) disconnect();
    Outcome outcome;
    outcome.answered = true;
    outcome.reply = std::move(reply);
    finish(std::move(outcome));
  }

  Io& io;
  const Wire wire;
  std::string where;
  sockaddr_in address{};
  bool address_is_valid = false;
  std::string greeting;
  size_t greetings = 0;

  Stage stage = Stage::kClosed;
  Fd fd;
  std::unique_ptr<Io::Watch> readable, writable;
  std::unique_ptr<WireReader> reader;
  size_t greetings_left = 0;
  std::string out;  // the bytes being written: the connection's setup commands, or the request
  size_t out_sent = 0;

  bool open = false;     // a request waits for its outcome
  bool written = false;  // at least one byte of the request went to the kernel
  bool inside_send = false;
  std::string request_bytes;
  std::chrono::milliseconds timeout_of_request{0};
  Done done;
  Outcome result;
  Timer deadline{io.loop(), [this] { on_deadline(); }};
  Timer deferred{io.loop(), [this] { deliver(); }};
};

Client::Client(Io& io, std::string ip, uint16_t port, const std::vector<Request>& greeting, const Wire& wire)
    : impl_(std::make_unique<Impl>(io, std::move(ip), port, greeting, wire)) {}
Client::~Client() = default;

void Client::send(const Request& request, std::chrono::milliseconds timeout, Done done) {
  impl_->send(request, timeout, std::move(done));
}

void Client::cancel() { impl_->cancel(); }

bool Client::busy() const { return impl_->open; }

}  // namespace harness
