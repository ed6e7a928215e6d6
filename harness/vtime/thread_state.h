// What /proc says about a thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>

namespace harness::vtime {

// Sets of signals, as the kernel has them.
constexpr uint64_t signal_bit(int signal) { return uint64_t{1} << (signal - 1); }

struct SignalState {
  uint64_t pending = 0;  // for the thread or its process
  uint64_t blocked = 0;
  uint64_t without_effect = 0;  // ignored, by choice or by default
};
SignalState signal_state_of(pid_t thread);

// The system call in which a thread sleeps. Nothing if it runs, is stopped, or waits for a disk.
std::optional<long> sleeping_call_of(pid_t thread);

// Whether it has ended, or is a zombie.
bool has_ended(pid_t thread);

}  // namespace harness::vtime
