#include "node/runtime/change_log_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <ctime>
#include <memory>
#include <system_error>
#include <utility>

#include "node/base/bytes.h"
#include "node/change_log.h"
#include "node/runtime/log.h"

namespace node {

namespace {

constexpr size_t kWindow = size_t{1} << 18;

// Reads the host's monotonic clock with a raw system call. This bypasses the clock skew that the `clock` fault injects,
// so that the logs of all nodes share one clock.
Instant true_time() {
  timespec time = {};
  syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

std::expected<ChangeLogFile, std::string> ChangeLogFile::open(const std::filesystem::path& path, size_t most) {
  const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  struct stat facts = {};
  if (fd < 0 || fstat(fd, &facts) != 0) {
    const std::string why = std::generic_category().message(errno);
    if (fd >= 0) close(fd);
    return std::unexpected(fmt::format("--change-log {}: {}", path.string(), why));
  }
  ChangeLogFile file(fd, most);
  // Find the end of the last entry. The file's size does not show it, because a killed process leaves zero padding at
  // the end of the file.
  const auto size = static_cast<size_t>(facts.st_size);
  if (size > 0) {
    void* all = mmap(nullptr, size, PROT_READ, MAP_SHARED, fd, 0);
    if (all == MAP_FAILED) return std::unexpected(fmt::format("--change-log {}: it cannot be mapped", path.string()));
    const std::string_view bytes(static_cast<const char*>(all), size);
    for (Reader r(bytes); !r.string().empty();) file.end_ = size - r.left();
    munmap(all, size);
  }
  if (!file.map(file.end_)) return std::unexpected(fmt::format("--change-log {}: there is no room", path.string()));
  return file;
}

ChangeLogFile::ChangeLogFile(ChangeLogFile&& other) noexcept
    : fd_(std::exchange(other.fd_, -1)),
      most_(other.most_),
      window_(std::exchange(other.window_, nullptr)),
      begins_(other.begins_),
      end_(other.end_) {}

ChangeLogFile::~ChangeLogFile() {
  if (window_ != nullptr) munmap(window_, kWindow);
  if (fd_ < 0) return;
  [[maybe_unused]] const int shortened = ftruncate(fd_, static_cast<off_t>(end_));
  close(fd_);
}

bool ChangeLogFile::map(size_t from) {
  const size_t begins = from / kWindow * kWindow;
  // Allocate the blocks now: on a full disk, a write to an unallocated mapped page would kill the node.
  if (begins + kWindow > most_ || posix_fallocate(fd_, static_cast<off_t>(begins), kWindow) != 0) return false;
  void* window = mmap(nullptr, kWindow, PROT_READ | PROT_WRITE, MAP_SHARED, fd_, static_cast<off_t>(begins));
  if (window == MAP_FAILED) return false;
  if (window_ != nullptr) munmap(window_, kWindow);
  window_ = static_cast<char*>(window);
  begins_ = begins;
  return true;
}

bool ChangeLogFile::append(std::string_view bytes) {
  if (fd_ < 0) return true;
  while (!bytes.empty()) {
    if (end_ == begins_ + kWindow && !map(end_)) {
      close(std::exchange(fd_, -1));
      return false;
    }
    const std::string_view piece = bytes.substr(0, begins_ + kWindow - end_);
    std::memcpy(window_ + (end_ - begins_), piece.data(), piece.size());
    end_ += piece.size();
    bytes.remove_prefix(piece.size());
  }
  return true;
}

Runtime::Step logged(Runtime::Step step, const Options& options, ChangeLogFile file) {
  struct Log {
    ChangeLog changes;
    ChangeLogFile file;
  };
  auto log = std::make_shared<Log>(Log{ChangeLog(options), std::move(file)});
  return [log, step = std::move(step), name = options.name](Instant now, WallTime wall, Input&& input, Effects spent) {
    if (auto* start = std::get_if<Start>(&input)) start->detail = Start::Detail::kChange;
    const Instant at = true_time();
    log->changes.before(at, input);
    Effects effects = step(now, wall, std::move(input), std::move(spent));
    log->changes.after(at, effects);
    std::string& bytes = log->changes.bytes();
    if (!log->file.append(bytes)) {
      log_line(name, fmt::format("the change log ends here: it has {} MB, or the disk is full",
                                 ChangeLogFile::kMostBytes >> 20));
    }
    bytes.clear();
    return effects;
  };
}

}  // namespace node
