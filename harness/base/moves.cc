#include "harness/base/moves.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <fstream>
#include <map>
#include <thread>
#include <utility>

#include "harness/base/paths.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

struct MoveCall {
  long number;
  bool has_folders;  // a descriptor precedes each path
  bool renames;
};
constexpr MoveCall kMoveCalls[] = {
#ifdef SYS_rename
    {SYS_rename, false, true},
    {SYS_link, false, false},
#endif
    {SYS_renameat, true, true},
    {SYS_renameat2, true, true},
    {SYS_linkat, true, false}};

// The mount of `path` below `root`, or that of the nearest folder above it that exists.
uint64_t mount_id_of(const fs::path& path, const std::string& root = "") {
  struct statx status {};
  constexpr int kFlags = AT_SYMLINK_NOFOLLOW | AT_STATX_DONT_SYNC;
  const bool found = ::statx(AT_FDCWD, (root + path.native()).c_str(), kFlags, STATX_MNT_ID, &status) == 0;
  return found || !path.has_relative_path() ? status.stx_mnt_id : mount_id_of(path.parent_path(), root);
}

// The files as a calling thread sees them. Its disk is never touched through its own mount, which a fault may hang.
class MovingThread {
 public:
  MovingThread(const seccomp_notif& call, const fs::path& disk)
      : call_(call), disk_(disk), own_(fmt::format("/proc/{}", call.pid)), root_(own_ + "/root") {
    for (int number = 0; number <= 1 || std::ssize(disk_in_image_) == number - 1; ++number) {
      const std::string part = number == 0 ? "" : std::to_string(number);
      std::error_code none;
      const fs::path place = fs::read_symlink(root_ + kLinkToData + part, none);
      if (!none) disk_in_image_[place] = disk / part;
      if (!none && number == 0) break;
    }
  }

  // The source (0) or the destination (1). It is not absolute if it cannot be read.
  fs::path operand(const MoveCall& kind, size_t which) const {
    const size_t at = kind.has_folders ? 2 * which + 1 : which;
    const int folder = kind.has_folders ? static_cast<int>(call_.data.args[at - 1]) : AT_FDCWD;
    char text[PATH_MAX + 1] = {};
    const Fd memory = open_to_read((own_ + "/mem").c_str());
    if (::pread(memory.get(), text, PATH_MAX, static_cast<off_t>(call_.data.args[at])) <= 0) return {};
    fs::path path = fs::path(folder == AT_FDCWD ? "/proc/self/cwd" : fmt::format("/proc/self/fd/{}", folder)) / text;
    if (!path.has_filename()) path = path.parent_path();
    const auto place_of = [this](const fs::path& part) -> fs::path {
      if (is_within(part, "/proc/self")) return own_ / part.lexically_relative("/proc/self");
      if (const fs::path data = data_folder_of(part); !data.empty())
        return disk_in_image_.at(data) / part.lexically_relative(data);
      return is_within(part, disk_) ? part.native() : root_ + part.native();
    };
    const bool follows = !kind.renames && kind.has_folders && call_.data.args[4] != 0 && which == 0;
    return follows ? resolve_links(path, place_of) : resolve_links(path.parent_path(), place_of) / path.filename();
  }

  bool is_refused_only_here(const fs::path& from, const fs::path& to, bool renames) const {
    // A mount point itself cannot be renamed or replaced either.
    const fs::path ends[] = {from, from.parent_path(), to, to.parent_path()};
    if (!disk_in_image_.empty()) {  // the image's paths mean nothing on the machine
      const auto is_apart = [&](const fs::path& path) { return data_folder_of(path) != data_folder_of(from); };
      return std::ranges::any_of(ends, is_apart);
    }
    const auto is_one_mount = [&ends](const auto& mount_of) {
      return std::ranges::count(ends, mount_of(ends[0]), mount_of) == std::ssize(ends);
    };
    const auto is_on_disk = [this](const fs::path& path) { return is_within(path, disk_); };
    if (std::ranges::all_of(ends, is_on_disk)) return false;
    const bool crosses_disk = std::ranges::any_of(ends, is_on_disk);
    if (crosses_disk && ::access(disk_.c_str(), F_OK) != 0) return true;
    if (!is_one_mount([](const fs::path& path) { return mount_id_of(path); })) return false;
    return crosses_disk || !is_one_mount([this](const fs::path& path) { return mount_id_of(path, root_); }) ||
           (renames && is_fixed_folder(from));
  }

 private:
  // The innermost data folder of an image that holds `path`, or "".
  fs::path data_folder_of(const fs::path& path) const {
    fs::path found;
    for (const auto& [place, on_disk] : disk_in_image_) found = is_within(path, place) ? place : found;
    return found;
  }

  // The overlay of an ordinary user cannot rename a folder of the machine.
  bool is_fixed_folder(const fs::path& path) const {
    struct stat real {
    }, seen{};
    return ::lstat(path.c_str(), &real) == 0 && S_ISDIR(real.st_mode) &&
           ::lstat((root_ + path.native()).c_str(), &seen) == 0 && seen.st_dev != real.st_dev &&
           read_file(own_ + "/mounts").value_or("").find(",userxattr") != std::string::npos;
  }

  const seccomp_notif& call_;
  const fs::path& disk_;
  const std::string own_, root_;
  std::map<fs::path, fs::path> disk_in_image_;  // the folders of the disk, by their path in the image
};

void answer_moves(const Fd& listener, const fs::path& data, const Fd& others) {
  // A signal can interrupt a call until it is received. Since Linux 6.6 the caller can wake this thread at once.
  constexpr unsigned long kSetFlags = SECCOMP_IOW(4, uint64_t), kWakeAtOnce = 1;
  ::ioctl(listener.get(), kSetFlags, kWakeAtOnce);
  const std::string interrupted = data.native() + kInterruptedMove;
  ::unlink(interrupted.c_str());
  for (;;) {
    seccomp_notif call = {};
    if (TEMP_FAILURE_RETRY(::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_RECV, &call)) != 0) {
      pollfd ended = {.fd = listener.get(), .events = 0, .revents = 0};
      if (errno != ENOENT || (::poll(&ended, 1, 0) > 0 && (ended.revents & POLLHUP) != 0)) return;
      open_to_append(interrupted.c_str());
    } else if (examine_move(call, data, data.native() + kRefusedMoves)) {
      ::unlink(interrupted.c_str());
      seccomp_notif_resp proceed = {.id = call.id, .val = 0, .error = 0, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
      if (TEMP_FAILURE_RETRY(::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_SEND, &proceed)) != 0)
        open_to_append(interrupted.c_str());
    } else if (!send_parcel(others.get(), {reinterpret_cast<const char*>(&call), sizeof call}, listener.get())) {
      return;
    }
  }
}

}  // namespace

std::expected<FilterCode, std::string> compile_move_filter(std::vector<CallRule> also) {
  constexpr unsigned kLevelThatCanProceed = 6;  // Linux 5.7
  if (seccomp_api_get() >= kLevelThatCanProceed) {
    for (const MoveCall& each : kMoveCalls) also.push_back({each.number, SCMP_ACT_NOTIFY});
  }
  return compile_filter(also, SCMP_ACT_ALLOW);
}

Fd install_listener(const FilterCode& filter) {
  // Since Linux 5.19 a call that has been received can wait through signals, as it does without the filter.
  constexpr unsigned long kWaitThroughSignals = 1 << 5;
  constexpr unsigned long kFlags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  const int listener = install_filter(filter, kFlags | kWaitThroughSignals);
  return Fd(listener >= 0 ? listener : install_filter(filter, kFlags));
}

void watch_moves(Fd listener, fs::path data, Fd others) {
  allow_descriptors(65'536);  // before Linux 6.11 the thread of a node that has ended keeps waiting
  std::thread(answer_moves, std::move(listener), std::move(data), std::move(others)).detach();
}

bool examine_move(const seccomp_notif& call, const fs::path& disk, const fs::path& record) {
  const MoveCall* kind = std::ranges::find(kMoveCalls, call.data.nr, &MoveCall::number);
  if (kind == std::end(kMoveCalls)) return false;
  const MovingThread thread(call, disk);
  const fs::path from = thread.operand(*kind, 0), to = thread.operand(*kind, 1);
  if (from.is_absolute() && to.is_absolute() && thread.is_refused_only_here(from, to, kind->renames))
    std::ofstream(record, std::ios::app) << on_one_line(from.native()) << '\t' << on_one_line(to.native()) << '\n';
  return true;
}

}  // namespace harness
