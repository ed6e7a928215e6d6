#include "harness/vtime/spin.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <array>
#include <bit>
#include <csignal>
#include <set>

namespace harness::vtime {

SpinProbe probe_for_spin(Tracee& tracee, pid_t process) {
  constexpr int kMaxSteps = 10'000, kRounds = 5;
  constexpr uint16_t kSystemCall = 0x050f;
  const auto ask = [&](__ptrace_request request) {
    ::ptrace(request, tracee.id(), 0L, 0L);
    std::optional<int> status;
    while (!status) status = tracee.next_status(process);
    tracee.load_registers();
    return *status;
  };
  if (const int status = ask(PTRACE_INTERRUPT); status >> 16 != PTRACE_EVENT_STOP) return {.status = status};

  using State = std::array<uint64_t, sizeof(user_regs_struct) / sizeof(uint64_t)>;
  std::set<State> seen;
  for (int step = 0, last_new = 0; step < kMaxSteps; ++step) {
    if (tracee.call() >= 0 || tracee.get<uint16_t>(tracee.registers.rip) == kSystemCall) break;
    const int status = ask(PTRACE_SINGLESTEP);
    if (status != W_STOPCODE(SIGTRAP)) return {.status = status};
    const auto [state, is_new] = seen.insert(std::bit_cast<State>(tracee.registers));
    if (is_new) last_new = step;
    if (state == seen.begin() && step > kRounds * (last_new + 1)) return {true, status};
  }
  tracee.resume();
  return {};
}

}  // namespace harness::vtime
