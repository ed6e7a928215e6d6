// Processes and their descendants, as /proc shows them. Nothing here allocates memory or takes a lock, so a keeper
// (keeper.h) may call all of it.
#pragma once

#include <sys/types.h>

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
  // Every thread that is not stopped has a child and is blocked in the kernel. A caller of vfork() stays in this state
  // for as long as its child is stopped.
  kBlockedParent,
};
ProcessState state_of_process(pid_t process);

// Sends SIGSTOP to each thread that is not stopped yet, and returns the state in which the process was found. One
// signal to the whole process would not do: it may go to a thread that is blocked in the kernel, while the other
// threads run on.
ProcessState stop_threads(pid_t process);

// The bytes of memory that these processes use together if that is more than `limit`, else 0. It counts private and
// shared memory, in RAM or swapped out, and each page once. Mapped files and untouched reservations do not count.
uint64_t memory_above(std::span<const pid_t> processes, uint64_t limit);

}  // namespace harness
