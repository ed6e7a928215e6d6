#include "harness/base/system_calls.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <sstream>

namespace harness {

Fd& Fd::operator=(Fd&& other) noexcept {
  if (this != &other) {
    if (fd_ >= 0) ::close(fd_);
    fd_ = std::exchange(other.fd_, -1);
  }
  return *this;
}

Fd::~Fd() {
  if (fd_ >= 0) ::close(fd_);
}

std::string errno_text(std::string_view what) { return fmt::format("{}: {}", what, std::strerror(errno)); }

std::unexpected<std::string> errno_error(std::string_view what) { return std::unexpected(errno_text(what)); }

std::expected<PipeEnds, std::string> open_pipe() {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return errno_error("pipe");
  return PipeEnds{Fd(ends[0]), Fd(ends[1])};
}

std::expected<SocketEnds, std::string> open_socket_pair(int type) {
  int ends[2];
  if (socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, ends) != 0) return errno_error("socketpair");
  return SocketEnds{Fd(ends[0]), Fd(ends[1])};
}

Fd open_stop_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&signals, number);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  return Fd(signalfd(-1, &signals, SFD_CLOEXEC));
}

Fd open_to_read(const char* path) { return Fd(open(path, O_RDONLY | O_CLOEXEC)); }

Fd open_to_append(const char* path) { return Fd(open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644)); }

bool send_parcel(int socket, std::string text, int first, int second) {
  const int descriptors[] = {first, second};
  const size_t length = CMSG_LEN(second < 0 ? sizeof first : sizeof descriptors);
  const cmsghdr rights{length, SOL_SOCKET, SCM_RIGHTS};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof descriptors)] = {};
  std::memcpy(control, &rights, sizeof rights);
  std::memcpy(control + CMSG_LEN(0), descriptors, sizeof descriptors);
  iovec data{text.data(), text.size()};
  const msghdr message{nullptr, 0, &data, 1, control, first < 0 ? 0 : length, 0};
  return sendmsg(socket, &message, MSG_NOSIGNAL) > 0;
}

Parcel receive_parcel(int socket, size_t most_bytes) {
  std::string text(most_bytes, '\0');
  int descriptors[] = {-1, -1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof descriptors)] = {};
  iovec data{text.data(), text.size()};
  msghdr message{nullptr, 0, &data, 1, control, sizeof control, 0};
  const ssize_t size = TEMP_FAILURE_RETRY(recvmsg(socket, &message, MSG_CMSG_CLOEXEC));
  if (size <= 0) return {};
  if (const cmsghdr* rights = CMSG_FIRSTHDR(&message))
    std::memcpy(descriptors, control + CMSG_LEN(0), rights->cmsg_len - CMSG_LEN(0));
  return {text.substr(0, static_cast<size_t>(size)), {Fd(descriptors[0]), Fd(descriptors[1])}};
}

bool write_proc(const std::string& path, std::string_view text) {
  const Fd file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file && write(file.get(), text.data(), text.size()) == std::ssize(text);
}

std::string find_program(const std::string& name) {
  const char* path = std::getenv("PATH");
  std::istringstream folders(fmt::format("{}:/usr/sbin:/sbin", path != nullptr ? path : "/usr/bin:/bin"));
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string candidate = folder + "/" + name;
    struct stat file {};
    if (folder.empty() || stat(candidate.c_str(), &file) != 0 || S_ISDIR(file.st_mode)) continue;
    if (access(candidate.c_str(), X_OK) == 0) return candidate;
  }
  return "";
}

void allow_descriptors(unsigned count) {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = std::clamp<rlim_t>(count, files.rlim_cur, files.rlim_max);
  setrlimit(RLIMIT_NOFILE, &files);
}

void reset_signals() {
  for (int number = 1; number < NSIG; ++number)
    signal(number, SIG_DFL);  // fails for SIGKILL and SIGSTOP, which need no reset
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

}  // namespace harness
