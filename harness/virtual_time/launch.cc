#include "harness/virtual_time/launch.h"

#include <poll.h>
#include <seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <map>
#include <memory>

#include "harness/base/call_filter.h"
#include "harness/virtual_time/environment.h"
#include "harness/virtual_time/filter.h"
#include "harness/virtual_time/tracee.h"

namespace harness::vtime {
namespace {

// Runs in the program's process: sends the process id to the harness, waits until the harness traces the process, and
// installs the seccomp filter.
bool submit_to_tracing(int socket, pid_t harness, const FilterCode& filter) {
  constexpr int kLookForHarnessMs = 1000;
  const int dumpable = ::prctl(PR_GET_DUMPABLE);
  ::prctl(PR_SET_DUMPABLE, 1);  // only a dumpable process can be traced
  const pid_t own = ::getpid();
  if (::write(socket, &own, sizeof own) != sizeof own) return false;
  for (pollfd traced{socket, POLLIN, 0}; ::poll(&traced, 1, kLookForHarnessMs) <= 0;) {
    if (::kill(harness, 0) != 0) return false;
  }
  if (dumpable == 0) ::prctl(PR_SET_DUMPABLE, 0);
  // Disable address randomization, and keep select() from writing the real remaining time into its timeout. A failure
  // is ignored: some containers forbid personality(), and most programs are deterministic without it.
  ::personality(ADDR_NO_RANDOMIZE | STICKY_TIMEOUTS);
  // The shell's `ulimit -s` would move the program's memory, and its open files the numbers of the program's own.
  rlimit stack{};
  ::getrlimit(RLIMIT_STACK, &stack);
  stack.rlim_cur = std::min<rlim_t>(8 << 20, stack.rlim_max);
  ::setrlimit(RLIMIT_STACK, &stack);
  ::close_range(STDERR_FILENO + 1, ~0u, CLOSE_RANGE_CLOEXEC);
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && install_filter(filter) == 0;
}

}  // namespace

std::expected<Launched, std::string> launch(const std::vector<std::string>& argv, Subprocess::Options options,
                                            const std::vector<CallRule>* more_rules) {
  static thread_local std::map<const void*, std::expected<FilterCode, std::string>> filters;
  if (!filters.contains(more_rules))
    filters[more_rules] = supervising_filter(more_rules == nullptr ? std::vector<CallRule>() : *more_rules);
  const auto& filter = filters[more_rules];
  if (!filter) return std::unexpected(filter.error());
  auto ends = open_socket_pair(SOCK_SEQPACKET);
  if (!ends) return std::unexpected(ends.error());
  options.environment = fixed_environment(argv, std::move(options.environment));
  options.before_exec = [&, harness = ::getpid(), first = options.before_exec] {
    return (!first || first()) && submit_to_tracing(ends->theirs.get(), harness, *filter);
  };
  auto program = Subprocess::start(argv, options);
  if (!program) return std::unexpected(program.error());
  ends->theirs.close();

  pid_t id = 0;
  if (TEMP_FAILURE_RETRY(::read(ends->ours.get(), &id, sizeof id)) != sizeof id) {
    const auto started = program->started();
    return std::unexpected(started ? "its process ended at once" : started.error().text);
  }
  constexpr long kOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                            PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  if (::ptrace(PTRACE_SEIZE, id, 0L, kOptions) != 0) {
    const auto error = errno_error("ptrace");
    ::kill(id, SIGKILL);
    return error;
  }
  ::ptrace(PTRACE_INTERRUPT, id, 0L, 0L);
  Tracee(id).await_status();
  ::send(ends->ours.get(), "", 1, MSG_NOSIGNAL);
  return Launched{std::move(*program), id};
}

std::string name_of_call(long number) {
  const std::unique_ptr<char, decltype(&std::free)> name(
      seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, static_cast<int>(number)), std::free);
  return name != nullptr ? name.get() : "system call " + std::to_string(number);
}

}  // namespace harness::vtime
