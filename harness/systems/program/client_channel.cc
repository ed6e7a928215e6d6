#include "harness/systems/program/client_channel.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>

#include <utility>

#include "harness/base/system_calls.h"

namespace harness {

std::expected<ClientChannel, std::string> ClientChannel::open(Fd socket) {
  Fd same(fcntl(socket.get(), F_DUPFD_CLOEXEC, 0));  // epoll takes a descriptor only once
  ClientChannel channel(std::move(socket), std::move(same));
  channel.order_ = Fd(epoll_create1(EPOLL_CLOEXEC));
  const auto watch = [&](int fd, uint32_t what) {
    epoll_event event{what | EPOLLET, {}};
    return epoll_ctl(channel.order_.get(), EPOLL_CTL_ADD, fd, &event) == 0;
  };
  if (!channel.order_ || !watch(channel.output(), EPOLLIN) || !watch(channel.input(), EPOLLOUT))
    return errno_error("client program");
  return channel;
}

// True if the program has written something since the last call, and before it read the request.
bool ClientChannel::wrote_before_reading() {
  epoll_event events[2];
  const int count = epoll_wait(order_.get(), events, 2, 0);
  const bool wrote = count > 0 && (events[0].events & EPOLLIN) != 0;
  const bool early = unread_ && wrote;
  if (count > (wrote ? 1 : 0)) unread_ = false;
  return early;
}

std::vector<ClientChannel::Line> ClientChannel::receive() {
  constexpr int kMostReads = 16;  // more than the socket holds; a program that never stops writing must not hold us up
  std::vector<Line> lines;
  bool early = wrote_before_reading();
  for (int i = 0; i < kMostReads; ++i) {
    std::vector<std::string> texts;
    read(texts);
    unread_ = unread_ && !has_read_all();
    // If the program has read the request by now, only the first line is known to be early.
    for (std::string& text : texts) lines.push_back({std::move(text), std::exchange(early, false) || unread_});
    early = wrote_before_reading();
    if (int waiting = 0; ioctl(output(), SIOCINQ, &waiting) != 0 || waiting == 0) break;
  }
  return lines;
}

void ClientChannel::send(std::string_view request) {
  unread_ = true;
  write(request);
  flush();
}

}  // namespace harness
