// A blocking client for tests. The test fails if expected bytes do not arrive within five seconds.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/fd.h"

namespace node {

class Client {
 public:
  explicit Client(int port);   // connects to 127.0.0.1
  explicit Client(Fd socket);  // takes a socket that is already connected

  void send(std::string_view bytes);
  // Sends as many bytes as the socket accepts without waiting, and returns their number.
  size_t send_some(std::string_view bytes);
  void send_words(const std::vector<std::string>& words);
  void end_sending();

  // The next reply as text: a status, "-…" for an error, a number, the bytes, "(nil)" or "[a b]". Returns "(closed)" at
  // the end of the stream.
  std::string read_reply();
  std::string ask(const std::vector<std::string>& words);
  // Reads until the end of the stream, and returns what was read.
  std::string read_to_end();

  bool has_input();  // true if read_reply() would find input without waiting
  int fd() const { return fd_.get(); }

 private:
  bool more();  // reads more input; returns false at the end of the stream
  std::string take_line();
  std::string take(size_t bytes);

  Fd fd_;
  std::string buffer_;
};

// Returns a socket that listens on 127.0.0.1 at `*port`. If `*port` is 0, picks a free port and stores it there.
Fd listen_on_loopback(int backlog, int* port);
// An unused port below the kernel's ephemeral range, so that no outgoing connection takes it.
int free_port();
// Waits for the next connection.
Fd accept_one(const Fd& listener);

}  // namespace node
