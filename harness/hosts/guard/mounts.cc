#include "harness/hosts/guard/mounts.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <fstream>
#include <set>
#include <sstream>

#include "harness/base/paths.h"
#include "harness/base/system_calls.h"

namespace harness {
namespace {

constexpr std::chrono::seconds kTimeForMountToAnswer{2};

// The table of mounts writes a space as \040.
std::string unescape_mount_point(std::string text) {
  for (size_t at = 0; (at = text.find('\\', at)) != std::string::npos; ++at)
    text.replace(at, 4, 1, static_cast<char>(std::stoi(text.substr(at + 1, 3), nullptr, 8)));
  return text;
}

bool may_have_server(const std::filesystem::path& point, const std::string& type) {
  static const std::set<std::string> kLocal = {"autofs", "btrfs", "devpts",   "devtmpfs", "ext4", "hugetlbfs", "mqueue",
                                               "nsfs",   "vfat",  "squashfs", "tmpfs",    "xfs",  "zfs"};
  return !kLocal.contains(type) && !is_within(point, "/proc") && !is_within(point, "/sys");
}

// Returns a pipe that gets a byte when the mount has answered, even with an error. Not even SIGKILL ends every wait for
// a server. So the process that asks is an orphan without other descriptors, for which nobody waits.
Fd ask_mount(const std::filesystem::path& point) {
  auto pipe = open_pipe();
  if (!pipe) return {};
  const pid_t child = ::fork();
  if (child == 0) {
    ::dup2(pipe->writer.get(), 0);
    ::closefrom(1);
    if (::fork() > 0) ::_exit(0);
    reset_signals();
    ::alarm(kTimeForMountToAnswer.count());
    struct statfs space {};
    struct statx status {};
    ::statfs(point.c_str(), &space);
    ::statx(AT_FDCWD, point.c_str(), AT_STATX_FORCE_SYNC, STATX_BASIC_STATS, &status);
    ::_exit(::write(0, "+", 1) == 1 ? 0 : 1);
  }
  if (child > 0) TEMP_FAILURE_RETRY(::waitpid(child, nullptr, 0));
  return std::move(pipe->reader);
}

}  // namespace

std::map<std::filesystem::path, MountedSystem> read_mounts() {
  std::map<std::filesystem::path, MountedSystem> mounts;
  std::ifstream table("/proc/self/mounts");
  for (std::string line; std::getline(table, line);) {
    std::string point, type, options;
    std::istringstream(line.substr(line.find(' '))) >> point >> type >> options;
    mounts[unescape_mount_point(point)] = {type, options.starts_with("ro")};
  }
  return mounts;
}

std::vector<std::filesystem::path> find_silent_mounts(const std::vector<std::filesystem::path>& needed) {
  static std::set<std::filesystem::path> silent;
  std::map<std::filesystem::path, Fd> answers;
  for (const auto& mount : read_mounts()) {
    const std::filesystem::path& point = mount.first;
    const auto is_inside = [&point](const std::filesystem::path& path) { return is_within(path, point); };
    if (may_have_server(point, mount.second.type) && !silent.contains(point) && std::ranges::none_of(needed, is_inside))
      answers[point] = ask_mount(point);
  }
  const auto deadline = std::chrono::steady_clock::now() + kTimeForMountToAnswer;
  for (const auto& [point, pipe] : answers) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    pollfd answer = {.fd = pipe.get(), .events = POLLIN, .revents = 0};
    TEMP_FAILURE_RETRY(::poll(&answer, 1, std::max(0, static_cast<int>(left.count()))));
    if ((answer.revents & POLLIN) == 0) silent.insert(point);
  }
  return {silent.begin(), silent.end()};
}

}  // namespace harness
