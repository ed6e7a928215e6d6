#include "harness/base/line_channel.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

namespace harness {

LineChannel::LineChannel(Fd output, Fd input) : output_(std::move(output)), input_(std::move(input)) {
  fcntl(output_.get(), F_SETFL, O_NONBLOCK);
  if (!input_) return;
  fcntl(input_.get(), F_SETFL, O_NONBLOCK);
  std::signal(SIGPIPE, SIG_IGN);
}

bool LineChannel::read(std::vector<std::string>& lines) {
  if (closed_) return false;
  static thread_local std::array<char, 64 * 1024> buffer;
  const ssize_t got = ::read(output(), buffer.data(), buffer.size());
  if (got <= 0) {
    closed_ = got == 0 || (errno != EAGAIN && errno != EINTR);
    return false;
  }
  std::string_view text(buffer.data(), static_cast<size_t>(got));
  for (size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    unfinished_ += text.substr(0, end);
    lines.push_back(std::exchange(unfinished_, {}));
    text.remove_prefix(end + 1);
  }
  unfinished_ += text;
  return true;
}

void LineChannel::write(std::string_view line) {
  queued_ += line;
  queued_ += '\n';
  constexpr size_t kMany = 16 * 1024;
  if (unsent() > kMany) flush();
}

bool LineChannel::flush() {
  const size_t before = unsent();
  while (unsent() > 0) {
    const ssize_t sent = ::write(input(), queued_.data() + sent_, unsent());
    if (sent < 0 && errno == EINTR) continue;
    has_dropped_ = sent < 0 && errno != EAGAIN;
    if (has_dropped_) sent_ = queued_.size();
    if (sent <= 0) break;
    sent_ += static_cast<size_t>(sent);
  }
  // Sent bytes are erased only once they are at least half of the queue, because erasing moves the remaining bytes.
  if (sent_ >= unsent()) queued_.erase(0, std::exchange(sent_, 0));
  return unsent() < before;
}

bool LineChannel::has_read_all() const {
  int unread = 0;
  if (::ioctl(input(), SIOCOUTQ, &unread) != 0) ::ioctl(input(), FIONREAD, &unread);  // a socket, or else a pipe
  return unsent() == 0 && unread == 0;
}

}  // namespace harness
