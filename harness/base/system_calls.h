// Small helpers around system calls.
#pragma once

#include <array>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

namespace harness {

using Status = std::expected<void, std::string>;  // the error says what failed, for people

// Owns a file descriptor; -1 is none.
class Fd {
 public:
  Fd() = default;
  explicit Fd(int fd) : fd_(fd) {}
  Fd(Fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Fd& operator=(Fd&& other) noexcept;
  ~Fd();

  int get() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }
  void close() { *this = Fd(); }
  int release() { return std::exchange(fd_, -1); }  // the caller must close the returned descriptor

 private:
  int fd_ = -1;
};

// Returns `what` followed by the text for errno, such as "what: No such file or directory".
std::string errno_text(std::string_view what);
std::unexpected<std::string> errno_error(std::string_view what);

// open_pipe() and the other open_… functions below return descriptors with close-on-exec set.
struct PipeEnds {
  Fd reader;
  Fd writer;
};
std::expected<PipeEnds, std::string> open_pipe();
struct SocketEnds {
  Fd ours;
  Fd theirs;
};
std::expected<SocketEnds, std::string> open_socket_pair(int type);  // SOCK_STREAM or SOCK_SEQPACKET
// Blocks SIGTERM, SIGINT and SIGHUP. The result becomes readable when one of them comes.
Fd open_stop_signals();
Fd open_to_read(const char* path);
Fd open_to_append(const char* path);  // creates the file if it is missing

// A message on a Unix socket, with up to two descriptors.
struct Parcel {
  std::string text;  // empty if nothing came
  std::array<Fd, 2> descriptors = {};
};
bool send_parcel(int socket, std::string text, int first = -1, int second = -1);  // a failure sets errno
Parcel receive_parcel(int socket, size_t most_bytes);

// Writes a file of /proc or /sys in one write(2). A failure sets errno.
bool write_proc(const std::string& path, std::string_view text);

// Searches PATH, then /usr/sbin and /sbin, which an ordinary user's PATH lacks. Returns the full path, or "".
std::string find_program(const std::string& name);

// Raises this process's limit of open descriptors to `count`, or as far as it may.
void allow_descriptors(unsigned count);

// For a child process: unblocks all signals and restores their default handling. exec alone would leave signals blocked
// or ignored.
void reset_signals();

}  // namespace harness
