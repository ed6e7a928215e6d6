// Inspects processes and their descendants through /proc. Nothing here allocates memory or takes a lock, so it is safe
// to call after fork(), as subreaper.h does.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <span>

namespace harness {

// The most processes that list_descendants() can return.
inline constexpr size_t kMostDescendants = 16'384;

// Fills `room` with the descendants of `root`, zombies included and parents before their children, and returns the
// filled part. While the descendants are running, some may be missed. The result is empty where /proc does not list
// children (CONFIG_PROC_CHILDREN) or belongs to another PID namespace.
std::span<const pid_t> list_descendants(pid_t root, std::span<pid_t> room);

enum class ProcessState {
  kEnded,
  kStopped,
  kRunning,  // at least one thread runs or sleeps
  // Each thread is either stopped, or is blocked in the kernel and has a child process. The usual cause is a call of
  // vfork() whose child has been stopped.
  kBlockedParent,
};
ProcessState state_of_process(pid_t process);

// Sends SIGSTOP to each thread that is not stopped yet, and returns the process's state before that. One signal to the
// whole process is not enough: it may go to a thread that is blocked in the kernel, and the other threads would keep
// running.
ProcessState stop_threads(pid_t process);

struct ProcessorUse {
  std::chrono::milliseconds time{0};  // includes that of the children that were waited for
  bool wants_more = false;            // some thread runs, or waits for a processor or a disk
};
ProcessorUse processor_use_of(std::span<const pid_t> processes);

// Returns the total memory of these processes in bytes if it exceeds `limit`, and otherwise 0. The total includes
// private and shared memory, in RAM or swapped out, and counts each page once. Mapped files and untouched reservations
// are left out.
uint64_t memory_above(std::span<const pid_t> processes, uint64_t limit);

}  // namespace harness
