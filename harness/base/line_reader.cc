#include "harness/base/line_reader.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace harness {

LineReader::LineReader(Fd fd) : fd_(std::move(fd)) { fcntl(fd_.get(), F_SETFL, O_NONBLOCK); }

bool LineReader::read(std::vector<std::string>& lines) {
  if (closed_) return false;
  static thread_local std::array<char, 64 * 1024> buffer;
  const ssize_t got = ::read(fd_.get(), buffer.data(), buffer.size());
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

}  // namespace harness
