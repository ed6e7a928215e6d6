#include "harness/base/process_tree.h"

#include <dirent.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <optional>
#include <string_view>

#include "harness/base/system_calls.h"

namespace harness {
namespace {

Fd open_of_process(pid_t process, const char* file) {
  char path[64];
  std::snprintf(path, sizeof path, "/proc/%d/%s", process, file);
  return open_to_read(path);
}

Fd open_of_thread(pid_t process, pid_t thread, const char* file) {
  char path[64];
  std::snprintf(path, sizeof path, "/proc/%d/task/%d/%s", process, thread, file);
  return open_to_read(path);
}

// Reads from a file of /proc into `buffer`. The result is empty if the file is not open, or its process has ended.
std::string_view read_into(std::span<char> buffer, const Fd& file) {
  const ssize_t got = file ? read(file.get(), buffer.data(), buffer.size()) : 0;
  return {buffer.data(), static_cast<size_t>(std::max<ssize_t>(got, 0))};
}

// The number at the start of the text, or 0 if the text does not begin with a number.
uint64_t leading_number(std::string_view text) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Returns false if /proc belongs to another PID namespace. The process ids in /proc must then not be passed to kill(),
// because they would refer to different processes.
bool proc_is_ours() {
  char link[16];
  const ssize_t size = readlink("/proc/self", link, sizeof link);
  return size > 0 && leading_number({link, static_cast<size_t>(size)}) == static_cast<uint64_t>(getpid());
}

template <typename Visit>
void for_each_thread(pid_t process, const Visit& visit) {
  const Fd folder = open_of_process(process, "task");
  alignas(dirent64) char entries[4096];
  for (ssize_t size = 0; folder && (size = getdents64(folder.get(), entries, sizeof entries)) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries + at);
      if (const uint64_t thread = leading_number(entry->d_name); thread != 0) visit(static_cast<pid_t>(thread));
      at += entry->d_reclen;
    }
  }
}

template <typename Visit>
void for_each_child(pid_t process, pid_t thread, const Visit& visit) {
  const Fd file = open_of_thread(process, thread, "children");
  char buffer[4096];
  pid_t child = 0;  // the file reads "12 345 ", and a number may be split between two reads
  for (auto text = read_into(buffer, file); !text.empty(); text = read_into(buffer, file)) {
    for (const char letter : text) {
      if (letter != ' ') {
        child = 10 * child + (letter - '0');
      } else if (child > 0) {
        visit(std::exchange(child, 0));
      }
    }
  }
}

// Returns a stat file, "12 (name) S …", from the letter of the state on. That is "X" if the process has ended.
std::string_view read_stat(std::span<char> buffer, const Fd& file) {
  const std::string_view stat = read_into(buffer, file);
  const size_t name_end = stat.rfind(')');
  return name_end == std::string_view::npos || name_end + 2 >= stat.size() ? "X" : stat.substr(name_end + 2);
}

ProcessState state_of_thread(pid_t process, pid_t thread) {
  char buffer[128];
  const char letter = read_stat(buffer, open_of_thread(process, thread, "stat")).front();
  if (letter == 'Z' || letter == 'X') return ProcessState::kEnded;
  if (letter == 'T' || letter == 't') return ProcessState::kStopped;
  bool blocked_parent = false;
  if (letter == 'D') for_each_child(process, thread, [&](pid_t) { blocked_parent = true; });
  return blocked_parent ? ProcessState::kBlockedParent : ProcessState::kRunning;
}

// Calls `visit` for each thread that is neither stopped nor ended.
template <typename Visit>
ProcessState for_each_active_thread(pid_t process, const Visit& visit) {
  ProcessState whole = ProcessState::kEnded;
  for_each_thread(process, [&](pid_t thread) {
    const ProcessState state = state_of_thread(process, thread);
    if (state == ProcessState::kEnded) return;
    if (state != ProcessState::kStopped) visit(thread);
    if (whole == ProcessState::kEnded || (whole != ProcessState::kRunning && state != ProcessState::kStopped)) {
      whole = state;
    }
  });
  return whole;
}

// The sum, in bytes, of the lines with these `names`, such as "RssAnon:  1204 kB". Returns nothing if the file cannot
// be read or lacks one of the lines.
std::optional<uint64_t> bytes_in(const Fd& file, std::initializer_list<std::string_view> names) {
  char buffer[8192];
  const std::string_view text = read_into(buffer, file);
  uint64_t kibibytes = 0;
  for (const std::string_view name : names) {
    const size_t line = text.find(name);
    const size_t digits = line == std::string_view::npos ? line : text.find_first_of("0123456789", line);
    if (digits == std::string_view::npos) return std::nullopt;
    kibibytes += leading_number(text.substr(digits));
  }
  return kibibytes * 1024;
}

// The memory that a process uses. This figure is cheap to read, but a shared page counts in full for each process that
// has the page.
uint64_t resident_bytes(pid_t process) {
  return bytes_in(open_of_process(process, "status"), {"\nRssAnon:", "\nRssShmem:", "\nVmSwap:"}).value_or(0);
}

// The memory that a process uses, with shared pages divided among their users. This figure is slow to read, because the
// kernel visits every page.
uint64_t proportional_bytes(pid_t process) {
  const auto bytes = bytes_in(open_of_process(process, "smaps_rollup"), {"\nPss_Anon:", "\nPss_Shmem:", "\nSwapPss:"});
  return bytes ? *bytes : resident_bytes(process);
}

}  // namespace

std::span<const pid_t> list_descendants(pid_t root, std::span<pid_t> room) {
  if (!proc_is_ours()) return {};
  size_t found = 0;
  const auto add_children_of = [&](pid_t parent) {
    for_each_thread(parent, [&](pid_t thread) {
      for_each_child(parent, thread, [&](pid_t child) {
        if (found < room.size()) room[found++] = child;
      });
    });
  };
  add_children_of(root);
  for (size_t next = 0; next < found; ++next) add_children_of(room[next]);
  return room.first(found);
}

ProcessState state_of_process(pid_t process) {
  return for_each_active_thread(process, [](pid_t) {});
}

ProcessState stop_threads(pid_t process) {
  return for_each_active_thread(process, [process](pid_t thread) { tgkill(process, thread, SIGSTOP); });
}

ProcessorUse processor_use_of(std::span<const pid_t> processes) {
  constexpr int kFirstTime = 11, kLastTime = 14;  // utime, stime, cutime and cstime, counted from the state
  ProcessorUse use;
  uint64_t ticks = 0;
  char buffer[512];
  for (const pid_t process : processes) {
    std::string_view stat = read_stat(buffer, open_of_process(process, "stat"));
    for (int field = 1; field <= kLastTime; ++field) {
      stat.remove_prefix(stat.find(' ') + 1);
      if (field >= kFirstTime) ticks += leading_number(stat);
    }
    for_each_thread(process, [&](pid_t thread) {
      const char letter = read_stat(buffer, open_of_thread(process, thread, "stat")).front();
      use.wants_more = use.wants_more || letter == 'R' || letter == 'D';
    });
  }
  use.time = std::chrono::milliseconds(static_cast<int64_t>(ticks) * 1000 / sysconf(_SC_CLK_TCK));
  return use;
}

uint64_t memory_above(std::span<const pid_t> processes, uint64_t limit) {
  uint64_t sum = 0;
  for (const auto bytes_of : {resident_bytes, proportional_bytes}) {
    sum = 0;
    for (const pid_t process : processes) sum += bytes_of(process);
    if (sum <= limit) return 0;
  }
  return sum;
}

}  // namespace harness
