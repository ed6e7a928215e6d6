// The socket between the harness and a client program. Answers carry no id, so only their order says which request they
// belong to. The channel therefore tells which lines the program wrote before it had read the latest request.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/base/line_channel.h"

namespace harness {

class ClientChannel : public LineChannel {
 public:
  struct Line {
    std::string text;
    bool early = false;  // it cannot be the answer to the latest request
  };

  using LineChannel::LineChannel;
  static std::expected<ClientChannel, std::string> open(Fd socket);

  // Returns the lines that have arrived, without waiting.
  std::vector<Line> receive();
  // Call receive() just before, and flush() afterwards while something is unsent.
  void send(std::string_view request);

 private:
  bool wrote_before_reading();

  Fd order_;             // an epoll instance, which lists the program's reads and writes in the order of time
  bool unread_ = false;  // the program was not yet seen to have read the latest request
};

}  // namespace harness
