// The socket between the harness and a client program. Answers carry no id, so only their order says which request they
// belong to. The channel therefore tells which lines the program wrote before it had read the latest request.
#pragma once

#include <sys/types.h>

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/line_reader.h"

namespace harness {

class ClientChannel {
 public:
  struct Line {
    std::string text;
    bool early = false;  // it cannot be the answer to the latest request
  };

  static tl::expected<ClientChannel, std::string> open(Fd socket);

  // Returns the lines that have arrived, without waiting.
  std::vector<Line> read();
  // Returns what send(2) does. Call read() just before.
  ssize_t send(const std::string& request);
  const LineReader& reader() const { return reader_; }

 private:
  bool wrote_before_reading();

  LineReader reader_;
  Fd same_socket_;       // epoll takes a descriptor only once
  Fd order_;             // an epoll instance, which lists the program's reads and writes in the order of time
  bool unread_ = false;  // the program was not yet seen to have read the latest request
};

}  // namespace harness
