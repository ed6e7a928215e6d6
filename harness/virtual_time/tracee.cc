#include "harness/virtual_time/tracee.h"

#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <map>

namespace harness::vtime {
namespace {

constexpr unsigned long long user_regs_struct::*kArguments[] = {&user_regs_struct::rdi, &user_regs_struct::rsi,
                                                                &user_regs_struct::rdx, &user_regs_struct::r10,
                                                                &user_regs_struct::r8,  &user_regs_struct::r9};

// Returns the wait statuses that waitpid() has reported but no caller has asked for yet, keyed by thread id.
//
// Such statuses arise because the supervisor waits for any tracee. Waiting for a specific process could hang:
// the kernel reports its death only after all its threads have been reaped.
std::map<pid_t, int>& unclaimed_statuses() {
  static thread_local std::map<pid_t, int> statuses;
  return statuses;
}

}  // namespace

void Tracee::resume(int signal) const { ::ptrace(PTRACE_CONT, id_, 0L, long{signal}); }

void Tracee::resume_to_call_boundary(int signal) const { ::ptrace(PTRACE_SYSCALL, id_, 0L, long{signal}); }

std::optional<int> Tracee::next_status(pid_t process) {
  if (const auto known = unclaimed_statuses().extract(id_)) return known.mapped();
  while (true) {
    int status = 0;
    // These flags select the tracees of this thread, and none of the harness' ordinary children.
    const pid_t thread = ::waitpid(-1, &status, static_cast<int>(__WCLONE | __WNOTHREAD));
    if (thread < 0) return errno == EINTR ? std::nullopt : std::optional(W_EXITCODE(0, SIGKILL));
    if (thread == process && status >> 16 == PTRACE_EVENT_EXEC) id_ = process;
    if (thread == id_) return status;
    unclaimed_statuses()[thread] = status;
  }
}

std::optional<int> Tracee::own_status() const {
  int status = 0;
  if (unclaimed_statuses().contains(id_) || ::waitpid(id_, &status, __WALL) != id_) return std::nullopt;
  return status;
}

int Tracee::await_status() {
  while (true) {
    if (const auto status = next_status(id_)) return *status;
  }
}

void Tracee::await_end() {
  while (WIFSTOPPED(await_status())) {
  }
}

std::pair<pid_t, int> Tracee::await_any() {
  if (std::map<pid_t, int>& known = unclaimed_statuses(); !known.empty()) {
    const auto first = known.extract(known.begin());
    return {first.key(), first.mapped()};
  }
  int status = 0;
  const auto thread = TEMP_FAILURE_RETRY(::waitpid(-1, &status, static_cast<int>(__WCLONE | __WNOTHREAD)));
  return {static_cast<pid_t>(thread), status};
}

bool Tracee::is_stopped() const {
  unsigned long ignored = 0;
  return ::ptrace(PTRACE_GETEVENTMSG, id_, 0L, &ignored) == 0;
}

void Tracee::load_registers() { ::ptrace(PTRACE_GETREGS, id_, 0L, &registers); }

void Tracee::store_registers() const { ::ptrace(PTRACE_SETREGS, id_, 0L, &registers); }

unsigned long Tracee::event_message() const {
  unsigned long message = 0;
  ::ptrace(PTRACE_GETEVENTMSG, id_, 0L, &message);
  return message;
}

bool Tracee::read(Address from, void* to, size_t size) const {
  const iovec ours{to, size}, theirs{reinterpret_cast<void*>(from), size};
  return ::process_vm_readv(id_, &ours, 1, &theirs, 1, 0) == static_cast<ssize_t>(size);
}

bool Tracee::write(Address to, const void* from, size_t size) const {
  const iovec ours{const_cast<void*>(from), size}, theirs{reinterpret_cast<void*>(to), size};
  return ::process_vm_writev(id_, &ours, 1, &theirs, 1, 0) == static_cast<ssize_t>(size);
}

std::string Tracee::text_at(Address from) const {
  std::string text;
  char piece[256];  // it never crosses into the next page, which may not be mapped
  for (size_t size = sizeof piece - from % sizeof piece;
       from != 0 && text.size() < PATH_MAX && read(from + text.size(), piece, size); size = sizeof piece) {
    const size_t length = ::strnlen(piece, size);
    text.append(piece, length);
    if (length < size) break;
  }
  return text;
}

uint64_t Tracee::argument(int index) const { return registers.*kArguments[index]; }

void Tracee::set_argument(int index, uint64_t value) { registers.*kArguments[index] = value; }

void Tracee::answer(long result) {
  user_regs_struct skipping = registers;
  skipping.orig_rax = ~0ull;
  skipping.rax = static_cast<uint64_t>(result);
  ::ptrace(PTRACE_SETREGS, id_, 0L, &skipping);
}

bool Tracee::run_to_call_boundary() {
  ::ptrace(PTRACE_SYSCALL, id_, 0L, 0L);
  const int status = await_status();
  if (!WIFSTOPPED(status)) {
    unclaimed_statuses()[id_] = status;  // keeps the status for the next wait for this thread
    return false;
  }
  load_registers();
  return true;
}

long Tracee::run_instead(const Tracee& changed) {
  const user_regs_struct own = registers;
  changed.store_registers();
  if (!run_to_call_boundary()) return -ESRCH;
  const uint64_t result = registers.rax;
  registers = own;
  registers.rax = result;
  store_registers();
  return static_cast<long>(result);
}

void Tracee::repeat_call() {
  constexpr uint64_t kInstructionSize = 2;
  registers.rip -= kInstructionSize;
  registers.rax = registers.orig_rax;
  store_registers();
}

}  // namespace harness::vtime
